public import Observation
internal import RoostModel
internal import RoostProtocol

/// The threads that the user follows, for an app's views to observe. The list is not stored on the device.
@MainActor @Observable
public final class LiveThreadList {
    private static let page: Int = 20
    /// The most threads that a node returns for one request.
    private static let maxPage: Int = 50
    /// The most threads that the list keeps when it is loaded again.
    private static let maxReloaded: Int = 500

    /// The loaded threads. The thread with the latest reply is first.
    public private(set) var threads: [ChatThread] = []
    public private(set) var hasMore: Bool = false
    /// Whether threads may be missing because the server could not read some conversations. The list is loaded again
    /// until it is complete.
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
        let page = try await load(after: next, limit: Self.page)
        // The page is dropped if the list was reloaded during the request.
        if cursor == next { take(records + page.threads, next: page.nextCursor, isIncomplete || page.isIncomplete) }
    }

    /// Marks all threads of all conversations as read. This needs a connection.
    public func markRead() async throws(RoostError) {
        try await messenger.call { client, token throws(RoostError) in try await client.markThreadsRead(token: token) }
        try await reload()
    }

    /// Stops updating the list.
    public func close() { messenger.threadLists.removeAll { $0 === self } }

    func reload() async throws(RoostError) {
        var found: [ThreadRecord] = []
        var next: String? = nil
        var lacksSome = false
        var wanted: Int { min(max(Self.page, records.count), Self.maxReloaded) }
        repeat {
            let page = try await load(after: next, limit: min(wanted - found.count, Self.maxPage))
            found += page.threads
            next = page.nextCursor
            lacksSome = lacksSome || page.isIncomplete
        } while next != nil && found.count < wanted
        take(found, next: next, lacksSome)
    }

    /// Empties the list, because the user has signed out or the cluster was restored from a backup.
    func empty() {
        records = []
        threads = []
        cursor = nil
        hasMore = false
    }

    /// Updates `threads` with what has happened to their root messages since those were fetched.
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
        cursor = next
        hasMore = next != nil
        isIncomplete = lacksSome
        let ids = Set(records.map(\.conversation))
        messenger.change { state in
            state.effects.toFetch.formUnion(ids.filter { state.conversations[$0] == nil })
            state.effects.changed.formUnion(ids)
        }
        show(messenger.state, changed: ids)
    }
}

extension ChatState {
    fileprivate func upToDate(_ thread: ThreadRecord) -> ThreadRecord {
        var fresh = thread
        fresh.root = thread.root.flatMap { upToDate([$0]).first }
        return fresh
    }
}
