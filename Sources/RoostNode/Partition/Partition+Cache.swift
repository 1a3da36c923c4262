internal import RoostChat
import RoostModel
import RoostStorage

/// The state loads what it lacks by itself, but on the core executor. To keep that short, reads have their rows fetched
/// by a reader thread first, and each user may cause only so many other loads.
extension Partition {
    // MARK: On a reader thread

    /// Runs `body` with the rows in the cache, at once if they are there.
    func withCached(
        _ request: StateRequest, for user: UserID?, attempts: Int = 3, waits: Int = 3,
        failed: @escaping @Sendable (isolated Partition) -> Void,
        _ body: @escaping @Sendable (isolated Partition) -> Void
    ) {
        let missing = state.missing(of: request)
        guard missing.count > 0 else { return body(self) }
        guard attempts > 0 else { return failed(self) }
        // The members of a channel, or the devices of a user, tend to come all at once. One load serves them all.
        let keys = missing.conversations.map(\.uuid) + missing.memberships.map(\.uuid)
        if waits > 0, let shared = keys.first(where: { loading[$0] != nil }) {
            loading[shared]?.append {
                $0.withCached(request, for: user, attempts: attempts, waits: waits - 1, failed: failed, body)
            }
            return
        }
        let own = keys.filter { loading[$0] == nil }
        for key in own { loading[key] = [] }
        let job = { @Sendable [id] (store: any NodeStore) throws(StoreError) -> (StateRows, UInt64) in
            try store.readState(of: id) { (try $0.rows(for: missing), try $0.applied().index) }
        }
        fromStore(for: user, .asTheyAre, job, failed: { $0.endLoading(own, failed) }) { partition, found in
            if partition.abandonsDistrusted() { return partition.endLoading(own, failed) }
            partition.context.counters.stateRowsRead.increment(by: UInt64(found.0.cost))
            if partition.state.adopt(found.0, asOf: found.1) { return partition.endLoading(own, body) }
            partition.endLoading(own) {
                $0.withCached(request, for: user, attempts: attempts - 1, waits: waits, failed: failed, body)
            }
        }
    }

    /// Continues the read that loaded the rows, then those that waited for it.
    private func endLoading(_ keys: [UUID128], _ first: @Sendable (isolated Partition) -> Void) {
        let waiters = keys.flatMap { loading.removeValue(forKey: $0) ?? [] }
        first(self)
        for waiter in waiters { waiter(self) }
    }

    // MARK: On the core executor

    /// Loads the conversation at the user's expense. False if it is not cached and they have loaded too much lately.
    func load(_ conversation: ConversationID, for user: UserID) -> Bool {
        if inPlace(&state, { $0.isCached(conversation) }) { return true }
        let (now, before) = (context.clock.now(), context.counters.stateRowsRead.value)
        let user = node.onCore { $0.users[user] }
        guard user.onCore({ $0.wait(for: .coldRows) == nil }) else { return false }
        _ = state.lastSeq(of: conversation)
        let cost = Int(context.counters.stateRowsRead.value - before)
        user.onCore { $0.charge(.coldRows, cost, now: now) }
        return true
    }
}
