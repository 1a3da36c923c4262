package import RoostCore
package import RoostModel

/// Finds the thread in which a reply to the message `seq` belongs. A thread is identified by its *root*, the message
/// that its replies refer to.
package struct ThreadRootRead: Sendable, Equatable, DeclaredRead, WireRecord {
    package var conversation: ConversationID
    package var seq: UInt64
    package var user: UserID
    package var rights: OpenGroupRights = .membership

    package init(conversation: ConversationID, seq: UInt64, user: UserID) {
        self.conversation = conversation
        self.seq = seq
        self.user = user
    }

    static var tag: UInt8 { 200 }
    var home: HomePartition { .of(conversation) }
    var needs: StateNeeds { .conversations([conversation], for: user) }
    package static var fields: some WireFields<Self> { FieldList({ ($0.conversation, $0.seq, $0.user) }, Self.init) }

    /// Returns a `ThreadReply` in which only `root` and `rootFollowers` are set.
    package func answer(in replica: ReplicaView) -> ReadStep<ThreadReply> {
        withRoot(in: replica) { _, _, root, message in
            var reply = ThreadReply(root: root)
            reply.rootFollowers = message?.firstFollowers ?? []
            return reply
        }
    }

    /// Looks up the thread's root, and returns what `body` makes of it. `body` gets the root's seq, and the root
    /// message if the user can read it.
    fileprivate func withRoot<Found: Sendable>(
        in replica: ReplicaView,
        _ body: @escaping @Sendable (any ChatStore, ConversationReader, UInt64, Message?) throws -> Found
    ) -> ReadStep<Found> {
        guard let position = replica.state.position(of: conversation) else {
            return .refuse(.noConversation(conversation))
        }
        let state = replica.state.conversations[position]
        let browser = replica.browser(of: conversation, for: user, with: rights)
        guard browser != nil || state.members.isCurrent(user) else { return .refuse(.notMember) }
        let reader = browser ?? ConversationReader(of: state, for: user, in: replica)
        return .lookUp(for: user, .messages(in: [conversation])) { store -> Found? in
            let message = try store.message(seq, for: reader, isWhole: false)
            if let root = message?.details?.thread?.root {
                return try body(store, reader, root, store.message(root, for: reader, isWhole: false))
            }
            let isAlive = message != nil && message?.state?.isDeleted != true
            return try isAlive || store.hasReplies(to: seq, for: reader) ? body(store, reader, seq, message) : nil
        } then: { found, _ in
            found.map { .answer($0) } ?? .refuse(.unknownMessage)
        }
    }
}

/// Returns one thread, whether the user follows it or not.
package struct ThreadRead: Sendable, Equatable, DeclaredRead, WireRecord {
    package var root: ThreadRootRead
    package var blocked: [UserID]

    package init(_ root: ThreadRootRead, blocked: [UserID] = []) {
        self.root = root
        self.blocked = blocked
    }

    static var tag: UInt8 { 201 }
    var home: HomePartition { root.home }
    var needs: StateNeeds { root.needs }
    package var rights: OpenGroupRights {
        get { root.rights }
        set { root.rights = newValue }
    }
    package static var fields: some WireFields<Self> { FieldList({ ($0.root, $0.blocked) }, Self.init) }

    package func answer(in replica: ReplicaView) -> ReadStep<MemberThread> {
        let isDirect: Bool = replica.state.viewing(root.conversation, as: root.user) { $0.isDirect } ?? false
        return root.withRoot(in: replica) { store, reader, seq, message in
            var thread = try store.thread(seq, for: reader, blocked: blocked)
            thread.root = try message.flatMap { _ in try store.message(seq, for: reader) }
            // The members of a direct conversation, and the root's sender and those whom it mentions, become followers
            // only with the next reply. Until then, lists and counts leave out any replies so far, so these users are
            // shown as following only if there are none.
            let willFollow = isDirect || message?.firstFollowers.contains(reader.user) == true
            thread.isFollowing = thread.isFollowing ?? (willFollow && thread.replies == nil)
            return thread
        }
    }
}

/// Returns a page of the threads that a user follows in one partition.
package struct ThreadsRead: Sendable, Equatable, DeclaredRead, WireRecord {
    package static let maxThreads: UInt32 = 1_000

    package var user: UserID
    package var after: ThreadPlace?
    package var limit: UInt32
    package var onlyUnread: Bool
    package var withRoots: Bool
    package var blocked: [UserID]

    package init(
        user: UserID, after: ThreadPlace?, limit: UInt32, onlyUnread: Bool, withRoots: Bool, blocked: [UserID] = []
    ) {
        self.user = user
        self.after = after
        self.limit = limit
        self.onlyUnread = onlyUnread
        self.withRoots = withRoots
        self.blocked = blocked
    }

    static var tag: UInt8 { 202 }
    var needs: StateNeeds { .lists([user]) }
    package static var fields: some WireFields<Self> {
        FieldList({ ($0.user, $0.after, $0.limit, $0.onlyUnread, $0.withRoots, $0.blocked) }, Self.init)
    }

    package func answer(in replica: ReplicaView) -> ReadStep<ThreadPage> {
        var ids: [ConversationID] = []
        replica.state.forEachConversation(of: user) {
            if $0.lastReplySeq > 0, $0.isListed(for: user, isPinned: nil) { ids.append($0.id) }
        }
        let readers = ids.compactMap { replica.reader(of: $0, for: user) }
        guard !readers.isEmpty else { return .answer(ThreadPage()) }
        return .lookUp(for: user, .messages(in: ids)) { try page(of: readers, in: $0) }
    }

    private func page(of readers: [ConversationReader], in store: any ChatStore) throws -> ThreadPage {
        let all: [(place: ThreadPlace, reader: ConversationReader)] = try readers.flatMap { reader in
            try store.followedThreads(of: reader, onlyUnread: onlyUnread).map { ($0, reader) }
        }
        var page = ThreadPage()
        var bytes = 0
        for (place, reader) in all.filter({ item in after.map { $0 < item.place } ?? true }).sorted(by: {
            $0.place < $1.place
        }) {
            page.hasMore = page.threads.count >= min(limit, Self.maxThreads) || bytes > ReadLimits.bytes / 2
            if page.hasMore { break }
            var thread = try store.thread(place.root, for: reader, blocked: blocked)
            // The thread's only remaining reply may have been deleted since the first lookup.
            guard thread.replies != nil else { continue }
            if withRoots { thread.root = try store.message(place.root, for: reader) }
            bytes += thread.root?.payloadBytes ?? 0
            page.threads.append(thread)
        }
        return page
    }
}

package struct ThreadPage: Sendable, Equatable, WireRecord {
    package var threads: [MemberThread] = []
    package var hasMore: Bool = false

    package static var fields: some WireFields<Self> { FieldList({ ($0.threads, $0.hasMore) }, Self.init) }

    /// Joins the pages of several partitions. The result ends at the earliest place where one of them was cut short, so
    /// that it has no gaps.
    package static func joining(_ pages: [ThreadPage], limit: Int) -> ThreadPage {
        let end: ThreadPlace? = pages.filter(\.hasMore).compactMap { $0.threads.map(\.place).max() }.min()
        let all: [MemberThread] = pages.flatMap(\.threads).sorted { $0.place < $1.place }
        let kept: [MemberThread] = Array(all.prefix(limit).prefix { thread in end.map { thread.place <= $0 } ?? true })
        return ThreadPage(threads: kept, hasMore: end != nil || kept.count < all.count)
    }
}

/// Returns a page of history that has only one thread's replies, or only the *main line*: the conversation without the
/// replies that were sent only to a thread.
package struct ThreadHistoryRead: Sendable, Equatable, DeclaredRead, WireRecord {
    package var history: HistoryRead
    /// The seq of the thread's root, or nil for the main line.
    package var root: UInt64?

    package init(_ history: HistoryRead, root: UInt64?) {
        self.history = history
        self.root = root
    }

    static var tag: UInt8 { 203 }
    var home: HomePartition { history.home }
    var needs: StateNeeds { history.needs }
    package var rights: OpenGroupRights {
        get { history.rights }
        set { history.rights = newValue }
    }
    package static var fields: some WireFields<Self> { FieldList({ ($0.history, $0.root) }, Self.init) }

    package func answer(in replica: ReplicaView) -> ReadStep<[Message]> {
        history.answer(in: replica) { try $0.page($1, inThread: root) }
    }
}

/// Returns those of the given conversations that have a thread.
package struct WithRepliesRead: Sendable, Equatable, DeclaredRead, WireRecord {
    package var conversations: [ConversationID]

    package init(among conversations: [ConversationID]) { self.conversations = conversations }

    static var tag: UInt8 { 243 }
    var needs: StateNeeds { .conversations(conversations, for: nil) }
    /// The leader need not prove that it still leads, because the result only serves to avoid log entries that would
    /// change nothing.
    func audience(in state: PartitionState) -> ReadAudience { .leader }
    package static var fields: some WireFields<Self> { FieldList({ $0.conversations }, Self.init) }

    package func answer(in replica: ReplicaView) -> ReadStep<[ConversationID]> {
        .answer(conversations.filter { replica.state.viewing($0, as: nil) { $0.lastReplySeq > 0 } ?? false })
    }
}

extension ChatStore {
    /// Returns the message with this seq, or nil if there is none that the reader can read.
    /// - Parameter isWhole: pass false to skip the lookups that add the summary of the message's replies.
    func message(_ seq: UInt64, for reader: ConversationReader, isWhole: Bool = true) throws -> Message? {
        guard var query = reader.message(seq) else { return nil }
        query.asksExtensions = isWhole
        return try page(query).messages.first?.message
    }
}

extension Message {
    /// The users who follow a thread that begins at this message: its sender and those whom it mentions by name.
    fileprivate var firstFollowers: [UserID] { [sender] + (details?.mentions ?? []).filter { $0 != .everybody } }
}
