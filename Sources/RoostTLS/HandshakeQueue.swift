internal import NIOCore
internal import NIOPosix
internal import Synchronization

/// Computes a port's handshakes on threads of their own, because each takes as long as dozens of messages.
package final class HandshakeQueue: Sendable {
    /// One step of a handshake, which can be called off while it waits.
    final class Step: Sendable {
        fileprivate let isCancelled = Atomic(false)

        func cancel() { isCancelled.store(true, ordering: .relaxed) }
    }

    private let pool: NIOThreadPool
    private let capacity: Int
    private let beforeStep: @Sendable () -> Void
    private let steps = Atomic(0)

    /// - Parameters:
    ///   - capacity: no new handshake begins while so many steps wait. One that has begun may always go on.
    ///   - beforeStep: runs on the step's thread, and may set its priority.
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
