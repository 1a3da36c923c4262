internal import RoostChat
internal import RoostCore
import RoostModel
import RoostStorageAPI
import Synchronization

/// What waits for a replica's cache.
struct Loads {
    enum Outcome {
        case cached
        /// The user has loaded too much lately.
        case limited
        /// It takes a reader thread.
        case heavy
    }

    /// Conversations, and users' lists of them, that a reader thread is loading; with what waits for each.
    fileprivate var waiting: [UUID128: [@Sendable (isolated Partition) -> Void]] = [:]
    /// Committed entries, of which the first waits for its conversations. Raft adds one batch at most.
    var entries: [RaftEntry] = []
    fileprivate var isEvicting = false
}

/// The state loads what it lacks by itself, but on the core executor. To keep that short, a reader thread first fetches
/// heavy conversations and the rows of reads, and each user may cause only so many other loads.
extension Partition {
    // MARK: On a reader thread

    /// Runs `body` with the rows in the cache, at once if they are there.
    func withCached(
        _ request: StateRequest, for user: UserID?, attempts: Int = 3, waits: Int = 3,
        failed: @escaping @Sendable (isolated Partition) -> Void,
        _ body: @escaping @Sendable (isolated Partition) -> Void
    ) {
        let missing = inPlace(&state) { $0.missing(of: request) }
        guard missing.count > 0 else { return body(self) }
        guard attempts > 0 else { return failed(self) }
        // The members of a channel, or the devices of a user, tend to come all at once. One load serves them all.
        let keys = missing.conversations.map(\.uuid) + missing.memberships.map(\.uuid)
        if waits > 0, let shared = keys.first(where: { loads.waiting[$0] != nil }) {
            loads.waiting[shared]?.append {
                $0.withCached(request, for: user, attempts: attempts, waits: waits - 1, failed: failed, body)
            }
            return
        }
        let own = keys.filter { loads.waiting[$0] == nil }
        for key in own { loads.waiting[key] = [] }
        let job = { @Sendable [id] (store: any NodeStore) throws(StoreError) -> (StateRows, UInt64) in
            try store.loadRows(missing, of: id)
        }
        fromStore(for: user, .asTheyAre, job, failed: { $0.endLoading(own, failed) }) { partition, found in
            if partition.abandonsDistrusted() { return partition.endLoading(own, failed) }
            partition.context.counters.stateRowsRead.increment(by: UInt64(found.0.cost))
            if partition.state.adopt(found.0, asOf: found.1) { return partition.endLoading(own, body) }
            if found.0.cost > partition.state.limits.rowsAtOnce { partition.freeAside(found.0) }
            partition.endLoading(own) {
                $0.withCached(request, for: user, attempts: attempts - 1, waits: waits, failed: failed, body)
            }
        }
    }

    /// Continues the read that loaded the rows, then those that waited for it.
    private func endLoading(_ keys: [UUID128], _ first: @Sendable (isolated Partition) -> Void) {
        let waiters = keys.flatMap { loads.waiting.removeValue(forKey: $0) ?? [] }
        first(self)
        for waiter in waiters { waiter(self) }
    }

    /// Runs `body` with the conversation in the cache, at once unless it is heavy.
    func withLoaded(
        _ conversation: ConversationID, for user: UserID?, failed: @escaping @Sendable (isolated Partition) -> Void,
        _ body: @escaping @Sendable (isolated Partition) -> Void
    ) {
        if state.loadIfLight(conversation) { return body(self) }
        withCached(StateRequest(conversations: [conversation]), for: user, failed: failed, body)
    }

    /// Applies the entries once the rows are loaded. Raft goes on replicating and committing meanwhile.
    func apply(_ entries: ArraySlice<RaftEntry>, afterLoading rows: StateRequest) {
        loads.entries = Array(entries)
        receive(.applying(false))
        // After a failure the state reads for itself, and so finds out whether the tables are damaged.
        let resume: @Sendable (isolated Partition) -> Void = { partition in
            guard !partition.isRetired else { return }
            partition.apply(exchange(&partition.loads.entries, with: []), isFirstPrepared: true)
            if partition.loads.entries.isEmpty { partition.receive(.applying(true)) }
        }
        withCached(rows, for: nil, failed: resume, resume)
    }

    // MARK: On the core executor

    /// Loads the conversation at the user's expense.
    func load(_ conversation: ConversationID, for user: UserID) -> Loads.Outcome {
        if inPlace(&state, { $0.isCached(conversation) }) { return .cached }
        let (now, before) = (context.clock.now(), state.rowsRead)
        let user = node.onCore { $0.users[user] }
        // If it is being loaded, a copy of the caller's proposal may be waiting, and this one must not be refused.
        let isAwaited = loads.waiting[conversation.uuid] != nil
        guard isAwaited || user.onCore({ $0.wait(for: .coldRows) == nil }) else { return .limited }
        let isLight = state.loadIfLight(conversation)
        user.onCore { [cost = state.rowsRead - before] in $0.charge(.coldRows, cost, now: now) }
        return isLight ? .cached : .heavy
    }

    // MARK: Evicting

    /// Nothing is evicted while an entry waits, because it may need that too.
    func evict() {
        guard loads.entries.isEmpty else { return }
        state.evict()
        scheduleEviction()
    }

    private func scheduleEviction() {
        guard inPlace(&state, { $0.hasHeavyToEvict }), !exchange(&loads.isEvicting, with: true) else { return }
        schedule(afterMilliseconds: 1) { partition in
            partition.loads.isEvicting = false
            guard partition.loads.entries.isEmpty, !partition.isRetired else { return }
            if let evicted = partition.state.evictHeavy() { partition.freeAside(evicted) }
            partition.scheduleEviction()
        }
    }

    /// Keeps the value until the core executor has surely let go of it, then drops it on a reader thread.
    func freeAside<Value: Sendable>(_ value: Value) {
        let kept = Mutex<Value?>(value)
        node.schedule(afterMilliseconds: 1_000) { node in
            node.context.storage.read({ _ in kept.withLock { $0 = nil } }) { _ in }
        }
    }
}
