package import RoostCore
package import RoostModel

/// Says that a user has read a thread up to a seq.
package struct ThreadMark: Sendable, Equatable, WireRecord {
    package var user: UserID
    package var conversation: ConversationID
    /// The seq of the thread's first message, or `ThreadFollow.allThreads` for a mark that applies to all threads.
    package var root: UInt64
    package var seq: UInt64

    package init(user: UserID, conversation: ConversationID, root: UInt64, seq: UInt64) {
        self.user = user
        self.conversation = conversation
        self.root = root
        self.seq = seq
    }

    package static var fields: some WireFields<Self> {
        FieldList({ ($0.user, $0.conversation, $0.root, $0.seq) }, Self.init)
    }
}

/// Moves users' read marks in threads, which must all be in one partition. A mark never goes back.
package struct MarkThreadsCommand: Sendable, Equatable, RevisedCommand, WireRecord {
    private static let maxMarks: Int = 1_000

    package var marks: [ThreadMark]
    /// The protocol version whose rules apply. From version 4 on, a reply that was also sent to the conversation
    /// outside its thread counts as read there too.
    package var revision: UInt16 = 4

    package init(_ marks: [ThreadMark]) { self.marks = marks }

    /// Divides marks of any partitions into commands for one partition each, in a fixed order.
    package static func batches(of marks: [ThreadMark], partitions: Int) -> [Self] {
        let sorted = marks.sorted {
            ($0.conversation, $0.user, $0.root) < ($1.conversation, $1.user, $1.root)
        }
        return Dictionary(grouping: sorted) { PartitionID(of: $0.conversation.uuid, count: partitions) }
            .sorted { $0.key < $1.key }.flatMap { $0.value.chunks(of: maxMarks).map { Self(Array($0)) } }
    }

    package static let tag: CommandTag = CommandTag(200, "markThreads")
    static let revisions: [(version: UInt16, tag: CommandTag)] = [(4, CommandTag(242, "markThreads4"))]
    static var firstRevision: UInt16 { 3 }
    package var home: HomePartition { marks.first.map { .of($0.conversation) } ?? .given }
    package var conversations: [ConversationID] { marks.map(\.conversation) }
    package static var fields: some WireFields<Self> { FieldList({ $0.marks }, Self.init) }

    package func apply(to state: inout PartitionState, stamp: Int64, into output: inout ApplyOutput) -> CommandResult {
        for mark in marks where state.isMember(mark.user, of: mark.conversation) {
            // A mark beyond the end would hide replies that are yet to come.
            guard mark.root <= mark.seq, mark.seq <= state.lastSeq(of: mark.conversation) ?? 0 else { continue }
            output.note(.read(mark.seq), of: mark.user, root: mark.root, in: mark.conversation, state)
            guard revision >= 4, mark.root != ThreadFollow.allThreads else { continue }
            output.changes.append(
                .merge(ThreadSighting(.seen(mark.seq), of: mark.user, root: mark.root, in: mark.conversation)))
        }
        return .done
    }
}

/// Follows or unfollows a thread. The caller has made sure that `root` is the seq of a thread's first message.
package struct FollowThreadCommand: Sendable, Equatable, StoredCommand, WireRecord {
    package var conversation: ConversationID
    package var root: UInt64
    package var user: UserID
    package var isFollowing: Bool

    package init(conversation: ConversationID, root: UInt64, user: UserID, isFollowing: Bool) {
        self.conversation = conversation
        self.root = root
        self.user = user
        self.isFollowing = isFollowing
    }

    package static let tag: CommandTag = CommandTag(201, "followThread")
    package static var needsIdentity: Bool { true }
    package var home: HomePartition { .of(conversation) }
    package var loads: (conversation: ConversationID, user: UserID)? { (conversation, user) }
    package static var fields: some WireFields<Self> {
        FieldList({ ($0.conversation, $0.root, $0.user, $0.isFollowing) }, Self.init)
    }

    package func apply(to state: inout PartitionState, stamp: Int64, into output: inout ApplyOutput) -> CommandResult {
        guard let last = state.lastSeq(of: conversation) else { return .rejected(.noConversation(conversation)) }
        guard state.isMember(user, of: conversation) else { return .rejected(.notMember) }
        guard 0 < root, root <= last else { return .rejected(.unknownMessage) }
        output.note(isFollowing ? .follow(after: last) : .unfollow, of: user, root: root, in: conversation, state)
        return .done
    }
}

extension ApplyOutput {
    /// Records a change of whether the user follows a thread or how far they have read it. It also tells their
    /// conversation list and their sessions that their unread count may have changed.
    mutating func note(
        _ effect: ThreadFollow.Effect, of user: UserID, root: UInt64, in conversation: ConversationID,
        _ state: PartitionState
    ) {
        changes.append(.merge(ThreadFollow(effect, of: user, root: root, in: conversation)))
        guard state.isMember(user, of: conversation) else { return }
        state.journal.note(conversation, for: user)
        threadNews.append((conversation, user))
    }
}
