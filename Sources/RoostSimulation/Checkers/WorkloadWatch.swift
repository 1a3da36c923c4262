import NIOCore
import RoostCore
import RoostModel
import RoostNode
import RoostProtocol

/// A checker of a feature of a message. It acts through the workload's own devices, in their conversations, so that all
/// other checkers judge its messages too.
protocol WorkloadWatch: FeatureWatch, Sendable {
    var cluster: SimulationCluster { get }
    var generator: SeededGenerator { get set }
}

extension WorkloadWatch {
    /// Such a checker changes the whole run, so it stays out of the first eight seeds, with which tests plant faults.
    static func isPart(of seed: UInt64) -> Bool { seed % 11 >= 9 }
    static func switchOn(in configuration: inout ClusterConfig) {}

    func random(_ range: ClosedRange<Int>) -> Int { .random(in: range, using: &generator) }
    func pick<Item>(_ list: some Collection<Item>) -> Item? { list.randomElement(using: &generator) }
    func text() -> ByteBuffer { ByteBuffer(string: "\"w\(generator.next())\"") }

    /// Calls any node once the sends of the current action are likely to be over. `end` also gets when the call began.
    func ask<Answer: Sendable>(
        _ body: @escaping @Sendable (Node) async -> Answer?,
        then end: @escaping @Sendable (Self, Answer, _ beganAt: UInt64) -> Void
    ) {
        cluster.executor.schedule(after: UInt64(random(0...200)) * 1_000_000) { [weak self] in
            guard let self, let node = pick(cluster.nodeIDs.filter { self.cluster.running[$0] != nil }) else { return }
            let beganAt: UInt64 = cluster.executor.now
            cluster.ask(node, body) { [weak self] answer in
                if let self, let answer { end(self, answer, beganAt) }
            }
        }
    }

    /// Calls any node, and waits for its answer.
    func await<Answer: Sendable>(_ body: @escaping @Sendable (Node) async -> Answer?) -> Answer? {
        guard let node = pick(cluster.nodeIDs.compactMap { cluster.running[$0]?.node }) else { return nil }
        return cluster.await { await body(node) } ?? nil
    }
}

/// Several reads whose answers are compared with each other.
protocol SteadyReads: Sendable {
    associatedtype View: Sendable, Equatable
    /// Nil if a read fails. The view must differ from an earlier one if anything has changed in between.
    func readOnce(at node: Node) async -> View?
}

extension SteadyReads {
    /// Reads until two views in a row are equal, which makes them the view of one moment. Nil if it gives up.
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
