package import RoostCore
package import RoostModel

/// Whether a user follows a thread and how far they have read it, in the form in which it is exported and imported.
package struct ArchivedFollow: Sendable, Equatable, WireRecord {
    package var user: UserID
    /// The seq of the thread's first message, or `ThreadFollow.allThreads` for a read mark that applies to all threads.
    package var root: UInt64
    package var isFollowing: Bool
    package var read: UInt64

    package init(user: UserID, root: UInt64, isFollowing: Bool, read: UInt64) {
        self.user = user
        self.root = root
        self.isFollowing = isFollowing
        self.read = read
    }

    package init(ofAllThreads user: UserID, read: UInt64) {
        self.init(user: user, root: ThreadFollow.allThreads, isFollowing: false, read: read)
    }

    package static var fields: some WireFields<Self> {
        FieldList({ ($0.user, $0.root, $0.isFollowing, $0.read) }, Self.init(user:root:isFollowing:read:))
    }
}

/// Returns a page of who follows which threads of a conversation, sorted by user and root.
package struct ArchivedFollowsRead: Sendable, Equatable, DeclaredRead, WireRecord {
    package static let limit: Int = 2_000

    package var conversation: ConversationID
    /// If this is set, the page has only the threads of this user.
    package var user: UserID?
    package var after: ArchivedFollow?

    package init(of conversation: ConversationID, for user: UserID?, after: ArchivedFollow?) {
        self.conversation = conversation
        self.user = user
        self.after = after
    }

    static var tag: UInt8 { 210 }
    static var isExport: Bool { true }
    var home: HomePartition { .of(conversation) }
    package static var fields: some WireFields<Self> {
        FieldList({ ($0.conversation, $0.user, $0.after) }, Self.init)
    }

    package func answer(in replica: ReplicaView) -> ReadStep<[ArchivedFollow]> {
        let partition = replica.partition
        return .fromArchive(.messages(in: [conversation])) { try $0.follows(self, partition: partition) }
    }
}

/// Imports who follows which threads. The command neither changes a stored choice to follow or unfollow, nor moves a
/// read mark back, so it can be repeated. The users need not be members yet.
package struct ImportFollowsCommand: Sendable, Equatable, StoredCommand, WireRecord {
    package var follows: [ArchivedFollow]
    package var conversation: ConversationID

    package init(_ follows: [ArchivedFollow], in conversation: ConversationID) {
        self.follows = follows
        self.conversation = conversation
    }

    package static let tag: CommandTag = CommandTag(210, "importFollows")
    package var home: HomePartition { .of(conversation) }
    package var conversations: [ConversationID] { [conversation] }
    package static var fields: some WireFields<Self> { FieldList({ ($0.follows, $0.conversation) }, Self.init) }

    package func apply(to state: inout PartitionState, stamp: Int64, into output: inout ApplyOutput) -> CommandResult {
        guard let last = state.lastSeq(of: conversation) else { return .rejected(.noConversation(conversation)) }
        for row in follows where row.root <= last {
            let effect: ThreadFollow.Effect = .imported(isFollowing: row.isFollowing, read: min(row.read, last))
            output.note(effect, of: row.user, root: row.root, in: conversation, state)
        }
        return .done
    }
}
