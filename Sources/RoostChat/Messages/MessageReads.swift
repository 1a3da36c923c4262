package import NIOCore
package import RoostCore
package import RoostModel

/// Visible to `user`, newest first where `before` is set (exclusive), else oldest first from `after` (exclusive).
package struct HistoryRead: Sendable, Equatable, DeclaredRead, WireRecord {
    package var conversation: ConversationID
    package var user: UserID
    package var before: UInt64?
    package var after: UInt64?
    package var skip: UInt32
    package var limit: UInt32
    package init(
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
    package static let answerBytes = 1 << 20
    package typealias Answer = [Message]
    static var tag: UInt8 { 7 }
    var home: HomePartition { .of(conversation) }
    package var request: ReadRequest { .history(self) }
    package static var fields: some WireFields<Self> {
        FieldList({ ($0.conversation, $0.user, $0.before, $0.after, $0.skip, $0.limit) }, Self.init)
    }
}

/// The next messages for a device of `user`: those above `after`, in order, skipping any sent before `since`.
package struct BacklogRead: Sendable, Equatable, DeclaredRead, WireRecord {
    package var conversation: ConversationID
    package var user: UserID
    package var after: UInt64
    package var since: Int64
    package var limit: UInt32
    package init(of conversation: ConversationID, for user: UserID, after: UInt64, since: Int64, limit: UInt32) {
        self.conversation = conversation
        self.user = user
        self.after = after
        self.since = since
        self.limit = limit
    }

    package typealias Answer = Backlog
    static var tag: UInt8 { 13 }
    var home: HomePartition { .of(conversation) }
    package var request: ReadRequest { .backlog(self) }
    package static var fields: some WireFields<Self> {
        FieldList({ ($0.conversation, $0.user, $0.after, $0.since, $0.limit) }, Self.init)
    }
}

/// What a device reads next in a conversation.
package struct Backlog: Sendable, Equatable {
    package var messages: [Message]
    /// Seq up to which nothing that the user may read is left out.
    package var through: UInt64
    /// What the user might have read before the first of `messages` if the retention had not removed it.
    package var lost: ClosedRange<UInt64>?
    package init(messages: [Message], through: UInt64, lost: ClosedRange<UInt64>? = nil) {
        self.messages = messages
        self.through = through
        self.lost = lost
    }
}

extension Backlog: WireValue {
    package func encode(into buffer: inout ByteBuffer) {
        buffer.writeArray(messages)
        buffer.writeVarint(through)
        buffer.writeLost(lost)
    }

    package init(reading buffer: inout some WireSource) throws(PeerCodecError) {
        self.init(
            messages: try buffer.readArray(), through: try buffer.readVarint(), lost: try buffer.readLost())
    }
}

/// Who has reacted to a message, and how.
package struct ReactionsRead: Sendable, Equatable, DeclaredRead, WireRecord {
    package var conversation: ConversationID
    package var seq: UInt64
    package var user: UserID
    package init(to seq: UInt64, in conversation: ConversationID, for user: UserID) {
        self.conversation = conversation
        self.seq = seq
        self.user = user
    }

    package typealias Answer = [UserReactions]
    static var tag: UInt8 { 32 }
    var home: HomePartition { .of(conversation) }
    package var request: ReadRequest { .reactions(self) }
    package static var fields: some WireFields<Self> {
        FieldList({ ($0.conversation, $0.seq, $0.user) }) { Self(to: $1, in: $0, for: $2) }
    }
}

/// Locates a message for an operator. If `among` is not empty, reports only those readers.
package struct MessageRead: Sendable, Equatable, DeclaredRead, WireRecord {
    package var message: MessageID
    package var among: [UserID]
    package init(_ message: MessageID, among: [UserID]) {
        self.message = message
        self.among = among
    }

    package typealias Answer = MessageLocation?
    static var tag: UInt8 { 11 }
    var home: HomePartition { .given }
    package var request: ReadRequest { .message(self) }
    package static var fields: some WireFields<Self> { FieldList({ ($0.message, $0.among) }, Self.init) }
}

/// Where a message is, and who has acknowledged it.
package struct MessageLocation: Sendable, Equatable, WireRecord {
    package var conversation: ConversationID
    package var seq: UInt64
    package var sender: UserID
    package var originDevice: DeviceID
    package var sentAt: Int64
    package var index: UInt64
    package var term: UInt64
    /// Who answered.
    package var leader: NodeID
    /// Where the entry should be, as the group is configured; sorted by node.
    package var replicas: [MessageReplica]
    /// Users who may read it.
    package var readers: [UserID]
    /// Cursors of the conversation's devices.
    package var cursors: [CursorAdvance]
    package init(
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

    package static var fields: some WireFields<Self> {
        FieldList(
            {
                (
                    $0.conversation, $0.seq, $0.sender, $0.originDevice, $0.sentAt, $0.index, $0.term, $0.leader,
                    $0.replicas, $0.readers, $0.cursors
                )
            }, Self.init)
    }
}

package struct MessageReplica: Sendable, Equatable, WireRecord {
    package var node: NodeID
    package var isVoter: Bool
    package init(node: NodeID, isVoter: Bool) {
        self.node = node
        self.isVoter = isVoter
    }

    package static var fields: some WireFields<Self> { FieldList({ ($0.node, $0.isVoter) }, Self.init) }
}

/// Per device of the user: how many messages of the partition it has not acknowledged.
package struct UnacknowledgedRead: Sendable, Equatable, DeclaredRead, WireRecord {
    package var user: UserID
    package var devices: [DeviceRecord]
    package init(by user: UserID, devices: [DeviceRecord]) {
        self.user = user
        self.devices = devices
    }

    package typealias Answer = [DevicePending]
    static var tag: UInt8 { 12 }
    var home: HomePartition { .given }
    package var request: ReadRequest { .unacknowledged(self) }
    package static var fields: some WireFields<Self> { FieldList({ ($0.user, $0.devices) }, Self.init) }
}

package struct DevicePending: Sendable, Equatable, WireRecord {
    package var device: DeviceID
    package var count: UInt64
    package init(device: DeviceID, count: UInt64) {
        self.device = device
        self.count = count
    }

    package static var fields: some WireFields<Self> { FieldList({ ($0.device, $0.count) }, Self.init) }
}

/// For operators: the largest backlog of any of the user's devices, per conversation.
package struct BacklogSizesRead: Sendable, Equatable, DeclaredRead, WireRecord {
    package var user: UserID
    package var devices: [DeviceRecord]
    package var conversations: [ConversationID]
    package init(of user: UserID, _ devices: [DeviceRecord], in conversations: [ConversationID]) {
        self.user = user
        self.devices = devices
        self.conversations = conversations
    }

    package typealias Answer = [BacklogSize]
    static var tag: UInt8 { 34 }
    var home: HomePartition { .given }
    package var request: ReadRequest { .backlogSizes(self) }
    package static var fields: some WireFields<Self> {
        FieldList({ ($0.user, $0.devices, $0.conversations) }) { Self(of: $0, $1, in: $2) }
    }
}

package struct BacklogSize: Sendable, Equatable, WireRecord {
    package var conversation: ConversationID
    package var count: UInt64
    package init(conversation: ConversationID, count: UInt64) {
        self.conversation = conversation
        self.count = count
    }

    package static var fields: some WireFields<Self> { FieldList({ ($0.conversation, $0.count) }, Self.init) }
}

/// For an operator, who may know that there were messages, but not what they say. Newest first, below `before`.
package struct OutlinesRead: Sendable, Equatable, DeclaredRead, WireRecord {
    package var conversation: ConversationID
    package var before: UInt64
    package var limit: UInt32
    package init(of conversation: ConversationID, before: UInt64, limit: UInt32) {
        self.conversation = conversation
        self.before = before
        self.limit = limit
    }

    package typealias Answer = [MessageOutline]
    static var tag: UInt8 { 35 }
    var home: HomePartition { .of(conversation) }
    package var request: ReadRequest { .outlines(self) }
    package static var fields: some WireFields<Self> {
        FieldList({ ($0.conversation, $0.before, $0.limit) }, Self.init)
    }
}

/// A message without its content.
package struct MessageOutline: Sendable, Equatable, WireRecord {
    package var id: MessageID
    package var seq: UInt64
    package var number: UInt64
    package var sender: UserID
    package var sentAt: Int64
    package var type: String
    /// The size of its content.
    package var bytes: UInt64
    package var isDeleted: Bool

    package static var fields: some WireFields<Self> {
        FieldList(
            { ($0.id, $0.seq, $0.number, $0.sender, $0.sentAt, $0.type, $0.bytes, $0.isDeleted) }, Self.init)
    }
}

extension MessageOutline {
    package init(_ message: Message) {
        let isDeleted = message.state?.isDeleted ?? false
        self.init(
            id: message.id, seq: message.seq, number: message.number, sender: message.sender, sentAt: message.sentAt,
            type: message.type, bytes: isDeleted ? 0 : UInt64(message.content.readableBytes), isDeleted: isDeleted)
    }
}

/// For an operator: the partition's messages that were reported, the oldest report first.
package struct ReportsRead: Sendable, Equatable, DeclaredRead, WireEmpty {
    package init() {}

    package typealias Answer = [MessageReport]
    static var tag: UInt8 { 31 }
    var home: HomePartition { .given }
    package var request: ReadRequest { .reports(self) }
}
