package import NIOCore
package import RoostCore
internal import RoostModel
package import RoostProtocol

// Every list of conversations encodes and decodes many of these values, so their codecs are written by hand for speed.

extension ConversationSnapshot: WireValue {
    package func encode(into buffer: inout ByteBuffer) {
        buffer.writeID(id)
        type.encode(into: &buffer)
        buffer.writeOptional(name)
        Widened(avatar, description).encode(into: &buffer)
        buffer.writeVarint(ttl)
        buffer.writeInteger(createdAt)
        buffer.writeVarint(lastSeq)
        buffer.writeVarint(memberCount)
        buffer.writeArray(members)
        settings.encode(into: &buffer)
        Widened(reading, access).encode(into: &buffer)
    }

    @specialized(where Source == ByteBuffer)
    package init<Source: WireSource>(reading buffer: inout Source) throws(PeerCodecError) {
        let id: ConversationID = try buffer.read()
        let type: ConversationType = try buffer.read()
        let name: String? = try buffer.read()
        let texts: Widened<String, String> = try buffer.read()
        try self.init(
            id: id, type: type, name: name, avatar: texts.first, description: texts.second, ttl: buffer.read(),
            createdAt: buffer.read(), lastSeq: buffer.read(), memberCount: buffer.read(), members: buffer.read(),
            settings: buffer.read())
        let more: Widened<ReadingState, ViewersAccess> = try buffer.read()
        reading = more.first
        access = more.second
    }
}

extension MemberSnapshot: WireValue {
    package func encode(into buffer: inout ByteBuffer) {
        buffer.writeID(user)
        role.encode(into: &buffer)
        buffer.writeFlag(current)
        buffer.writeVarint(delivered)
        buffer.writeVarint(read)
    }

    @specialized(where Source == ByteBuffer)
    package init<Source: WireSource>(reading buffer: inout Source) throws(PeerCodecError) {
        self.init(
            user: try buffer.read(), role: try buffer.read(), current: try buffer.read(), delivered: try buffer.read(),
            read: try buffer.read())
    }
}

extension ReadingState: WireValue {
    package func encode(into buffer: inout ByteBuffer) {
        buffer.writeVarint(readSeq)
        buffer.writeVarint(unread)
        buffer.writeVarint(mentions)
        Widened(lastMessage, details).encode(into: &buffer)
    }

    package init(reading buffer: inout some WireSource) throws(PeerCodecError) {
        try self.init(readSeq: buffer.read(), unread: buffer.read(), mentions: buffer.read(), lastMessage: nil)
        let more: Widened<Message, ReadingDetails> = try buffer.read()
        lastMessage = more.first
        details = more.second
    }
}

extension ReadingDetails: WireValue {
    package func encode(into buffer: inout ByteBuffer) {
        buffer.writeInteger(activeAt)
        buffer.writeArray(absences)
        // The remaining numbers are written with their names, and left out if they are 0. A node ignores names that it
        // does not know.
        let numbers: [NamedNumber] = [
            NamedNumber(name: "thread_unread", value: threads.unread.messages),
            NamedNumber(name: "thread_mentions", value: threads.unread.mentions),
            NamedNumber(name: "also_in_main", value: threads.alsoInMain),
            NamedNumber(name: "revision", value: revision),
            NamedNumber(name: "receipt", value: receipt?.rawValue ?? 0),
            NamedNumber(name: "main_mentions", value: threads.mentionsAlsoInMain),
            NamedNumber(name: "waiting", value: scheduled.waiting),
            NamedNumber(name: "failed", value: scheduled.failed),
            NamedNumber(name: "scheduled_at", value: UInt64(bitPattern: scheduled.changedAt)),
        ]
        buffer.writeArray(numbers.filter { $0.value > 0 })
    }

    package init(reading buffer: inout some WireSource) throws(PeerCodecError) {
        try self.init(activeAt: buffer.read(), absences: buffer.read())
        for number in try buffer.read() as [NamedNumber] {
            switch number.name {
            case "thread_unread": threads.unread.messages = number.value
            case "thread_mentions": threads.unread.mentions = number.value
            case "also_in_main": threads.alsoInMain = number.value
            case "revision": revision = number.value
            case "receipt": receipt = LastReceipt(rawValue: number.value)
            case "main_mentions": threads.mentionsAlsoInMain = number.value
            case "waiting": scheduled.waiting = number.value
            case "failed": scheduled.failed = number.value
            case "scheduled_at": scheduled.changedAt = Int64(bitPattern: number.value)
            default: break
            }
        }
    }
}

private struct NamedNumber: WireValue {
    var name: String
    var value: UInt64

    init(name: String, value: UInt64) {
        self.name = name
        self.value = value
    }

    func encode(into buffer: inout ByteBuffer) { buffer.write(name, value) }

    init(reading buffer: inout some WireSource) throws(PeerCodecError) {
        try self.init(name: buffer.read(), value: buffer.read())
    }
}

extension MemberSettings: WireValue, BinaryCodable {
    package func encode(into buffer: inout ByteBuffer) {
        buffer.writeInteger(mutedUntil)
        buffer.writeFlag(isArchived)
        buffer.writeFlag(isPinned)
        buffer.writeVarint(clearedTo)
        Widened(hiddenAbove, unreadFrom).encode(into: &buffer)
        buffer.writeArray(hidden)
        WidenedFlag(isGone, notify).encode(into: &buffer)
    }

    package init(reading buffer: inout some WireSource) throws(PeerCodecError) {
        try self.init(
            mutedUntil: buffer.read(), isArchived: buffer.read(), isPinned: buffer.read(), clearedTo: buffer.read())
        let seqs: Widened<UInt64, UInt64> = try buffer.read()
        hiddenAbove = seqs.first
        unreadFrom = seqs.second
        hidden = try buffer.read()
        let more: WidenedFlag<NotifyLevel> = try buffer.read()
        isGone = more.first
        notify = more.second
    }
}
