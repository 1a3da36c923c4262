import RoostChat
import RoostCore

/// Reads that wait for a reader thread. Those whom they are for take turns.
final class ReadQueue: Sendable {
    /// Runs the read and returns what is to be called on the core executor.
    typealias Job = @Sendable (any NodeStore) -> @Sendable () -> Void

    private struct State {
        var jobs: FairQueue<UserID?, Job>
        /// Reads that a sleeping thread is being woken for. They wait for nobody, so they skip the dearer `jobs`.
        var handedOver: [Job] = []
        var sleepingThreads: Int = 0
        var isClosed = false
    }

    private let state: Monitor<State>

    /// - Parameter capacity: one user, or the node, can fill half of it.
    init(capacity: Int) { state = Monitor(State(jobs: FairQueue(capacity: capacity))) }

    var count: Int { state.withLock { $0.jobs.count + $0.handedOver.count } }

    /// Returns why it is refused, if it is.
    func append(_ job: @escaping Job, for user: UserID?) -> StoreError? {
        let refusal = state.withLock { state -> StoreError? in
            if state.isClosed { return .failed("the storage is shut down") }
            if state.jobs.isEmpty, state.handedOver.count < state.sleepingThreads {
                state.handedOver.append(job)
                return nil
            }
            return state.jobs.append(job, of: user) == nil ? .full("too many reads are waiting") : nil
        }
        if refusal == nil { state.signal() }
        return refusal
    }

    /// Blocks until there is one. Nil once the queue is closed and empty.
    func next() -> Job? {
        var hasSlept = false
        return state.wait { state in
            if hasSlept { state.sleepingThreads -= 1 }
            if !state.handedOver.isEmpty { return .done(state.handedOver.removeFirst()) }
            if !state.jobs.isEmpty, let job = state.jobs.popFirst()?.element { return .done(job) }
            if state.isClosed { return .done(nil) }
            state.sleepingThreads += 1
            hasSlept = true
            return .wait(until: nil)
        }
    }

    func close() {
        state.withLock { $0.isClosed = true }
        state.broadcast()
    }
}
