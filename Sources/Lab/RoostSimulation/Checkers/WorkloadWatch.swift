import NIOCore
import RoostCore
import RoostModel
import RoostNode
import RoostProtocol

/// A checker for a feature of messages, such as threads or polls. It acts through the devices and conversations of the
/// workload (the run's ordinary simulated users), so that all other checkers verify its messages too.
protocol WorkloadWatch: FeatureWatch, Sendable {
    var cluster: SimulationCluster { get }
    var generator: SeededGenerator { get set }
}

extension WorkloadWatch {
    /// Includes the checker in two of every eleven seeds. Such a checker changes the whole run, so it stays out of the
    /// first eight seeds, which tests use when they break the server's rules on purpose.
    static func isPart(of seed: UInt64) -> Bool { seed % 11 >= 9 }
    static func switchOn(in configuration: inout ClusterConfig) {}

    func random(_ range: ClosedRange<Int>) -> Int { .random(in: range, using: &generator) }
    func pick<Item>(_ list: some Collection<Item>) -> Item? { list.randomElement(using: &generator) }
    func text() -> ByteBuffer { ByteBuffer(string: "\"w\(generator.next())\"") }

    /// Runs `body` on a random running node, after a delay of up to 200 ms in which the sends of the current action are
    /// likely to finish. Unless the result is nil, `end` gets the result and the time at which `body` was started.
    func ask<Value: Sendable>(
        _ body: @escaping @Sendable (Node) async -> Value?,
        then end: @escaping @Sendable (Self, Value, _ beganAt: UInt64) -> Void
    ) {
        cluster.executor.schedule(after: UInt64(random(0...200)) * 1_000_000) { [weak self] in
            guard let self, let node = pick(cluster.nodeIDs.filter { self.cluster.running[$0] != nil }) else { return }
            let beganAt = cluster.executor.now
            cluster.ask(node, body) { [weak self] result in
                if let self, let result { end(self, result, beganAt) }
            }
        }
    }

    /// Runs `body` on a random running node, and lets virtual time pass until there is a result.
    func await<Value: Sendable>(_ body: @escaping @Sendable (Node) async -> Value?) -> Value? {
        guard let node = pick(cluster.nodeIDs.compactMap { cluster.running[$0]?.node }) else { return nil }
        return cluster.await { await body(node) } ?? nil
    }
}

/// Several reads whose results are compared with each other, and so must reflect the same moment.
protocol SteadyReads: Sendable {
    associatedtype View: Sendable, Equatable
    /// Performs each read once, and returns the combined results, or nil if a read fails. The view must differ from an
    /// earlier view if anything has changed in between.
    func readOnce(at node: Node) async -> View?
}

extension SteadyReads {
    /// Repeats the reads until two views in a row are equal, which shows that they reflect one moment. Returns nil if a
    /// read fails, or if the views still differ after four rounds.
    func read(at node: Node) async -> View? {
        var former: View?
        for _ in 0..<4 {
            guard let view = await readOnce(at: node) else { return nil }
            if view == former { return view }
            former = view
        }
        return nil
    }
}
