internal import RoostCore
import RoostModel
import RoostNode

/// Checks that no command of an operator makes a partition unavailable. A partition that has a working majority when a
/// command is given must keep a working majority until the next fault.
struct QuorumWatch {
    /// How long after a fault a change of voters that began before the fault may still complete, in nanoseconds.
    private static let overlap: UInt64 = 2_000_000_000

    private let cluster: SimulationCluster
    private let logs: LogWatch
    /// The nodes, with their disks, that were able to write when `look` was last called.
    private var working: [RaftPeer] = []
    private var failedAt: UInt64 = 0
    private var available: [PartitionID] = []
    private(set) var breaches: [Breach] = []

    init(cluster: SimulationCluster, logs: LogWatch) {
        self.cluster = cluster
        self.logs = logs
    }

    /// Records which partitions have a working majority as a command is given.
    /// - Parameter isFirst: whether no earlier command is still being carried out.
    mutating func commandGiven(isFirst: Bool) {
        look()
        guard isFirst || cluster.executor.now > failedAt + Self.overlap else { return }
        available = (0..<cluster.configuration.partitions).map { PartitionID(UInt16($0)) }.filter(hasMajority)
    }

    mutating func look() {
        let former = working
        working = cluster.nodeIDs.compactMap { node in
            guard let disk = cluster.running[node]?.storage.behaviour, !disk.isFull, !disk.hangsOnWrites,
                !cluster.isPaused(node)
            else { return nil }
            return cluster.stores[node].map { RaftPeer(node: node, store: $0) }
        }
        if former.contains(where: { !working.contains($0) && !wasTakenOut($0.node) }) {
            available = []
            failedAt = cluster.executor.now
        }
        guard breaches.isEmpty else { return }
        breaches = available.filter { !hasMajority($0) }.map { partition in
            let names: [String] = voters(of: partition).map { (works($0) ? "" : "not ") + $0.node.name }
            let text = "at \(cluster.executor.stamp): a command has left partition \(partition) with \(names)"
            return Breach(.available, text)
        }
    }

    private func wasTakenOut(_ node: NodeID) -> Bool {
        cluster.leavers.contains(node) && !cluster.nodeIDs.contains(node)
    }

    private func works(_ voter: RaftPeer) -> Bool {
        working.contains { $0.node == voter.node && $0.store.replicaNumber(of: voter.store) != nil }
    }

    private func hasMajority(_ partition: PartitionID) -> Bool {
        let voters: [RaftPeer] = voters(of: partition)
        return voters.count(where: works) * 2 > voters.count
    }

    /// Returns the partition's voters according to the newest log on any disk.
    private func voters(of partition: PartitionID) -> [RaftPeer] {
        let replicas: [LogWatch.Replica] = cluster.nodeIDs.compactMap { logs.replicas[$0]?[partition] }
        let newest = replicas.max { ($0.log.last??.term ?? 0, $0.log.count) < ($1.log.last??.term ?? 0, $1.log.count) }
        if let voters = newest?.configurations.last?.voters { return voters }
        let founders = Placement.replicas(
            of: partition, among: cluster.configuration.nodes.map(\.id), count: cluster.configuration.replication)
        return founders.compactMap { node in logs.disks.first { $0.node == node } }
    }
}
