internal import RoostChat
package import RoostModel
package import RoostNode

/// Methods that let virtual time pass, and that run commands and reads on the cluster's nodes.
extension SimulationCluster {
    package func note(_ line: @autoclosure () -> String) { trace?("\(executor.stamp) \(line())") }

    /// Advances virtual time until the condition holds, by at most `milliseconds`. Returns whether the condition holds.
    @discardableResult
    package func run(milliseconds: UInt64, until condition: () -> Bool = { false }) -> Bool {
        if condition() { return true }
        return executor.run(until: executor.now + milliseconds * 1_000_000, while: { !condition() })
    }

    /// Advances virtual time second by second until the condition holds, by at most `seconds`. Before each second, it
    /// starts every node that is not running. Returns whether the condition holds.
    @discardableResult
    func supervise(seconds: Int, until condition: () -> Bool = { false }) throws -> Bool {
        for _ in 0..<seconds {
            try startAll()
            run(milliseconds: 1_000)
            if condition() { return true }
        }
        return false
    }

    /// Proposes a command at a node, and waits for the result. Returns nil if the node is not running, or ends
    /// meanwhile.
    func propose(_ command: Command, at id: NodeID? = nil) -> CommandResult? {
        guard let node = running[id ?? anyRunning]?.node else { return nil }
        return self.await { await node.propose(command) }
    }

    /// Performs a read at a node, and waits for the result. Returns nil if the read fails.
    func read<Read: PartitionRead>(_ read: Read, at id: NodeID? = nil) -> Read.Answer? {
        guard let node = running[id ?? anyRunning]?.node else { return nil }
        guard case .success(let result)? = self.await({ await node.read(read) }) else { return nil }
        return result
    }

    /// Runs `body` as a task of the simulation, and returns its result, or nil if it takes longer than `milliseconds`.
    package func await<T: Sendable>(
        milliseconds: UInt64 = 30_000, _ body: @escaping @Sendable () async -> T
    ) -> T? {
        let box = Box<T>()
        spawn(body) { box.value = $0 }
        run(milliseconds: milliseconds) { box.value != nil }
        return box.value
    }

    /// Starts `body` as a task of the simulation, and passes its result to `end`, which also runs within the
    /// simulation.
    package func spawn<T: Sendable>(
        _ body: @escaping @Sendable () async -> T, then end: @escaping @Sendable (T) -> Void
    ) {
        executor.perform {
            // The task runs on the simulation's executor, so no thread of Swift's runtime takes part.
            _ = Task(executorPreference: executor) { end(await body()) }
        }
    }

    /// Runs `body` on a node as a client's request would. `body` waits while the node's process is paused, and `end` is
    /// never called if the process ends first.
    package func ask<T: Sendable>(
        _ id: NodeID, _ body: @escaping @Sendable (Node) async -> T, then end: @escaping @Sendable (T) -> Void
    ) {
        guard let life = running[id] else { return }
        let node = life.node
        life.gate.pass { [self] in
            spawn {
                await body(node)
            } then: { [self] result in
                if running[id]?.node === node { end(result) }
            }
        }
    }

    package func onNode<T: Sendable>(_ id: NodeID, _ body: @Sendable (isolated Node) -> T) -> T? {
        guard let life = running[id] else { return nil }
        var result: T?
        executor.perform { result = life.node.assumeIsolated { body($0) } }
        return result
    }
}

private final class Box<T: Sendable>: @unchecked Sendable {
    // The class is `@unchecked Sendable` because only the simulation's one thread touches it.
    var value: T?
}
