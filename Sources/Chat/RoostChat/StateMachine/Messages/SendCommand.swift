package import NIOCore
package import RoostCore
package import RoostModel
package import RoostProtocol

/// A send's position among its session's sends to one conversation.
package struct SendOrder: Sendable, Equatable {
    package var session: SessionID
    /// Grows when a pipeline was given up: shuts out stragglers of the run before.
    package var run: UInt32
    /// 1, 2, 3 … within (session, conversation).
    package var counter: UInt64
    /// All counters below are answered.
    package var base: UInt64
    package init(session: SessionID, run: UInt32, counter: UInt64, base: UInt64) {
        (self.session, self.run, self.counter, self.base) = (session, run, counter, base)
    }

    /// For commands that need no order.
    package static let none = SendOrder(session: SessionID(0), run: 0, counter: 0, base: 0)
}

package struct SendCommand: Sendable, Equatable {
    package var conversation: ConversationID
    /// Set for `direct` and `self`: the conversation is made with the message if it does not exist.
    package var peer: UserID?
    package var sender: UserID
    package var device: DeviceID
    package var id: MessageID
    package var type: String
    /// One JSON value, as the sender wrote it.
    package var content: ByteBuffer
    package var order: SendOrder
    @OutOfLine package var details: MessageDetails?
    /// Set if this changes another message. Changes are not part of the send order.
    @OutOfLine package var change: MessageChange?
    /// Only a change has them.
    @OutOfLine package var terms: ChangeTerms?
    /// The `ContentHash` of type and content, once they are stripped.
    package var removedHash: UInt64?
    /// Set where the application replaced the content, until that is removed: the `ContentHash` of what was sent.
    package var originalHash: UInt64?
    /// Set by `roost import`: when it was first sent. Its sender need not be a member. Of its order only `base` counts,
    /// from protocol version 2 on: the time of the send that it must follow, or 0.
    package var importedTime: Int64?
    /// Whether the sender wants a shorter `ttl` of the conversation to replace the message's own.
    package var yieldsToTimer: Bool = false
    /// Only the leader heeds these rights, when it decides a change. It leaves them out of the log.
    package var rights: OpenGroupRights = .membership
    /// The last seq that the sender had when they wrote this message. Nil stands for everything before it.
    package var readSeq: UInt64?
    package init(
        conversation: ConversationID, peer: UserID?, sender: UserID, device: DeviceID, id: MessageID, type: String,
        content: ByteBuffer, order: SendOrder, details: MessageDetails? = nil, change: MessageChange? = nil,
        removedHash: UInt64? = nil
    ) {
        self.conversation = conversation
        self.peer = peer
        self.sender = sender
        self.device = device
        self.id = id
        self.type = type
        self.content = content
        self.order = order
        self.details = details
        self.change = change
        self.removedHash = removedHash
    }

    /// A change that comes from no session. All devices of the sender are told.
    package init(
        _ kind: MessageChange.Kind, of seq: UInt64, in conversation: ConversationID, by user: UserID, id: MessageID
    ) {
        self.init(
            conversation: conversation, peer: nil, sender: user, device: .reader, id: id, type: "",
            content: ByteBuffer(), order: .none, change: MessageChange(target: seq, author: user, kind: kind))
    }

    /// The server deletes the message, because its time is up, its sender's account was deleted, or an operator asks.
    package var isExpiry: Bool { device == .reader && change?.kind == .delete }

    /// Whether it is a new message whose own `ttl` gives way to a shorter one of the conversation.
    var isCapped: Bool { yieldsToTimer && details?.ttl != nil && change == nil && importedTime == nil }
}

extension SendCommand: WireValue {
    /// Its `CommandTag`s: one for each form in which it is written.
    enum Tag: UInt8 {
        case send = 1
        case strippedSend = 12
        case replacedSend = 37
        case importedSend = 56
        case cappedSend = 185
        case changeWithTerms = 240
        case sendWithReadSeq = 100
    }

    var home: HomePartition { .of(conversation) }
    /// Limits apply if the send may create its conversation.
    var isLimited: Bool { peer != nil }

    package func encode(into buffer: inout ByteBuffer) {
        buffer.writeID(conversation)
        buffer.writeOptional(peer)
        buffer.writeID(sender)
        buffer.writeDevice(device)
        buffer.writeID(id)
        if removedHash == nil { buffer.writeText(type) }
        buffer.writeInteger(order.session.value)
        buffer.writeVarint(order.run)
        buffer.writeVarint(order.counter)
        buffer.writeVarint(order.base)
        MessageParts(details: details, change: change).encode(into: &buffer)
        if let removedHash { buffer.writeInteger(removedHash) } else { buffer.writeBlob(content) }
    }

    package init(reading buffer: inout some WireSource) throws(PeerCodecError) {
        try self.init(reading: &buffer, stripped: false)
    }

    func encodeWithTag(into buffer: inout ByteBuffer) {
        if let importedTime {
            buffer.writeByte(Tag.importedSend.rawValue)
            return buffer.write(importedTime, removedHash != nil, self)
        }
        if readSeq != nil || isCapped || terms != nil {
            let tag: Tag = readSeq != nil ? .sendWithReadSeq : isCapped ? .cappedSend : .changeWithTerms
            buffer.writeByte(tag.rawValue)
            buffer.write(removedHash != nil, self, originalHash != nil)
            if let originalHash { buffer.writeInteger(originalHash) }
            if let readSeq { buffer.write(readSeq, isCapped) } else { terms?.encode(into: &buffer) }
            return
        }
        let whole: Tag = originalHash == nil ? .send : .replacedSend
        buffer.writeByte((removedHash == nil ? whole : .strippedSend).rawValue)
        encode(into: &buffer)
        if let originalHash { buffer.writeInteger(originalHash) }
    }

    init(reading buffer: inout some WireSource, after tag: Tag) throws(PeerCodecError) {
        let time: Int64? = tag == .importedSend ? try buffer.readFixed() as Int64 : nil
        let hasFlags: Bool = tag == .cappedSend || tag == .changeWithTerms || tag == .sendWithReadSeq
        let isStripped = time == nil && !hasFlags ? tag == .strippedSend : try buffer.readFlag("stripped")
        try self.init(reading: &buffer, stripped: isStripped)
        importedTime = time
        if tag == .replacedSend { originalHash = try buffer.readFixed() as UInt64 }
        guard hasFlags else { return }
        if try buffer.readFlag("replaced") { originalHash = try buffer.readFixed() as UInt64 }
        if tag == .changeWithTerms {
            guard change != nil else { throw .invalid("terms") }
            terms = try ChangeTerms(reading: &buffer)
        } else if tag == .sendWithReadSeq {
            (readSeq, yieldsToTimer) = try (buffer.readVarint(), buffer.readFlag("capped"))
            guard change == nil, isCapped == yieldsToTimer else { throw .invalid("read seq") }
        } else {
            yieldsToTimer = true
            guard isCapped else { throw .invalid("ttl") }
        }
    }

    /// A stripped send has the same fields without type and content, and the hash of those.
    private init(reading buffer: inout some WireSource, stripped: Bool) throws(PeerCodecError) {
        let conversation: ConversationID = try buffer.readID()
        let peer = try buffer.readOptional("peer", of: UserID.self)
        let sender: UserID = try buffer.readID()
        let device = try buffer.readDevice()
        let id: MessageID = try buffer.readID()
        let type = stripped ? "" : try buffer.readText("type", max: Message.maxType)
        let order = SendOrder(
            session: SessionID(try buffer.readFixed()), run: try buffer.readVarint(as: UInt32.self, "run"),
            counter: try buffer.readVarint(), base: try buffer.readVarint())
        let parts = try MessageParts(reading: &buffer)
        guard parts.state == nil, parts.revisedAt == 0 else { throw .invalid("state") }
        let hash: UInt64? = stripped ? try buffer.readFixed() : nil
        // Sharing storage is fine here: an entry or proposal owns its buffer, which is mostly content.
        self.init(
            conversation: conversation, peer: peer, sender: sender, device: device, id: id, type: type,
            content: stripped ? ByteBuffer() : try buffer.readSharedBlob(), order: order, details: parts.details,
            change: parts.change, removedHash: hash)
    }
}

extension SendCommand {
    /// The send with `hash` in place of type and content. It replays with the same result. Nil if there is nothing
    /// to remove.
    func stripped(hash: UInt64) -> SendCommand? {
        guard removedHash == nil else { return nil }
        var send = withChoices { _ in [] } ?? self
        send.type = ""
        send.content = ByteBuffer()
        var kept = MessageDetails(stream: details?.stream)
        kept.extensions = details?.extensions.remnant ?? ExtensionValues()
        if change == nil { (kept.replyTo, kept.ttl) = (details?.replyTo, details?.ttl) }
        if change?.kind == .delete { kept.ttl = details?.ttl }
        send.details = kept.isEmpty ? nil : kept
        send.removedHash = hash
        send.originalHash = nil
        return send
    }
}

extension ClientChange {
    /// The event to propose. The leader fills in what depends on the stored message.
    package func command(id: MessageID, from user: UserID, on device: DeviceID) -> SendCommand {
        let change: MessageChange.Kind =
            switch kind {
            case .edit: .edit
            case .delete: .delete
            case .react(let emoji): .reactions(ReactionChange(users: [UserReactions(user: user, emoji: emoji)]))
            case .pin(let isPinned): .pin(isPinned)
            case .extended(let change): .extended(change)
            }
        var command = SendCommand(change, of: target, in: conversation, by: user, id: id)
        command.device = device
        command.changeTerms {
            ($0.seenText, $0.ageMilliseconds) = (question.map(ChangeTerms.hash(ofText:)), ageMilliseconds)
        }
        command = command.withChoices { $0.map { Choice(of: user, $0.values) } } ?? command
        if case .edit(let type, let content) = kind {
            (command.type, command.content) = (type, content)
            // Whether it ends a streamed message is for the leader to say, unless its sender gives up.
            command.details =
                stream == .interrupted ? MessageDetails(stream: stream) : mentions.map { MessageDetails(mentions: $0) }
            guard !edited.tags.isEmpty else { return command }
            command.details = command.details ?? MessageDetails()
            command.details?.extensions = edited.details.extensions
            command.details?.extensions.insert(EditScope(tags: edited.tags, namesMentions: mentions != nil))
        }
        return command
    }
}

/// A message or an edit that is not in the log yet, and so has no seq and no time.
extension SendCommand: JSONRecord {
    package func writeFields(to json: inout JSONText) {
        json.field("id", id)
        json.field("conversation_id", conversation)
        json.field("sender_id", sender)
        if let change {
            json.field("kind", "edit")
            json.field("target", change.target)
        }
        json.field("type", type)
        json.field("content", content)
        details?.writeFields(in: .send, to: &json)
    }
}
