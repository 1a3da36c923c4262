package import RoostCore
package import RoostModel
internal import RoostProtocol

/// What the state in memory knows about one user's view of a conversation. It makes the queries with which messages are
/// looked up in the tables. Every read that shows a message to a user uses one of these queries, so that the message
/// looks the same everywhere.
package struct ConversationReader: Sendable {
    package let partition: PartitionID
    package let conversation: ConversationID
    package let user: UserID
    /// The cluster's time, in microseconds since 1970.
    package let time: Int64
    /// The ranges of seqs that the user may look up, in ascending order.
    package let history: [SeqRange]
    /// The seqs that have reached the user since they last joined. Only these messages can be unread.
    package private(set) var received = SeqRange(after: 0, through: 0)
    /// The user's read mark for the messages outside threads, or the start of `received` if that is higher.
    package private(set) var read: UInt64 = 0
    package private(set) var hidden: [UInt64] = []
    private(set) var changesEnd: UInt64
    private(set) var maxRevision: UInt64 = 0
    /// Whether the conversation has a thread.
    package private(set) var hasReplies: Bool = false
    private(set) var isDirect: Bool = false
    /// No message of the conversation was sent later than this time.
    package private(set) var activeAt: Int64 = .max

    /// Creates the view of a user who can read these ranges, and who has nothing unread.
    package init(
        _ user: UserID, reading history: [SeqRange], of conversation: ConversationID, in partition: PartitionID,
        at time: Int64
    ) {
        self.user = user
        self.history = history
        self.conversation = conversation
        self.partition = partition
        self.time = time
        changesEnd = history.last?.through ?? .max
    }

    init(of state: ConversationState, for user: UserID, in replica: ReplicaView) {
        self.init(
            user, reading: state.history(for: user, after: 0), of: state.id, in: replica.partition, at: replica.time)
        // What the user missed before they rejoined is not unread.
        let joined = state.members.ranges(of: user).last?.after ?? 0
        let seen = state.readable(by: user, after: joined).last
        let settings = state.members.settings(of: user)
        received = SeqRange(after: max(seen?.after ?? joined, settings.clearedTo), through: seen?.through ?? joined)
        read = max(received.after, state.cursors.seq(user: user, device: .reader) ?? 0)
        hidden = settings.hidden
        changesEnd = state.members.changesEnd(for: user)
        hasReplies = state.lastReplySeq > 0
        isDirect = state.isDirect
        activeAt = state.activeAt
        // A former member must not learn how far the conversation has come since.
        maxRevision = state.members.isCurrent(user) ? .max : changesEnd &+ 1
    }

    /// Creates the view of somebody who reads an open group without being a member. Nothing is unread for them, and
    /// what they deleted for themselves as a member stays hidden.
    init(browsing state: ConversationState, for user: UserID, in replica: ReplicaView) {
        let settings = state.members.settings(of: user)
        let start = max(state.retention.floor, settings.clearedTo)
        self.init(
            user, reading: start < state.lastSeq ? [SeqRange(after: start, through: state.lastSeq)] : [], of: state.id,
            in: replica.partition, at: replica.time)
        received = SeqRange(after: state.lastSeq, through: state.lastSeq)
        read = state.lastSeq
        hidden = settings.hidden
        changesEnd = .max
        maxRevision = .max
        hasReplies = state.lastReplySeq > 0
        activeAt = state.activeAt
    }

    func canRead(_ seq: UInt64) -> Bool { history.contains { $0.contains(seq) } && !hidden.contains(seq) }

    /// Returns a query for the messages in the range as they are shown to this user, oldest first.
    package func messages(in range: SeqRange, limit: Int, maxBytes: Int = .max) -> MessageQuery {
        var query = MessageQuery(
            partition: partition, conversation: conversation, wanted: .messages(for: user), at: time,
            after: range.after, before: (range.through ?? range.after) + 1, limit: limit, maxBytes: maxBytes,
            changesEnd: changesEnd, hidden: hidden)
        query.readable = history
        query.maxRevision = maxRevision
        return query
    }

    /// Returns a query for the newest message in the range.
    package func newest(in range: SeqRange) -> MessageQuery {
        var query = messages(in: range, limit: 1)
        query.descending = true
        return query
    }

    /// Returns a query for one message, or nil if the user may not look that message up.
    package func message(_ seq: UInt64) -> MessageQuery? {
        history.contains { $0.contains(seq) } ? messages(in: SeqRange(after: seq - 1, through: seq), limit: 1) : nil
    }
}

extension ReplicaView {
    /// Returns the user's view of a conversation, or nil if there is no such conversation.
    func reader(of conversation: ConversationID, for user: UserID) -> ConversationReader? {
        state.viewing(conversation, as: user) { ConversationReader(of: $0, for: user, in: self) }
    }
}
