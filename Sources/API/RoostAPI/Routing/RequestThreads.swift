internal import Dispatch
internal import NIOConcurrencyHelpers
internal import NIOCore
internal import RoostChat
internal import RoostHTTPServer
internal import RoostModel

/// Limits how many threads of the cooperative pool compute for one user or API key at once, so that the others always
/// find a free one. A request holds a thread only while it computes, and not while it waits for the cluster.
final class RequestThreads: Sendable {
    /// The executor for the work of the current request's owner.
    @TaskLocal static var executor: (any TaskExecutor)?

    /// The work of one owner. Each of their requests has few jobs at a time, so the limits on requests bound `waiting`.
    private struct Share {
        var running: Int = 0
        var waiting = CircularBuffer<@Sendable () -> Void>()
    }

    private final class OwnerExecutor: TaskExecutor {
        let threads: RequestThreads
        let owner: UUID128

        init(threads: RequestThreads, owner: UUID128) {
            self.threads = threads
            self.owner = owner
        }

        func enqueue(_ job: consuming ExecutorJob) {
            let job = UnownedJob(job)
            threads.submit(for: owner) { job.runSynchronously(on: self.asUnownedTaskExecutor()) }
        }
    }

    private let threadsOfOwner: Int
    private let start: @Sendable (@escaping @Sendable () -> Void) -> Void
    /// Only owners whose work is running have an entry.
    private let shares = NIOLockedValueBox<[UUID128: Share]>([:])

    /// - Parameters:
    ///   - poolSize: the number of threads in the pool. One owner gets half of them.
    ///   - start: runs a job on the pool. By default, that is the pool for the priority of the client port's requests.
    init(
        poolSize: Int = System.coreCount,
        start: @escaping @Sendable (@escaping @Sendable () -> Void) -> Void = {
            DispatchQueue.global(qos: .background).async(execute: $0)
        }
    ) {
        threadsOfOwner = max(1, poolSize / 2)
        self.start = start
    }

    /// Runs `body` on the owner's share of the threads.
    /// - Parameter isLight: whether `body` stays on the event loop, and uses the share only through `offLoop`.
    func run<Value>(for owner: UUID128, isLight: Bool = false, _ body: () async throws -> Value) async throws -> Value {
        try await Self.$executor.withValue(OwnerExecutor(threads: self, owner: owner)) {
            try await offLoop(if: !isLight, body)
        }
    }

    /// Starts a job, or queues it while the owner's threads are busy.
    func submit(for owner: UUID128, _ job: @escaping @Sendable () -> Void) {
        let mayStart: Bool = shares.withLockedValue { shares in
            guard shares[owner]?.running ?? 0 < threadsOfOwner else {
                shares[owner]?.waiting.append(job)
                return false
            }
            shares[owner, default: Share()].running += 1
            return true
        }
        if mayStart { begin(job, of: owner) }
    }

    /// The owner's next job goes to the end of the pool's queue, so that owners take turns.
    private func begin(_ job: @escaping @Sendable () -> Void, of owner: UUID128) {
        start { [self] in
            job()
            if let next = takeNext(of: owner) { begin(next, of: owner) }
        }
    }

    private func takeNext(of owner: UUID128) -> (@Sendable () -> Void)? {
        shares.withLockedValue { shares -> (@Sendable () -> Void)? in
            if let next = shares[owner]?.waiting.popFirst() { return next }
            shares[owner]?.running -= 1
            if shares[owner]?.running == 0 { shares[owner] = nil }
            return nil
        }
    }
}

/// Runs `body` on the cooperative pool, even in a call that otherwise stays on the event loop. A user's or an API key's
/// work keeps to their share of the pool's threads.
func offLoop<Value, Failure>(if isNeeded: Bool = true, _ body: () async throws(Failure) -> Value) async throws(Failure)
    -> Value
{
    guard isNeeded else { return try await body() }
    let executor: any TaskExecutor = RequestThreads.executor ?? globalConcurrentExecutor
    return try await withTaskExecutorPreference(executor) { () async throws(Failure) -> Value in
        // A task follows a new preference only when it is next resumed.
        await Task.yield()
        return try await body()
    }
}

/// Runs a request on the threads of its API key, or else of its user. Comes after authentication.
struct ThreadMiddleware: Middleware {
    let threads: RequestThreads

    func handle(_ request: Request, next: @escaping Handler) async throws -> Response {
        let owner: UUID128 = try request.key?.id ?? request.caller().user.uuid
        return try await threads.run(for: owner, isLight: request.kind == .light) { try await next(request) }
    }
}
