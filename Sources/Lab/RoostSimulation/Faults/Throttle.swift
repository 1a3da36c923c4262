package import RoostCore
import RoostNode

/// Simulates a very slow node, by pausing it repeatedly and letting it run for only 2 to 50 ms between the pauses.
///
/// The class is `@unchecked Sendable` because only the simulation's one thread touches it.
package final class Throttle: @unchecked Sendable {
    private let node: NodeID
    private let cluster: SimulationCluster
    /// The longest pause, in nanoseconds. The shortest is half as long.
    private let pause: UInt64
    /// Called each time the node resumes after a pause.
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
