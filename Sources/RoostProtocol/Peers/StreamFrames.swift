internal import NIOCore
public import RoostModel

/// A session as a leader needs it. `slot` numbers it on its node, for the node's epoch.
public struct SubscribedSession: Sendable, Equatable, WireRecord {
    public var slot: UInt32
    public var session: SessionID
    public var generation: Generation
    public var user: UserID
    public var device: DeviceID
    /// Messages sent before are not for this device; HLC microseconds.
    public var startAt: Int64
    /// It wants to be told what others are doing.
    public var signals: Bool
    public init(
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
    public var digest: UInt64 { SubscriptionEnd(slot: slot, session: session).digest }

    static var fields: some WireFields<Self> {
        FieldList(
            { ($0.slot, $0.session, $0.generation, $0.user, $0.device, $0.startAt, $0.signals) }, Self.init)
    }
}

/// "Stream to these sessions what the partitions you lead commit, and tell what they have unread."
public struct OpenRequest: FrameBody, Sendable, Equatable, WireRecord {
    /// Comes back in the reply.
    public var id: UInt64
    public var partitions: [PartitionID]
    public var sessions: [SubscribedSession]
    /// The list of sessions is complete: all others are unsubscribed, and the stream restarts.
    public var reset: Bool
    public init(id: UInt64, partitions: [PartitionID], sessions: [SubscribedSession], reset: Bool) {
        self.id = id
        self.partitions = partitions
        self.sessions = sessions
        self.reset = reset
    }

    static var tag: UInt8 { 0x40 }
    static var mayBeRelayed: Bool { true }
    var frame: PeerFrame { .open(self) }
    static var fields: some WireFields<Self> { FieldList({ ($0.id, $0.partitions, $0.sessions, $0.reset) }, Self.init) }
}

/// A conversation with something unread for a session, as of the reply's index.
public struct UnreadConversation: Sendable, Equatable {
    public var slot: UInt32
    public var conversation: ConversationID
    public var cursor: UInt64
    public var head: UInt64
    /// What the device might have read above its cursor if the retention had not removed it: first and last seq.
    public var lost: ClosedRange<UInt64>?
    public init(
        slot: UInt32, conversation: ConversationID, cursor: UInt64, head: UInt64, lost: ClosedRange<UInt64>? = nil
    ) {
        self.slot = slot
        self.conversation = conversation
        self.cursor = cursor
        self.head = head
        self.lost = lost
    }
}

extension UnreadConversation: WireValue {
    func encode(into buffer: inout ByteBuffer) {
        buffer.write(slot, conversation, cursor, head)
        buffer.writeLost(lost)
    }

    init(reading buffer: inout some WireSource) throws(PeerCodecError) {
        self.init(
            slot: try UInt32(reading: &buffer), conversation: try buffer.readID(), cursor: try buffer.readVarint(),
            head: try buffer.readVarint(), lost: try buffer.readLost())
    }
}

/// One partition's answer to an open; an empty `unread` counts.
public struct OpenReply: FrameItem, Sendable, Equatable, WireRecord {
    public enum Outcome: Sendable, Equatable {
        /// As of `index`; what is committed after it comes by the stream of `term`, whose last position is `position`.
        case opened(term: UInt64, position: UInt64, index: UInt64, unread: [UnreadConversation])
        case notLeader(NodeID?)
    }
    public var id: UInt64
    public var partition: PartitionID
    public var slots: [UInt32]
    public var outcome: Outcome
    public init(id: UInt64, partition: PartitionID, slots: [UInt32], outcome: Outcome) {
        self.id = id
        self.partition = partition
        self.slots = slots
        self.outcome = outcome
    }

    static var tag: UInt8 { 0x41 }
    static func frame(_ items: [Self]) -> PeerFrame { .opened(items) }
    static var fields: some WireFields<Self> { FieldList({ ($0.id, $0.partition, $0.slots, $0.outcome) }, Self.init) }
}

extension OpenReply.Outcome: WireValue {
    func encode(into buffer: inout ByteBuffer) {
        switch self {
        case .opened(let term, let position, let index, let unread):
            buffer.write(AnswerTag.answered, term, position, index, unread)
        case .notLeader(let hint): buffer.write(AnswerTag.notLeader, hint)
        }
    }

    init(reading buffer: inout some WireSource) throws(PeerCodecError) {
        switch try buffer.readTag("outcome", as: AnswerTag.self) {
        case .answered:
            self = try .opened(
                term: buffer.read(), position: buffer.read(), index: buffer.read(), unread: buffer.read())
        case .notLeader: self = .notLeader(try buffer.read())
        }
    }
}

/// A session is gone from its node.
public struct SubscriptionEnd: FrameItem, Sendable, Equatable, WireRecord {
    public var slot: UInt32
    public var session: SessionID
    public init(slot: UInt32, session: SessionID) {
        self.slot = slot
        self.session = session
    }

    /// See `SubscribedSession.digest`.
    public var digest: UInt64 { StableHash.mix(UInt64(slot) ^ StableHash.mix(session.value)) }

    static var tag: UInt8 { 0x42 }
    static func frame(_ items: [Self]) -> PeerFrame { .unsubscribe(items) }
    static var fields: some WireFields<Self> { FieldList({ ($0.slot, $0.session) }, Self.init) }
}

/// Whom a message is for: a session, and that device's cursor in the conversation as the leader knows it.
public struct DeliverTarget: Sendable, Equatable {
    public var slot: UInt32
    public var cursor: UInt64
    public init(slot: UInt32, cursor: UInt64) {
        self.slot = slot
        self.cursor = cursor
    }
}

extension DeliverTarget: WireValue {
    func encode(into buffer: inout ByteBuffer) {
        buffer.writeVarint(slot)
        buffer.writeVarint(cursor)
    }

    init(reading buffer: inout some WireSource) throws(PeerCodecError) {
        self.init(slot: try UInt32(reading: &buffer), cursor: try buffer.readVarint())
    }
}

public struct DeliverItem: Sendable, Equatable {
    public var index: UInt64
    public var message: Message
    public var targets: [DeliverTarget]
    public init(index: UInt64, message: Message, targets: [DeliverTarget]) {
        self.index = index
        self.message = message
        self.targets = targets
    }
}

extension DeliverItem: WireValue {
    func encode(into buffer: inout ByteBuffer) {
        buffer.writeVarint(index)
        message.encode(into: &buffer)
        buffer.writeArray(targets)
    }

    init(reading buffer: inout some WireSource) throws(PeerCodecError) {
        self.init(
            index: try buffer.readVarint(), message: try Message(reading: &buffer), targets: try buffer.readArray())
    }
}

/// One step of the stream (partition, node) in a leader's term: positions are 1, 2, 3 … without gaps.
public struct DeliverBatch: Sendable, Equatable {
    public var partition: PartitionID
    public var term: UInt64
    public var position: UInt64
    public var items: [DeliverItem]
    public init(partition: PartitionID, term: UInt64, position: UInt64, items: [DeliverItem]) {
        self.partition = partition
        self.term = term
        self.position = position
        self.items = items
    }
}

extension DeliverBatch: FrameItem {
    static var tag: UInt8 { 0x43 }
    static func frame(_ items: [Self]) -> PeerFrame { .deliver(items) }

    func encode(into buffer: inout ByteBuffer) {
        partition.encode(into: &buffer)
        buffer.writeVarint(term)
        buffer.writeVarint(position)
        buffer.writeArray(items)
    }

    init(reading buffer: inout some WireSource) throws(PeerCodecError) {
        self.init(
            partition: try PartitionID(reading: &buffer), term: try buffer.readVarint(),
            position: try buffer.readVarint(), items: try buffer.readArray())
    }
}

/// About once a second, for idle partitions too: a difference means open again.
public struct StreamStatus: Sendable, Equatable {
    public var partition: PartitionID
    public var term: UInt64
    public var position: UInt64
    /// Exclusive or of the digests of the node's subscribed sessions.
    public var digest: UInt64
    public init(partition: PartitionID, term: UInt64, position: UInt64, digest: UInt64) {
        self.partition = partition
        self.term = term
        self.position = position
        self.digest = digest
    }
}

extension StreamStatus: FrameItem {
    static var tag: UInt8 { 0x44 }
    static func frame(_ items: [Self]) -> PeerFrame { .streamStatus(items) }

    func encode(into buffer: inout ByteBuffer) { buffer.write(partition, term, position, WireWord(digest)) }

    init(reading buffer: inout some WireSource) throws(PeerCodecError) {
        self.init(
            partition: try PartitionID(reading: &buffer), term: try buffer.readVarint(),
            position: try buffer.readVarint(), digest: try buffer.readFixed())
    }
}

public struct AckBatch: FrameItem, Sendable, Equatable, WireRecord {
    public var partition: PartitionID
    public var cursors: [CursorAdvance]
    public init(partition: PartitionID, cursors: [CursorAdvance]) {
        self.partition = partition
        self.cursors = cursors
    }

    static var tag: UInt8 { 0x45 }
    static func frame(_ items: [Self]) -> PeerFrame { .acks(items) }
    static var fields: some WireFields<Self> { FieldList({ ($0.partition, $0.cursors) }, Self.init) }
}
