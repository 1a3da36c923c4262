import RoostChat
import RoostCore

/// Reads that wait for a reader thread. Those whom they are for take turns.
final class ReadQueue: Sendable {
    /// Runs the read and returns what is to be called on the core executor.
    typealias Job = @Sendable (any NodeStore) -> @Sendable () -> Void

    private struct State {
        var jobs: FairQueue<UserID?, Job>
        var isClosed = false
    }

    private let state: Monitor<State>

    /// - Parameter capacity: one user, or the node, can fill half of it.
    init(capacity: Int) { state = Monitor(State(jobs: FairQueue(capacity: capacity))) }

    var count: Int { state.withLock { $0.jobs.count } }

    /// Returns why it is refused, if it is.
    func append(_ job: @escaping Job, for user: UserID?) -> StoreError? {
        let refusal = state.withLock { state -> StoreError? in
            if state.isClosed { return .failed("the storage is shut down") }
            return state.jobs.append(job, of: user) == nil ? .full("too many reads are waiting") : nil
        }
        if refusal == nil { state.signal() }
        return refusal
    }

    /// Blocks until there is one. Nil once the queue is closed and empty.
    func next() -> Job? {
        state.wait { state in
            if let job = state.jobs.popFirst()?.element { return .done(job) }
            return state.isClosed ? .done(nil) : .wait(until: nil)
        }
    }

    func close() {
        state.withLock { $0.isClosed = true }
        state.broadcast()
    }
}
