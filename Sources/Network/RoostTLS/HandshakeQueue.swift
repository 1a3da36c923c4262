internal import NIOCore
internal import NIOPosix
internal import Synchronization

/// Computes the TLS handshakes of a listening port on separate threads, because each handshake would block the event
/// loop for as long as dozens of messages do.
package final class HandshakeQueue: Sendable {
    /// One step of a handshake, which can be cancelled while it waits in the queue.
    final class Step: Sendable {
        fileprivate let isCancelled = Atomic(false)

        func cancel() { isCancelled.store(true, ordering: .relaxed) }
    }

    private let pool: NIOThreadPool
    private let capacity: Int
    private let beforeStep: @Sendable () -> Void
    private let steps = Atomic(0)

    /// Starts the threads.
    /// - Parameters:
    ///   - capacity: the number of waiting steps at which no new handshake begins. A handshake that has begun may
    ///     always continue.
    ///   - beforeStep: runs on a step's thread before the step, and may set that thread's priority.
    package init(threads: Int, capacity: Int, beforeStep: @escaping @Sendable () -> Void = {}) {
        self.capacity = capacity
        self.beforeStep = beforeStep
        pool = NIOThreadPool(numberOfThreads: threads)
        pool.start()
    }

    deinit { pool.shutdownGracefully { _ in } }

    var isFull: Bool { steps.load(ordering: .relaxed) >= capacity }

    func submit(_ work: @escaping @Sendable () -> Void) -> Step {
        let step = Step()
        steps.add(1, ordering: .relaxed)
        pool.submit { [self] _ in
            steps.subtract(1, ordering: .relaxed)
            beforeStep()
            if !step.isCancelled.load(ordering: .relaxed) { work() }
        }
        return step
    }
}
