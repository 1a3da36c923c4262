internal import NIOCore
package import RoostCore
package import RoostModel

/// Locates a message for an operator. If `among` is not empty, only those users are reported as its readers.
package struct MessageRead: Sendable, Equatable, DeclaredRead, WireRecord {
    package var message: MessageID
    package var among: [UserID]
    package init(_ message: MessageID, among: [UserID]) {
        self.message = message
        self.among = among
    }

    static var tag: UInt8 { 11 }
    package static var fields: some WireFields<Self> { FieldList({ ($0.message, $0.among) }, Self.init) }

    package func answer(in replica: ReplicaView) -> ReadStep<MessageLocation?> {
        let partition = replica.partition
        return .lookUp(for: nil, .everything) { store -> (MessageRow, DeviceID, UInt64)? in
            // The oldest message with this id is taken, because other senders may have reused the id.
            let rows = try store.messages(withID: message, partition: partition)
            guard let row = rows.min(by: { $0.sentAt < $1.sentAt }) else { return nil }
            let stored = try store.messages(
                partition: partition, conversation: row.conversation, after: row.seq - 1, before: row.seq + 1,
                descending: false, skip: 0, limit: 1, maxBytes: 4 << 20)
            let entry = try store.entry(partition: partition, index: row.index)
            guard let stored = stored.first, let entry else { return nil }
            return (row, stored.message.originDevice, entry.term)
        } then: { found, replica in
            guard let (row, device, term) = found else { return .answer(nil) }
            return .load(.conversations([row.conversation], for: nil)) {
                .answer(location(of: row, from: device, term: term, in: $0))
            }
        }
    }

    private func location(of row: MessageRow, from device: DeviceID, term: UInt64, in replica: ReplicaView)
        -> MessageLocation
    {
        let state = replica.state
        let group = replica.group
        let readers = Array(state.readers(of: row.conversation, row.seq, among: among).prefix(ReadLimits.members))
        let replicas = (group.voters + group.learners).sorted().map {
            MessageReplica(node: $0.node, isVoter: group.voters.contains($0))
        }
        return MessageLocation(
            conversation: row.conversation, seq: row.seq, sender: row.sender, originDevice: device, sentAt: row.sentAt,
            index: row.index, term: term, leader: replica.node, replicas: replicas, readers: readers,
            cursors: state.cursors(of: row.conversation, readers))
    }
}

/// Where a message is stored, and who has acknowledged it.
package struct MessageLocation: Sendable, Equatable, WireRecord {
    package var conversation: ConversationID
    package var seq: UInt64
    package var sender: UserID
    package var originDevice: DeviceID
    package var sentAt: Int64
    package var index: UInt64
    package var term: UInt64
    /// The node that served this read as the partition's leader.
    package var leader: NodeID
    /// The replicas that should have the message's log entry, according to the Raft group's configuration. They are
    /// sorted by node.
    package var replicas: [MessageReplica]
    /// The users who may read the message.
    package var readers: [UserID]
    /// The cursors of the readers' devices: the last seq of the conversation that each has acknowledged.
    package var cursors: [CursorAdvance]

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

    package static var fields: some WireFields<Self> { FieldList({ ($0.node, $0.isVoter) }, Self.init) }
}

/// Returns messages without their content to an operator, who may know that they exist but not what they say. They come
/// newest first, from the seqs below `before`.
package struct OutlinesRead: Sendable, Equatable, DeclaredRead, WireRecord {
    package var conversation: ConversationID
    package var before: UInt64
    package var limit: UInt32
    package init(of conversation: ConversationID, before: UInt64, limit: UInt32) {
        self.conversation = conversation
        self.before = before
        self.limit = limit
    }

    static var tag: UInt8 { 35 }
    var home: HomePartition { .of(conversation) }
    var needs: StateNeeds { .conversations([conversation], for: nil) }
    package static var fields: some WireFields<Self> {
        FieldList({ ($0.conversation, $0.before, $0.limit) }, Self.init)
    }

    package func answer(in replica: ReplicaView) -> ReadStep<[MessageOutline]> {
        guard replica.state.lastSeq(of: conversation) != nil else { return .refuse(.noConversation(conversation)) }
        let query = MessageQuery(
            partition: replica.partition, conversation: conversation, wanted: .messages(for: nil), at: replica.time,
            after: 0, before: max(1, before), descending: true, limit: min(Int(limit), Self.maxOutlines), maxBytes: .max
        )
        return .lookUp(for: nil, .messages(in: [conversation])) {
            try $0.page(query).messages.map { MessageOutline($0.message) }
        }
    }

    private static let maxOutlines = 100
}

/// A message without its content.
package struct MessageOutline: Sendable, Equatable, WireRecord {
    package var id: MessageID
    package var seq: UInt64
    package var number: UInt64
    package var sender: UserID
    package var sentAt: Int64
    package var type: String
    /// The size of the message's content.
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
