internal import RoostChat
import RoostCore
import RoostStorageAPI

/// A component of a node, which has one responsibility and the state that it needs for that.
///
/// A part is not `Sendable`, so the compiler confines it to its `Node`. Parts are layered: a part is given the
/// lower-level parts that it uses, and calls them directly. It reaches a higher-level part only through the node, with
/// `report`.
protocol NodePart: SendableMetatype {
    var life: NodeLife { get }
    /// Returns this part of the node. Timers and callbacks cannot capture a part, so they find it again in this way.
    static func of(_ node: isolated Node) -> Self
}

extension NodePart {
    var context: NodeContext { life.context }
    var configuration: ClusterConfig { life.context.configuration }
    var me: NodeID { life.context.id }
    var now: UInt64 { life.context.clock.now() }

    func report(_ news: (isolated Node) -> Void) { life.node?.onCore(news) }

    /// Returns a closure that runs `body` with this part. The closure must be called on the node's event loop (the core
    /// executor), and does nothing once the node has stopped.
    func callback(_ body: @escaping @Sendable (Self) -> Void) -> @Sendable () -> Void {
        { [node = life.handle] in node.onCore { body(Self.of($0)) } }
    }

    func callback<Value: Sendable>(_ body: @escaping @Sendable (Self, Value) -> Void) -> @Sendable (Value) -> Void {
        { [node = life.handle] value in node.onCore { body(Self.of($0), value) } }
    }

    func schedule(after nanoseconds: UInt64, _ body: @escaping @Sendable (Self) -> Void) {
        context.clock.schedule(after: nanoseconds, callback(body))
    }

    func schedule(afterMilliseconds delay: Int, _ body: @escaping @Sendable (Self) -> Void) {
        schedule(after: UInt64(max(0, delay)) * 1_000_000, body)
    }

    /// Runs `job` on one of the storage's reader threads, and then passes its value to `body` on the event loop. An
    /// error is passed to `failed`, and then reported to the node.
    func readStorage<Value: Sendable>(
        doing what: String, _ job: @escaping @Sendable (any NodeStore) throws(StoreError) -> Value,
        then body: @escaping @Sendable (Self, Value) -> Void,
        failed: @escaping @Sendable (Self, StoreError) -> Void = { _, _ in }
    ) {
        let done = callback { (part, result: Result<Value, StoreError>) in
            switch result {
            case .success(let value): body(part, value)
            case .failure(let error):
                failed(part, error)
                part.storageFailed(error, doing: what)
            }
        }
        context.storage.read(job, completion: done)
    }

    func storageFailed(_ error: StoreError, doing what: String) { report { $0.storageFailed(error, doing: what) } }
}
