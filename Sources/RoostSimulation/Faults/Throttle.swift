package import RoostCore
import RoostNode

/// Lets a node run only for moments, with a pause between them.
///
/// Unchecked: touched by the simulation's one thread only.
package final class Throttle: @unchecked Sendable {
    private let node: NodeID
    private let cluster: SimulationCluster
    /// The longest pause, in nanoseconds. The shortest is half as long.
    private let pause: UInt64
    /// Called whenever one of the node's moments begins.
    var onResume: () -> Void = {}
    private var hasEnded: Bool = false

    package init(_ node: NodeID, in cluster: SimulationCluster, pauseMilliseconds: UInt64) {
        self.node = node
        self.cluster = cluster
        pause = pauseMilliseconds * 1_000_000
        stop()
    }

    package func end() {
        hasEnded = true
        cluster.resume(node)
    }

    private func stop() {
        guard !hasEnded else { return }
        cluster.pause(node)
        cluster.executor.schedule(after: cluster.executor.random(pause / 2...pause)) { [weak self] in self?.run() }
    }

    private func run() {
        guard !hasEnded else { return }
        cluster.resume(node)
        onResume()
        cluster.executor.schedule(after: cluster.executor.random(2_000_000...50_000_000)) { [weak self] in self?.stop()
        }
    }
}
