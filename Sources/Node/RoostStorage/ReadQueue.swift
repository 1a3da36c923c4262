import RoostChat
import RoostCore

/// The database reads that wait for a reader thread. The queue is fair: the users for whom the reads are made take
/// turns.
final class ReadQueue: Sendable {
    /// Runs a read, and returns the completion that is then called on the node's core executor.
    typealias Job = @Sendable (any NodeStore) -> @Sendable () -> Void

    private struct State {
        var jobs: FairQueue<UserID?, Job>
        /// The reads for which a sleeping thread is being woken. They need not wait for a turn, so they bypass `jobs`,
        /// which is more expensive.
        var handedOver: [Job] = []
        var sleepingThreads: Int = 0
        var isClosed = false
    }

    private let state: Monitor<State>

    /// Creates an empty queue.
    /// - Parameter capacity: the most reads that may wait. One user can fill half of the queue, and so can the node's
    ///   own reads.
    init(capacity: Int) { state = Monitor(State(jobs: FairQueue(capacity: capacity))) }

    var count: Int { state.withLock { $0.jobs.count + $0.handedOver.count } }

    /// Queues a read for a user, or for the node itself if `user` is nil. Returns nil, or the reason if the read is
    /// refused.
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

    /// Blocks until a read is available, and returns it. Returns nil once the queue is closed and empty.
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
