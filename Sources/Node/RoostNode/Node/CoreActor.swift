internal import RoostChat
import RoostStorageAPI

/// `assumeIsolated` without its allocations, for actors that enter each other dozens of times for every message.
///
/// An actor conforms with `@preconcurrency`, so that the compiler lets synchronous code call its isolated `enter`. That is
/// safe only on the core executor. Every build of a checkout checks this at run time, and packages leave the check out.
protocol Enterable: Sendable {
    associatedtype Entered: Actor
    nonisolated var context: NodeContext { get }
    func enter<T: Sendable>(_ body: (isolated Entered) -> T) -> T
}

extension Enterable {
    /// Enters the actor from code that already runs on its executor: no hop, no job, no reordering.
    func onCore<T: Sendable>(_ body: (isolated Entered) -> T) -> T {
        #if Development
        context.checkIsOnCore()
        #endif
        return enter(body)
    }
}

extension Node: @preconcurrency Enterable {
    // Safe: only code on the core executor enters it, which `onCore` checks.
    func enter<T: Sendable>(_ body: (isolated Node) -> T) -> T { body(self) }
}

extension Partition: @preconcurrency Enterable {
    // Safe: only code on the core executor enters it, which `onCore` checks.
    func enter<T: Sendable>(_ body: (isolated Partition) -> T) -> T { body(self) }
}

extension User: @preconcurrency Enterable {
    // Safe: only code on the core executor enters it, which `onCore` checks.
    func enter<T: Sendable>(_ body: (isolated User) -> T) -> T { body(self) }
}

extension Device: @preconcurrency Enterable {
    // Safe: only code on the core executor enters it, which `onCore` checks.
    func enter<T: Sendable>(_ body: (isolated Device) -> T) -> T { body(self) }
}

extension PeerQueue: @preconcurrency Enterable {
    // Safe: only code on the core executor enters it, which `onCore` checks.
    func enter<T: Sendable>(_ body: (isolated PeerQueue) -> T) -> T { body(self) }
}

/// Reads a large struct in place. Swift copies an actor's property, retaining every collection in it, before it calls
/// a method that does not mutate. `body` must reach the value only through its argument.
func inPlace<Value, T>(_ value: inout Value, _ body: (inout Value) -> T) -> T { body(&value) }

/// An actor that runs on its node's core executor.
protocol CoreActor: Actor, Enterable where Entered == Self {
    /// A closure that finds this actor on the core executor, and does not keep it alive once it has stopped.
    nonisolated var finder: @Sendable () -> Self? { get }
}

extension Node {
    nonisolated var finder: @Sendable () -> Node? { { [handle] in handle.target } }
}

extension Partition {
    nonisolated var finder: @Sendable () -> Partition? { { [handle] in handle.target } }
}

extension CoreActor {
    nonisolated var finder: @Sendable () -> Self? { { [weak self] in self } }

    /// Runs `body` on this actor later. The timer does not keep the actor alive.
    @discardableResult
    nonisolated func schedule(
        after nanoseconds: UInt64, _ body: @escaping @Sendable (isolated Self) -> Void
    ) -> any ScheduledTimer {
        context.clock.schedule(after: nanoseconds) { [finder] in finder()?.onCore { body($0) } }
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
        context.storage.read(job) { [finder] result in finder()?.onCore { body($0, result) } }
    }
}
