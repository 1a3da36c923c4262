public import NIOCore
public import RoostModel

/// Writes a message as JSON, with the same fields over HTTP as in a `message` or `changed` frame.
public enum JSONMessage {
    public static func write(_ message: Message, into buffer: inout ByteBuffer) {
        buffer.writeInteger(UInt8(ascii: "{"))
        writeFields(of: message, into: &buffer)
        buffer.writeInteger(UInt8(ascii: "}"))
    }

    /// A message or an edit that is not in the log yet, and so has no seq and no time.
    public static func write(unsent send: SendCommand, into buffer: inout ByteBuffer) {
        buffer.writeStaticString("{\"id\":")
        buffer.writeJSON(id: send.id)
        buffer.writeStaticString(",\"conversation_id\":")
        buffer.writeJSON(id: send.conversation)
        buffer.writeStaticString(",\"sender_id\":")
        buffer.writeJSON(id: send.sender)
        if let change = send.change {
            buffer.writeStaticString(",\"kind\":\"edit\",\"target\":")
            buffer.writeJSON(number: change.target)
        }
        buffer.writeStaticString(",\"type\":")
        buffer.writeJSON(string: send.type)
        buffer.writeStaticString(",\"content\":")
        buffer.writeImmutableBuffer(send.content)
        if let details = send.details { write(details, into: &buffer) }
        buffer.writeInteger(UInt8(ascii: "}"))
    }

    static func writeFields(of message: Message, into buffer: inout ByteBuffer) {
        buffer.writeStaticString("\"id\":")
        buffer.writeJSON(id: message.id)
        buffer.writeStaticString(",\"conversation_id\":")
        buffer.writeJSON(id: message.conversation)
        buffer.writeStaticString(",\"seq\":")
        buffer.writeJSON(number: message.seq)
        if let change = message.change { return write(change, of: message, into: &buffer) }
        if message.number > 0 {
            buffer.writeStaticString(",\"number\":")
            buffer.writeJSON(number: message.number)
        }
        buffer.writeStaticString(",\"sender_id\":")
        buffer.writeJSON(id: message.sender)
        buffer.writeStaticString(",\"origin_device_id\":")
        buffer.writeJSON(string: message.originDevice.text)
        writeContent(of: message, into: &buffer)
        buffer.writeStaticString(",\"sent_at\":")
        buffer.writeJSON(secondsOf: message.sentAt)
        if let details = message.details { write(details, into: &buffer) }
        if let time = message.expiresAt {
            buffer.writeStaticString(",\"expires_at\":")
            buffer.writeJSON(secondsOf: time)
        }
        if let state = message.state { write(state, into: &buffer) }
    }

    private static func writeContent(of message: Message, into buffer: inout ByteBuffer) {
        buffer.writeStaticString(",\"type\":")
        buffer.writeJSON(string: message.type)
        buffer.writeStaticString(",\"content\":")
        buffer.writeImmutableBuffer(message.content)
    }

    private static func write(_ change: MessageChange, of message: Message, into buffer: inout ByteBuffer) {
        if change.target != message.seq {
            buffer.writeStaticString(",\"target\":")
            buffer.writeJSON(number: change.target)
        }
        buffer.writeStaticString(",\"sender_id\":")
        buffer.writeJSON(id: message.sender)
        buffer.writeStaticString(",\"sent_at\":")
        buffer.writeJSON(secondsOf: message.sentAt)
        switch change.kind {
        case .edit:
            buffer.writeStaticString(",\"kind\":\"edit\"")
            writeContent(of: message, into: &buffer)
        case .delete: buffer.writeStaticString(",\"kind\":\"delete\"")
        case .hide: buffer.writeStaticString(",\"kind\":\"delete\",\"for\":\"me\"")
        case .members(let members): write(members, into: &buffer)
        case .conversation(let name, let avatar):
            buffer.writeStaticString(",\"kind\":\"conversation\",\"name\":")
            if let name { buffer.writeJSON(string: name) } else { buffer.writeStaticString("null") }
            buffer.writeStaticString(",\"avatar\":")
            if let avatar { buffer.writeJSON(string: avatar) } else { buffer.writeStaticString("null") }
        case .pin(let isPinned):
            buffer.writeStaticString(",\"kind\":\"pin\"")
            buffer.writeStaticString(isPinned ? ",\"pinned\":true" : ",\"pinned\":false")
        case .reactions(let reactions):
            buffer.writeStaticString(",\"kind\":\"reactions\",\"counts\":")
            write(reactions.counts, into: &buffer)
            buffer.writeStaticString(",\"users\":[")
            for (index, set) in reactions.users.enumerated() {
                buffer.writeStaticString(index > 0 ? ",{\"user_id\":" : "{\"user_id\":")
                buffer.writeJSON(id: set.user)
                buffer.writeStaticString(",\"emoji\":")
                buffer.writeJSON(strings: set.emoji)
                buffer.writeInteger(UInt8(ascii: "}"))
            }
            buffer.writeInteger(UInt8(ascii: "]"))
        }
    }

    private static func write(_ members: MembersChange, into buffer: inout ByteBuffer) {
        buffer.writeStaticString(",\"kind\":\"members\",\"added\":")
        buffer.writeJSON(strings: members.added.map(\.description))
        buffer.writeStaticString(",\"removed\":")
        buffer.writeJSON(strings: members.removed.map(\.description))
        buffer.writeStaticString(",\"roles\":{")
        for (index, change) in members.roles.enumerated() {
            if index > 0 { buffer.writeInteger(UInt8(ascii: ",")) }
            buffer.writeJSON(id: change.user)
            buffer.writeInteger(UInt8(ascii: ":"))
            buffer.writeJSON(string: change.role.name)
        }
        buffer.writeInteger(UInt8(ascii: "}"))
    }

    /// Each field with the comma before it.
    static func write(_ details: MessageDetails, into buffer: inout ByteBuffer) {
        if let seq = details.replyTo {
            buffer.writeStaticString(",\"reply_to\":")
            buffer.writeJSON(number: seq)
        }
        if !details.mentions.isEmpty {
            buffer.writeStaticString(",\"mentions\":")
            buffer.writeJSON(strings: details.mentions.map { $0 == .everybody ? "all" : $0.description })
        }
        for (index, attachment) in details.attachments.enumerated() {
            buffer.writeStaticString(index == 0 ? ",\"attachments\":[{" : ",{")
            attachment.writeFields(into: &buffer)
            buffer.writeStaticString(index == details.attachments.count - 1 ? "}]" : "}")
        }
        if details.isSilent { buffer.writeStaticString(",\"silent\":true") }
        if let meta = details.meta {
            buffer.writeStaticString(",\"meta\":")
            buffer.writeImmutableBuffer(meta)
        }
    }

    private static func write(_ state: MessageState, into buffer: inout ByteBuffer) {
        if let time = state.editedAt {
            buffer.writeStaticString(",\"edited_at\":")
            buffer.writeJSON(secondsOf: time)
        }
        if state.isDeleted { buffer.writeStaticString(",\"deleted\":true") }
        if state.isPinned { buffer.writeStaticString(",\"pinned\":true") }
        if !state.reactions.isEmpty {
            buffer.writeStaticString(",\"reactions\":")
            write(state.reactions, into: &buffer)
        }
        if !state.ownReactions.isEmpty {
            buffer.writeStaticString(",\"my_reactions\":")
            buffer.writeJSON(strings: state.ownReactions)
        }
    }

    private static func write(_ counts: [ReactionCount], into buffer: inout ByteBuffer) {
        buffer.writeInteger(UInt8(ascii: "{"))
        for (index, item) in counts.enumerated() {
            if index > 0 { buffer.writeInteger(UInt8(ascii: ",")) }
            buffer.writeJSON(string: item.emoji)
            buffer.writeInteger(UInt8(ascii: ":"))
            buffer.writeJSON(number: UInt64(item.count))
        }
        buffer.writeInteger(UInt8(ascii: "}"))
    }

    /// About how long the object is, in bytes: what to reserve.
    static func estimate(_ message: Message) -> Int {
        304 + message.type.utf8.count + message.originDevice.text.utf8.count + message.content.readableBytes
    }
}
