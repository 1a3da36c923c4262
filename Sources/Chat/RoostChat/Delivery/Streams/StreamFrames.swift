package import NIOCore
package import RoostCore
package import RoostModel

/// A session as a leader needs it. `slot` numbers it on its node, for the node's epoch.
package struct SubscribedSession: Sendable, Equatable, WireValue {
    package var slot: UInt32
    package var session: SessionID
    package var generation: Generation
    package var user: UserID
    package var device: DeviceID
    /// Messages sent before are not for this device; HLC microseconds.
    package var startAt: Int64
    /// It wants to be told what others are doing.
    package var signals: Bool
    /// Set if it has `features=state`: for how many milliseconds it may have missed the partition's news.
    package var untoldMilliseconds: UInt64?
    /// It has `features=lean`.
    package var isLean: Bool = false
    /// It was subscribed before, and so has had the news that the request's `Resumption` names.
    package var isResumed: Bool = false
    /// Its deliveries are to have `NoticeTerms`.
    package var wantsNotices: Bool = false
    package init(
        slot: UInt32, session: SessionID, generation: Generation, user: UserID, device: DeviceID, startAt: Int64,
        signals: Bool = false
    ) {
        self.slot = slot
        self.session = session
        self.generation = generation
        self.user = user
        self.device = device
        self.startAt = startAt
        self.signals = signals
    }

    /// What the session adds (by exclusive or) to the digest of its node's subscriptions.
    package var digest: UInt64 { SubscriptionEnd(slot: slot, session: session).digest }

    package func encode(into buffer: inout ByteBuffer) {
        buffer.writeVarint(slot)
        session.encode(into: &buffer)
        generation.encode(into: &buffer)
        buffer.writeID(user)
        buffer.writeDevice(device)
        startAt.encode(into: &buffer)
        let laterBits: UInt8 = (isResumed ? 8 : 0) | (wantsNotices ? 16 : 0)
        buffer.writeByte((signals ? 1 : 0) | (untoldMilliseconds == nil ? 0 : 2) | (isLean ? 4 : 0) | laterBits)
        if let untoldMilliseconds { buffer.writeVarint(untoldMilliseconds) }
    }

    @specialized(where Source == ByteBuffer)
    package init<Source: WireSource>(reading buffer: inout Source) throws(PeerCodecError) {
        try self.init(
            slot: buffer.read(), session: buffer.read(), generation: buffer.read(), user: buffer.read(),
            device: buffer.read(), startAt: buffer.read())
        let bits: UInt8 = try buffer.readBits("flag", below: 32)
        isLean = bits & 4 != 0
        isResumed = bits & 8 != 0
        wantsNotices = bits & 16 != 0
        (signals, untoldMilliseconds) = (bits & 1 != 0, bits & 2 != 0 ? try buffer.readVarint() : nil)
    }
}

/// "Stream to these sessions what the partitions you lead commit, and tell what they have unread."
package struct OpenRequest: FrameBody, Sendable, Equatable {
    /// Comes back in the reply.
    package var id: UInt64
    package var partitions: [PartitionID]
    package var sessions: [SubscribedSession]
    /// The list of sessions is complete: all others are unsubscribed, and the stream restarts.
    package var reset: Bool
    /// It is set in every request that opens the streams again.
    package var resumption: Resumption?
    package init(id: UInt64, partitions: [PartitionID], sessions: [SubscribedSession], reset: Bool) {
        (self.id, self.partitions, self.sessions, self.reset) = (id, partitions, sessions, reset)
    }

    static var tag: UInt8 { 0x40 }
    static var mayBeRelayed: Bool { true }
    var frame: PeerFrame { .open(self) }

    package func encode(into buffer: inout ByteBuffer) {
        buffer.writeVarint(id)
        buffer.writeArray(partitions)
        buffer.writeArray(sessions)
        WidenedFlag(reset, resumption).encode(into: &buffer)
    }

    @specialized(where Source == ByteBuffer)
    package init<Source: WireSource>(reading buffer: inout Source) throws(PeerCodecError) {
        try self.init(id: buffer.read(), partitions: buffer.read(), sessions: buffer.read(), reset: false)
        let last: WidenedFlag<Resumption> = try buffer.read()
        reset = last.first
        resumption = last.second
    }
}

/// An open whose sender gathers the proofs of leadership.
package struct WitnessedOpen: FrameBody, Sendable, Equatable {
    package var request: OpenRequest
    /// The node of each partition's witness, in the order of the request. A leader that has none proves by itself.
    package var witnesses: [NodeID?]
    package init(_ request: OpenRequest, witnesses: [NodeID?]) { (self.request, self.witnesses) = (request, witnesses) }

    static var tag: UInt8 { 0x4d }
    static var mayBeRelayed: Bool { true }
    var frame: PeerFrame { .witnessedOpen(self) }

    package func encode(into buffer: inout ByteBuffer) {
        request.encode(into: &buffer)
        buffer.writeArray(witnesses)
    }

    @specialized(where Source == ByteBuffer)
    package init<Source: WireSource>(reading buffer: inout Source) throws(PeerCodecError) {
        try self.init(buffer.read(), witnesses: buffer.read())
    }
}

/// A conversation with something unread for a session, as of the reply's index.
package struct UnreadConversation: Sendable, Equatable {
    package var slot: UInt32
    package var conversation: ConversationID
    package var cursor: UInt64
    package var head: UInt64
    /// What the device might have read above its cursor if the retention had not removed it: first and last seq.
    package var lost: ClosedRange<UInt64>?
}

extension UnreadConversation: WireValue {
    package func encode(into buffer: inout ByteBuffer) {
        buffer.write(slot, conversation, cursor, head)
        buffer.writeLost(lost)
    }

    package init(reading buffer: inout some WireSource) throws(PeerCodecError) {
        self.init(
            slot: try UInt32(reading: &buffer), conversation: try buffer.readID(), cursor: try buffer.readVarint(),
            head: try buffer.readVarint(), lost: try buffer.readLost())
    }
}

/// One partition's answer to an open; an empty `unread` counts.
package struct OpenReply: FrameItem, Sendable, Equatable {
    package enum Outcome: Sendable, Equatable {
        /// As of `index`; what is committed after it comes by the stream of `term`, whose last position is `position`.
        case opened(term: UInt64, position: UInt64, index: UInt64, unread: [UnreadConversation])
        case notLeader(NodeID?)
        /// Like `opened` in the claim's term, but `unread` holds only if the partition's witness confirms the claim.
        case claimed(RaftTestimony, position: UInt64, unread: [UnreadConversation])
    }
    package var id: UInt64
    package var partition: PartitionID
    package var slots: [UInt32]
    package var outcome: Outcome
    package init(id: UInt64, partition: PartitionID, slots: [UInt32], outcome: Outcome) {
        (self.id, self.partition, self.slots, self.outcome) = (id, partition, slots, outcome)
    }

    static var tag: UInt8 { 0x41 }
    static func frame(_ items: [Self]) -> PeerFrame { .opened(items) }

    package func encode(into buffer: inout ByteBuffer) {
        buffer.writeVarint(id)
        partition.encode(into: &buffer)
        buffer.writeArray(slots)
        switch outcome {
        case .opened(let term, let position, let index, let unread):
            buffer.write(ReadOutcomeTag.answered, term, position, index, unread)
        case .notLeader(let hint): buffer.write(ReadOutcomeTag.notLeader, hint)
        case .claimed(let claim, let position, let unread):
            ReadOutcomeTag.claimed.encode(into: &buffer)
            claim.encode(into: &buffer)
            buffer.writeVarint(position)
            buffer.writeArray(unread)
        }
    }

    @specialized(where Source == ByteBuffer)
    package init<Source: WireSource>(reading buffer: inout Source) throws(PeerCodecError) {
        (id, partition, slots) = try (buffer.read(), buffer.read(), buffer.read())
        switch try buffer.readTag("outcome", as: ReadOutcomeTag.self) {
        case .answered:
            outcome = try .opened(
                term: buffer.read(), position: buffer.read(), index: buffer.read(), unread: buffer.read())
        case .notLeader: outcome = .notLeader(try buffer.read())
        case .claimed: outcome = try .claimed(buffer.read(), position: buffer.read(), unread: buffer.read())
        }
    }
}

/// A session is gone from its node.
package struct SubscriptionEnd: FrameItem, Sendable, Equatable {
    package var slot: UInt32
    package var session: SessionID
    package init(slot: UInt32, session: SessionID) { (self.slot, self.session) = (slot, session) }

    /// See `SubscribedSession.digest`.
    package var digest: UInt64 { StableHash.mix(UInt64(slot) ^ StableHash.mix(session.value)) }

    static var tag: UInt8 { 0x42 }
    static func frame(_ items: [Self]) -> PeerFrame { .unsubscribe(items) }

    package func encode(into buffer: inout ByteBuffer) {
        buffer.writeVarint(slot)
        session.encode(into: &buffer)
    }

    package init(reading buffer: inout some WireSource) throws(PeerCodecError) {
        try self.init(slot: buffer.read(), session: buffer.read())
    }
}

/// Whom a message is for: a session, and that device's cursor in the conversation as the leader knows it.
package struct DeliverTarget: Sendable, Equatable {
    package var slot: UInt32
    package var cursor: UInt64
    package var notice: NoticeTerms = .unknown
}

/// The terms of the notice take the bits above those of the slot.
extension DeliverTarget: WireValue {
    package func encode(into buffer: inout ByteBuffer) {
        buffer.writeVarint(UInt64(slot) | UInt64(notice.rawValue) << 32)
        buffer.writeVarint(cursor)
    }

    package init(reading buffer: inout some WireSource) throws(PeerCodecError) {
        let word: UInt64 = try buffer.readVarint()
        guard let notice = NoticeTerms(rawValue: UInt8(clamping: word >> 32)) else { throw .invalid("slot") }
        self.init(slot: UInt32(truncatingIfNeeded: word), cursor: try buffer.readVarint(), notice: notice)
    }
}

package struct DeliverItem: Sendable, Equatable {
    package var index: UInt64
    package var message: Message
    package var targets: [DeliverTarget]
}

extension DeliverItem: WireValue {
    package func encode(into buffer: inout ByteBuffer) {
        buffer.writeVarint(index)
        message.encode(into: &buffer)
        buffer.writeArray(targets)
    }

    package init(reading buffer: inout some WireSource) throws(PeerCodecError) {
        self.init(
            index: try buffer.readVarint(), message: try Message(reading: &buffer), targets: try buffer.readArray())
    }
}

/// One step of the stream (partition, node) in a leader's term: positions count up without gaps.
package struct DeliverBatch: Sendable, Equatable {
    package var partition: PartitionID
    package var term: UInt64
    package var position: UInt64
    package var items: [DeliverItem]
    package init(partition: PartitionID, term: UInt64, position: UInt64, items: [DeliverItem]) {
        (self.partition, self.term, self.position, self.items) = (partition, term, position, items)
    }
}

extension DeliverBatch: FrameItem {
    static var tag: UInt8 { 0x43 }
    static func frame(_ items: [Self]) -> PeerFrame { .deliver(items) }

    package func encode(into buffer: inout ByteBuffer) {
        partition.encode(into: &buffer)
        buffer.writeVarint(term)
        buffer.writeVarint(position)
        buffer.writeArray(items)
    }

    package init(reading buffer: inout some WireSource) throws(PeerCodecError) {
        self.init(
            partition: try PartitionID(reading: &buffer), term: try buffer.readVarint(),
            position: try buffer.readVarint(), items: try buffer.readArray())
    }
}

/// About once a second, for idle partitions too: a difference means open again.
package struct StreamStatus: Sendable, Equatable {
    package var partition: PartitionID
    package var term: UInt64
    package var position: UInt64
    /// Exclusive or of the digests of the node's subscribed sessions.
    package var digest: UInt64
    package init(partition: PartitionID, term: UInt64, position: UInt64, digest: UInt64) {
        (self.partition, self.term, self.position, self.digest) = (partition, term, position, digest)
    }
}

extension StreamStatus: FrameItem {
    static var tag: UInt8 { 0x44 }
    static func frame(_ items: [Self]) -> PeerFrame { .streamStatus(items) }

    package func encode(into buffer: inout ByteBuffer) { buffer.write(partition, term, position, WireWord(digest)) }

    package init(reading buffer: inout some WireSource) throws(PeerCodecError) {
        self.init(
            partition: try PartitionID(reading: &buffer), term: try buffer.readVarint(),
            position: try buffer.readVarint(), digest: try buffer.readFixed())
    }
}

package struct AckBatch: FrameItem, Sendable, Equatable, WireRecord {
    package var partition: PartitionID
    package var cursors: [CursorAdvance]
    package init(partition: PartitionID, cursors: [CursorAdvance]) {
        (self.partition, self.cursors) = (partition, cursors)
    }

    static var tag: UInt8 { 0x45 }
    static func frame(_ items: [Self]) -> PeerFrame { .acks(items) }
    package static var fields: some WireFields<Self> { FieldList({ ($0.partition, $0.cursors) }, Self.init) }
}
