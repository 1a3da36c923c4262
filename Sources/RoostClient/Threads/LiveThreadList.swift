public import Observation
internal import RoostModel
internal import RoostProtocol

/// The threads that the user follows, for an app's views to observe. The list is not stored.
@MainActor @Observable
public final class LiveThreadList {
    private static let page: Int = 20
    /// Nodes give no more threads at once.
    private static let maxPage: Int = 50
    /// When the list is loaded again, it is cut back to so many.
    private static let maxReloaded: Int = 500

    /// The thread with the latest reply is first.
    public private(set) var threads: [ChatThread] = []
    public private(set) var hasMore: Bool = false
    /// Some conversations could not be read. The list is loaded again until they can.
    public private(set) var isIncomplete: Bool = false

    private let messenger: Messenger
    private let onlyUnread: Bool
    @ObservationIgnored private(set) var records: [ThreadRecord] = []
    @ObservationIgnored private var cursor: String?

    init(onlyUnread: Bool, messenger: Messenger) {
        self.onlyUnread = onlyUnread
        self.messenger = messenger
    }

    public func loadMore() async throws(RoostError) {
        guard let next = cursor else { return }
        let page: ThreadStatusPage<MessageRecord> = try await load(after: next, limit: Self.page)
        // It may have been loaded again meanwhile.
        if cursor == next { take(records + page.threads, next: page.nextCursor, isIncomplete || page.isIncomplete) }
    }

    /// Marks all threads of all conversations as read. This needs a connection.
    public func markRead() async throws(RoostError) {
        try await messenger.call { client, token throws(RoostError) in try await client.markThreadsRead(token: token) }
        try await reload()
    }

    /// It is not updated any more.
    public func close() { messenger.threadLists.removeAll { $0 === self } }

    func reload() async throws(RoostError) {
        var found: [ThreadRecord] = []
        var next: String? = nil
        var lacksSome = false
        var wanted: Int { min(max(Self.page, records.count), Self.maxReloaded) }
        repeat {
            let page = try await load(after: next, limit: min(wanted - found.count, Self.maxPage))
            (found, next, lacksSome) = (found + page.threads, page.nextCursor, lacksSome || page.isIncomplete)
        } while next != nil && found.count < wanted
        take(found, next: next, lacksSome)
    }

    /// The user has signed out, or the cluster was restored.
    func empty() { (records, threads, cursor, hasMore) = ([], [], nil, false) }

    /// Applies to the roots what has happened since they were read.
    func show(_ state: ChatState, changed: Set<ConversationID>) {
        guard records.contains(where: { changed.contains($0.conversation) }) || records.isEmpty else { return }
        records = records.map { changed.contains($0.conversation) ? state.upToDate($0) : $0 }
        threads = records.map { state.thread($0.seq, in: $0.conversation, root: $0.root, status: $0) }
        messenger.planExpiry(records.compactMap { $0.root?.isDeleted == false ? $0.root?.expiresAt : nil }.min())
    }

    private func load(after cursor: String?, limit: Int) async throws(RoostError) -> ThreadStatusPage<MessageRecord> {
        try await messenger.call { client, token throws(RoostError) in
            try await client.threadPage(onlyUnread: onlyUnread, cursor: cursor, limit: limit, token)
        }
    }

    private func take(_ all: [ThreadRecord], next: String?, _ lacksSome: Bool) {
        var seen: Set<MessagePlace> = []
        records = all.filter { seen.insert(MessagePlace($0.conversation, $0.seq)).inserted }
        (cursor, hasMore, isIncomplete) = (next, next != nil, lacksSome)
        let ids: Set<ConversationID> = Set(records.map(\.conversation))
        messenger.change { state in
            state.effects.toFetch.formUnion(ids.filter { state.conversations[$0] == nil })
            state.effects.changed.formUnion(ids)
        }
        show(messenger.state, changed: ids)
    }
}

extension ChatState {
    fileprivate func upToDate(_ thread: ThreadRecord) -> ThreadRecord {
        var fresh: ThreadRecord = thread
        fresh.root = thread.root.flatMap { upToDate([$0]).first }
        return fresh
    }
}
