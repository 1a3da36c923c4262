internal import NIOConcurrencyHelpers
package import RoostCore
internal import RoostHTTPServer

/// Limits how many calls of one user run at once; the rest wait. An abandoned call keeps its slot until its current
/// step ends, so hanging up does not bypass the limit.
package final class CallGate: Sendable {
    private struct State {
        var running: [UserID: Int] = [:]
        /// Resumed with whether they may run.
        var waiting: FairQueue<UserID, CheckedContinuation<Bool, Never>>
    }

    private let atOnce: Int
    private let state: NIOLockedValueBox<State>

    package init(atOnce: Int = 8, waiting: Int = 4_096, share: Int = 256) {
        self.atOnce = atOnce
        state = NIOLockedValueBox(State(waiting: FairQueue(capacity: waiting, share: share)))
    }

    var waiting: Int { state.withLockedValue { $0.waiting.count } }

    /// - Throws: 429 where too many wait already; `CancellationError` where the client was gone before its turn.
    package func run<Answer: Sendable>(for user: UserID, _ body: () async throws -> Answer) async throws -> Answer {
        guard await enter(user) else { throw Problem.rateLimited("too many calls at once") }
        defer { leave(user) }
        try Task.checkCancellation()
        return try await body()
    }

    private func enter(_ user: UserID) async -> Bool {
        await withCheckedContinuation { (continuation: CheckedContinuation<Bool, Never>) in
            let answer: Bool? = state.withLockedValue { state in
                guard state.running[user, default: 0] >= atOnce else {
                    state.running[user, default: 0] += 1
                    return true
                }
                return state.waiting.append(continuation, of: user) == nil ? false : nil
            }
            if let answer { continuation.resume(returning: answer) }
        }
    }

    /// Passes the slot to the user's next waiting call.
    private func leave(_ user: UserID) {
        let next: CheckedContinuation<Bool, Never>? = state.withLockedValue { state in
            if !state.waiting.isEmpty, let next = state.waiting.popFirst(of: user) { return next }
            let rest = state.running[user, default: 1] - 1
            state.running[user] = rest > 0 ? rest : nil
            return nil
        }
        next?.resume(returning: true)
    }
}
