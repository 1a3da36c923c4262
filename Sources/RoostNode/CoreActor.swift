import RoostStorage

/// An actor that runs on its node's core executor.
protocol CoreActor: Actor {
    nonisolated var context: NodeContext { get }
}

extension CoreActor {
    /// Runs `body` on this actor later. The timer does not keep the actor alive.
    @discardableResult
    nonisolated func schedule(
        after nanoseconds: UInt64, _ body: @escaping @Sendable (isolated Self) -> Void
    ) -> any ScheduledTimer {
        context.clock.schedule(after: nanoseconds) { [weak self] in self?.onCore { body($0) } }
    }

    @discardableResult
    nonisolated func schedule(
        afterMilliseconds milliseconds: Int, _ body: @escaping @Sendable (isolated Self) -> Void
    ) -> any ScheduledTimer {
        schedule(after: UInt64(max(0, milliseconds)) * 1_000_000, body)
    }

    /// Runs `job` on a reader thread, then `body` on this actor, unless it is gone by then.
    nonisolated func readStorage<Value: Sendable>(
        _ job: @escaping @Sendable (any NodeStore) throws(StoreError) -> Value,
        _ body: @escaping @Sendable (isolated Self, Result<Value, StoreError>) -> Void
    ) {
        context.storage.read(job) { [weak self] result in self?.onCore { body($0, result) } }
    }
}
