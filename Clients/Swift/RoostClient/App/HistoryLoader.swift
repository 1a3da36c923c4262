internal import RoostModel

/// Loads the messages of an open chat, or of one of its open threads, into their timeline.
@MainActor final class HistoryLoader {
    private static let page = 50

    private let id: ConversationID
    /// The seq of the thread's root, or nil if this loader serves the chat itself.
    let root: UInt64?
    private let messenger: Messenger
    /// Whether the loaded messages are out of date, and have to be loaded again.
    var isStale = false
    private var hasLoaded = false

    init(_ id: ConversationID, root: UInt64? = nil, messenger: Messenger) {
        self.id = id
        self.root = root
        self.messenger = messenger
    }

    /// The timeline that this loader fills, or nil once the chat or the thread is closed.
    private var loaded: Timeline? {
        messenger.chats[id]?.loaders.contains { $0 === self } == true ? messenger.state[id, root] : nil
    }

    /// Puts an empty timeline in place, and fills it from the device's store.
    func begin(with empty: Timeline) async {
        // With `hasNewer` set, the timeline holds back the messages that arrive while the store is read, and adds them
        // after the stored ones.
        messenger.state[id, root] = empty
        messenger.state[id, root]?.jump(to: [], hasOlder: true, hasNewer: true)
        await messenger.saved()
        let stored: [MessageRecord] = (try? await messenger.store.messages(in: id, line: empty.line)) ?? []
        let page = messenger.change { $0.upToDate(stored) }
        update {
            $0.append(page, hasNewer: false)
            if page.first?.seq == 1 { $0.prepend([], hasOlder: false) }
        }
    }

    func loadOlder() async throws(RoostError) {
        guard loaded?.hasOlder == true else { return }
        let before = loaded?.messages.first?.seq
        let page = try await read([("before", before?.description)])
        // If the user has jumped elsewhere meanwhile, the page is no longer adjacent to the loaded messages.
        guard before == nil || before == loaded?.messages.first?.seq else { return }
        update(write(page, before: before)) { $0.prepend(page, hasOlder: page.count == Self.page) }
    }

    func loadNewer() async throws(RoostError) {
        guard loaded?.hasNewer == true, let after = loaded?.messages.last?.seq else { return }
        let page = try await read([("after", "\(after)")])
        guard after == loaded?.messages.last?.seq else { return }
        update { $0.append(page, hasNewer: page.count == Self.page) }
    }

    func jump(to seq: UInt64) async throws(RoostError) {
        guard loaded?[seq] == nil, Message.seqs.contains(seq) else { return }
        let half = Self.page / 2
        let reloads = messenger.state.reloads[id]
        let older = try await read([("before", "\(seq + 1)")], size: half)
        let newer = try await read([("after", "\(seq)")], size: half)
        guard reloads == messenger.state.reloads[id] else { return try await jump(to: seq) }
        let page = messenger.state.upToDate(older) + newer
        update { $0.jump(to: page, hasOlder: older.count == half, hasNewer: newer.count == half) }
    }

    func jumpToLatest() async throws(RoostError) {
        if loaded?.hasNewer == true { try await loadLatest() }
    }

    private func loadLatest() async throws(RoostError) {
        let known = messenger.state.conversations[id]?.lastSeq ?? 0
        let page = try await read([])
        // Of the messages that are held already, only those that have arrived since the request are kept.
        let newer = loaded?.arrived.filter { $0.seq > max(known, page.last?.seq ?? 0) }.sorted { $0.seq < $1.seq } ?? []
        update(write(page + newer, before: nil)) { $0.restart(with: page + newer, hasOlder: page.count == Self.page) }
    }

    private func read(_ place: [(String, String?)], size: Int = page) async throws(RoostError) -> [MessageRecord] {
        try await messenger.history(of: id, place, in: loaded?.line ?? .all, size: size)
    }

    /// Returns the write that stores a page. A thread's pages are not stored, because they would leave gaps among the
    /// conversation's stored messages.
    private func write(_ page: [MessageRecord], before: UInt64?) -> StoreWrite? {
        root == nil ? .page(page, before: before, isMainLine: loaded?.line == .main) : nil
    }

    private func update(_ write: StoreWrite? = nil, _ change: (inout Timeline) -> Void) {
        guard var loaded else { return }
        change(&loaded)
        messenger.change {
            $0[id, root] = loaded
            $0.effects.changed.insert(id)
            if let write { $0.effects.writes.append(write) }
        }
    }

    // MARK: In the background

    var isIncomplete: Bool {
        guard let loaded else { return false }
        return isStale || !hasLoaded && !loaded.hasNewer || !messenger.state.missing(in: id, thread: root).isEmpty
    }

    /// Loads whatever the timeline lacks: the first page, a replacement for stale messages, the messages that loaded
    /// ones reply to, those that were erased before they had expired, and those that were stored without a revision.
    func complete() async throws(RoostError) {
        while isIncomplete, let loaded {
            let newest = messenger.state.conversations[id]?.lastSeq ?? 0
            if isStale || !hasLoaded && newest > (loaded.messages.last?.seq ?? 0) + 200 {
                // The flag is cleared first, because the timeline may become stale again while the page is on its way.
                isStale = false
                do throws(RoostError) { try await loadLatest() } catch {
                    isStale = true
                    throw error
                }
                hasLoaded = true
            } else if !hasLoaded, !loaded.hasNewer {
                if loaded.messages.count < Self.page { try await loadOlder() }
                hasLoaded = true
            } else {
                let seqs = messenger.state.missing(in: id, thread: root).prefix(Self.page)
                let found = try await messenger.history(
                    of: id, [("seqs", seqs.map(String.init).joined(separator: ","))])
                for seq in seqs where loaded[seq] != nil && !found.contains(where: { $0.seq == seq }) {
                    messenger.change { $0.remove(seq...seq, in: id) }
                }
                update { loaded in for seq in seqs { loaded.quoted[seq] = .some(found.first { $0.seq == seq }) } }
            }
        }
    }
}

extension LiveChat {
    var loaders: [HistoryLoader] { [history] + threads.values.map(\.history) }

    public func loadOlder() async throws(RoostError) { try await history.loadOlder() }
    public func loadNewer() async throws(RoostError) { try await history.loadNewer() }
    /// Replaces the loaded messages with those around `seq`, for example to show a search hit.
    public func jump(to seq: UInt64) async throws(RoostError) { try await history.jump(to: seq) }
    public func jumpToLatest() async throws(RoostError) { try await history.jumpToLatest() }
}
