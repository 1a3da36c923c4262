package import RoostCore
package import RoostModel
internal import RoostProtocol

/// What the state knows of one member's view of a conversation, for a lookup in the tables.
package struct ConversationReader: Sendable {
    package let partition: PartitionID
    package let conversation: ConversationID
    package let user: UserID
    /// The cluster's time, in microseconds since 1970.
    package let time: Int64
    /// What they can look up, in ascending order.
    package let history: [SeqRange]
    /// What has reached them since they last joined. Only these messages can be unread.
    package let received: SeqRange
    /// Their read mark in the main line, or the start of `received` if that is higher.
    package let read: UInt64
    package let hidden: [UInt64]
    let changesEnd: UInt64

    init(of state: ConversationState, for user: UserID, in replica: ReplicaView) {
        (partition, conversation, self.user, time) = (replica.partition, state.id, user, replica.time)
        history = state.history(for: user, after: 0)
        // What they missed before they came back is not unread.
        let joined: UInt64 = state.members.ranges(of: user).last?.after ?? 0
        let seen: SeqRange? = state.readable(by: user, after: joined).last
        let settings: MemberSettings = state.members.settings(of: user)
        received = SeqRange(after: max(seen?.after ?? joined, settings.clearedTo), through: seen?.through ?? joined)
        read = max(received.after, state.cursors.seq(user: user, device: .reader) ?? 0)
        (hidden, changesEnd) = (settings.hidden, state.members.changesEnd(for: user))
    }

    /// A query for the newest message in the range, as this member sees it.
    package func newest(in range: SeqRange) -> MessageQuery {
        var query: MessageQuery = MessageQuery(
            partition: partition, conversation: conversation, wanted: .messages(for: user), at: time,
            after: range.after, before: (range.through ?? range.after) + 1, descending: true, limit: 1, maxBytes: .max,
            changesEnd: changesEnd, hidden: hidden)
        query.readable = history
        return query
    }
}

extension ConversationState {
    /// Call it before the user's mark in the main line moves. The mark may pass a message that a side line counts too,
    /// and only the server knows that count.
    func announceSideCounts(to user: UserID, into output: inout ApplyOutput) {
        if lastSideSeq > 0, lastSideSeq > readMark(of: user) { output.news.append((id, [user])) }
    }
}

/// A number that an extension adds to a conversation in a member's list.
package struct NamedCount: Sendable, Equatable, WireRecord {
    package var name: String
    package var value: UInt64

    package static var fields: some WireFields<Self> { FieldList({ ($0.name, $0.value) }, Self.init) }
}
