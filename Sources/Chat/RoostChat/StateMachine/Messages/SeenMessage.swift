package import RoostCore
package import RoostModel

package protocol SentTimeStore {
    /// Returns when the message or change with this seq was sent, or nil if the tables have no such row.
    func sentAt(partition: PartitionID, conversation: ConversationID, seq: UInt64) throws(StoreError) -> Int64?
}

/// A message or change that a user's device has had from the cluster. As a read, it returns whether the log still has
/// it.
///
/// Devices get only what is committed, so no crash, failover or upgrade can make the result false. It is false after
/// the cluster has gone back in time, as when a snapshot of its machines is put back. The seq is then unused, or belongs
/// to a message with another time.
package struct SeenMessage: Sendable, Equatable, DeclaredRead, WireRecord {
    package var user: UserID
    package var conversation: ConversationID
    package var seq: UInt64
    /// When the message was sent, in microseconds since 1970.
    package var sentAt: Int64

    package init(by user: UserID, in conversation: ConversationID, seq: UInt64, sentAt: Int64) {
        self.user = user
        self.conversation = conversation
        self.seq = seq
        self.sentAt = sentAt
    }

    static var tag: UInt8 { 222 }
    static var since: UInt16 { PeerFrameCodec.roost2 }
    var home: HomePartition { .of(conversation) }
    var needs: StateNeeds { .conversations([conversation], for: user) }
    package static var fields: some WireFields<Self> {
        FieldList({ ($0.user, $0.conversation, $0.seq, $0.sentAt) }, Self.init(by:in:seq:sentAt:))
    }

    package func answer(in replica: ReplicaView) -> ReadStep<Bool> {
        guard let found = replica.state.position(of: conversation).map({ replica.state.conversations[$0] }),
            seq <= found.lastSeq
        else { return .answer(false) }
        if seq == found.lastSeq { return .answer(sentAt == found.lastSentAt) }
        // Retention may have removed the row. Only a member is believed then, so that a stranger who guesses learns
        // nothing about the conversation.
        let wasMember = found.members.isCurrentOrFormer(user)
        return .lookUp(for: user, .messages(in: [conversation])) { [partition = replica.partition] store in
            let stored = try store.sentAt(partition: partition, conversation: conversation, seq: seq)
            return stored.map { $0 == sentAt } ?? wasMember
        }
    }
}
