internal import NIOCore
public import RoostModel

/// Visible to `user`, newest first where `before` is set (exclusive), else oldest first from `after` (exclusive).
public struct HistoryRead: Sendable, Equatable, DeclaredRead, WireRecord {
    public var conversation: ConversationID
    public var user: UserID
    public var before: UInt64?
    public var after: UInt64?
    public var skip: UInt32
    public var limit: UInt32
    public init(
        of conversation: ConversationID, for user: UserID, before: UInt64?, after: UInt64?, skip: UInt32 = 0,
        limit: UInt32
    ) {
        self.conversation = conversation
        self.user = user
        self.before = before
        self.after = after
        self.skip = skip
        self.limit = limit
    }

    /// The limit on contents per answer, well within a frame. An answer always fits one message.
    public static let answerBytes = 1 << 20
    public typealias Answer = [Message]
    static var tag: UInt8 { 7 }
    var home: HomePartition { .of(conversation) }
    public var request: ReadRequest { .history(self) }
    static var fields: some WireFields<Self> {
        FieldList({ ($0.conversation, $0.user, $0.before, $0.after, $0.skip, $0.limit) }, Self.init)
    }
}

/// The next messages for a device of `user`: those above `after`, in order, skipping any sent before `since`.
public struct BacklogRead: Sendable, Equatable, DeclaredRead, WireRecord {
    public var conversation: ConversationID
    public var user: UserID
    public var after: UInt64
    public var since: Int64
    public var limit: UInt32
    public init(of conversation: ConversationID, for user: UserID, after: UInt64, since: Int64, limit: UInt32) {
        self.conversation = conversation
        self.user = user
        self.after = after
        self.since = since
        self.limit = limit
    }

    public typealias Answer = Backlog
    static var tag: UInt8 { 13 }
    var home: HomePartition { .of(conversation) }
    public var request: ReadRequest { .backlog(self) }
    static var fields: some WireFields<Self> {
        FieldList({ ($0.conversation, $0.user, $0.after, $0.since, $0.limit) }, Self.init)
    }
}

/// What a device reads next in a conversation.
public struct Backlog: Sendable, Equatable {
    public var messages: [Message]
    /// Seq up to which nothing that the user may read is left out.
    public var through: UInt64
    /// What the user might have read before the first of `messages` if the retention had not removed it.
    public var lost: ClosedRange<UInt64>?
    public init(messages: [Message], through: UInt64, lost: ClosedRange<UInt64>? = nil) {
        self.messages = messages
        self.through = through
        self.lost = lost
    }
}

extension Backlog: WireValue {
    func encode(into buffer: inout ByteBuffer) {
        buffer.writeArray(messages)
        buffer.writeVarint(through)
        buffer.writeLost(lost)
    }

    init(reading buffer: inout some WireSource) throws(PeerCodecError) {
        self.init(
            messages: try buffer.readArray(), through: try buffer.readVarint(), lost: try buffer.readLost())
    }
}

/// Who has reacted to a message, and how.
public struct ReactionsRead: Sendable, Equatable, DeclaredRead, WireRecord {
    public var conversation: ConversationID
    public var seq: UInt64
    public var user: UserID
    public init(to seq: UInt64, in conversation: ConversationID, for user: UserID) {
        self.conversation = conversation
        self.seq = seq
        self.user = user
    }

    public typealias Answer = [UserReactions]
    static var tag: UInt8 { 32 }
    var home: HomePartition { .of(conversation) }
    public var request: ReadRequest { .reactions(self) }
    static var fields: some WireFields<Self> {
        FieldList({ ($0.conversation, $0.seq, $0.user) }) { Self(to: $1, in: $0, for: $2) }
    }
}

/// Locates a message for an operator. If `among` is not empty, reports only those readers.
public struct MessageRead: Sendable, Equatable, DeclaredRead, WireRecord {
    public var message: MessageID
    public var among: [UserID]
    public init(_ message: MessageID, among: [UserID]) {
        self.message = message
        self.among = among
    }

    public typealias Answer = MessageLocation?
    static var tag: UInt8 { 11 }
    var home: HomePartition { .given }
    public var request: ReadRequest { .message(self) }
    static var fields: some WireFields<Self> { FieldList({ ($0.message, $0.among) }, Self.init) }
}

/// Where a message is, and who has acknowledged it.
public struct MessageLocation: Sendable, Equatable, WireRecord {
    public var conversation: ConversationID
    public var seq: UInt64
    public var sender: UserID
    public var originDevice: DeviceID
    public var sentAt: Int64
    public var index: UInt64
    public var term: UInt64
    /// Who answered.
    public var leader: NodeID
    /// Where the entry should be, as the group is configured; sorted by node.
    public var replicas: [MessageReplica]
    /// Users who may read it.
    public var readers: [UserID]
    /// Cursors of the conversation's devices.
    public var cursors: [CursorAdvance]
    public init(
        conversation: ConversationID, seq: UInt64, sender: UserID, originDevice: DeviceID, sentAt: Int64,
        index: UInt64, term: UInt64, leader: NodeID, replicas: [MessageReplica], readers: [UserID],
        cursors: [CursorAdvance]
    ) {
        self.conversation = conversation
        self.seq = seq
        self.sender = sender
        self.originDevice = originDevice
        self.sentAt = sentAt
        self.index = index
        self.term = term
        self.leader = leader
        self.replicas = replicas
        self.readers = readers
        self.cursors = cursors
    }

    static var fields: some WireFields<Self> {
        FieldList(
            {
                (
                    $0.conversation, $0.seq, $0.sender, $0.originDevice, $0.sentAt, $0.index, $0.term, $0.leader,
                    $0.replicas, $0.readers, $0.cursors
                )
            }, Self.init)
    }
}

public struct MessageReplica: Sendable, Equatable, WireRecord {
    public var node: NodeID
    public var isVoter: Bool
    public init(node: NodeID, isVoter: Bool) {
        self.node = node
        self.isVoter = isVoter
    }

    static var fields: some WireFields<Self> { FieldList({ ($0.node, $0.isVoter) }, Self.init) }
}

/// Per device of the user: how many messages of the partition it has not acknowledged.
public struct UnacknowledgedRead: Sendable, Equatable, DeclaredRead, WireRecord {
    public var user: UserID
    public var devices: [DeviceRecord]
    public init(by user: UserID, devices: [DeviceRecord]) {
        self.user = user
        self.devices = devices
    }

    public typealias Answer = [DevicePending]
    static var tag: UInt8 { 12 }
    var home: HomePartition { .given }
    public var request: ReadRequest { .unacknowledged(self) }
    static var fields: some WireFields<Self> { FieldList({ ($0.user, $0.devices) }, Self.init) }
}

public struct DevicePending: Sendable, Equatable, WireRecord {
    public var device: DeviceID
    public var count: UInt64
    public init(device: DeviceID, count: UInt64) {
        self.device = device
        self.count = count
    }

    static var fields: some WireFields<Self> { FieldList({ ($0.device, $0.count) }, Self.init) }
}

/// For operators: the largest backlog of any of the user's devices, per conversation.
public struct BacklogSizesRead: Sendable, Equatable, DeclaredRead, WireRecord {
    public var user: UserID
    public var devices: [DeviceRecord]
    public var conversations: [ConversationID]
    public init(of user: UserID, _ devices: [DeviceRecord], in conversations: [ConversationID]) {
        self.user = user
        self.devices = devices
        self.conversations = conversations
    }

    public typealias Answer = [BacklogSize]
    static var tag: UInt8 { 34 }
    var home: HomePartition { .given }
    public var request: ReadRequest { .backlogSizes(self) }
    static var fields: some WireFields<Self> {
        FieldList({ ($0.user, $0.devices, $0.conversations) }) { Self(of: $0, $1, in: $2) }
    }
}

public struct BacklogSize: Sendable, Equatable, WireRecord {
    public var conversation: ConversationID
    public var count: UInt64
    public init(conversation: ConversationID, count: UInt64) {
        self.conversation = conversation
        self.count = count
    }

    static var fields: some WireFields<Self> { FieldList({ ($0.conversation, $0.count) }, Self.init) }
}

/// For an operator, who may know that there were messages, but not what they say. Newest first, below `before`.
public struct OutlinesRead: Sendable, Equatable, DeclaredRead, WireRecord {
    public var conversation: ConversationID
    public var before: UInt64
    public var limit: UInt32
    public init(of conversation: ConversationID, before: UInt64, limit: UInt32) {
        self.conversation = conversation
        self.before = before
        self.limit = limit
    }

    public typealias Answer = [MessageOutline]
    static var tag: UInt8 { 35 }
    var home: HomePartition { .of(conversation) }
    public var request: ReadRequest { .outlines(self) }
    static var fields: some WireFields<Self> { FieldList({ ($0.conversation, $0.before, $0.limit) }, Self.init) }
}

/// A message without its content.
public struct MessageOutline: Sendable, Equatable, WireRecord {
    public var id: MessageID
    public var seq: UInt64
    public var number: UInt64
    public var sender: UserID
    public var sentAt: Int64
    public var type: String
    /// The size of its content.
    public var bytes: UInt64
    public var isDeleted: Bool

    static var fields: some WireFields<Self> {
        FieldList(
            { ($0.id, $0.seq, $0.number, $0.sender, $0.sentAt, $0.type, $0.bytes, $0.isDeleted) }, Self.init)
    }
}

extension MessageOutline {
    public init(_ message: Message) {
        let isDeleted = message.state?.isDeleted ?? false
        self.init(
            id: message.id, seq: message.seq, number: message.number, sender: message.sender, sentAt: message.sentAt,
            type: message.type, bytes: isDeleted ? 0 : UInt64(message.content.readableBytes), isDeleted: isDeleted)
    }
}

/// For an operator: the partition's messages that were reported, the oldest report first.
public struct ReportsRead: Sendable, Equatable, DeclaredRead, WireEmpty {
    public init() {}

    public typealias Answer = [MessageReport]
    static var tag: UInt8 { 31 }
    var home: HomePartition { .given }
    public var request: ReadRequest { .reports(self) }
}
