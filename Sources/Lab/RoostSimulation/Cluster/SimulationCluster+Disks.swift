package import RoostCore
import RoostNode
import RoostStorage

/// Which disks a cluster could lose: as the replicas themselves have committed it.
extension SimulationCluster {
    /// One partition's disks.
    package struct Disks: Sendable {
        /// Nodes that should hold a replica.
        package var wanted: [NodeID] = []
        /// Wanted nodes whose disk has no vote, because it is blank or being filled.
        package var lost: [NodeID] = []
        /// By the newest committed configuration.
        package var voters: [NodeID] = []
        /// Known to be committed, through this.
        package var committed: UInt64 = 0
    }

    /// For each partition with a running replica that knows a committed configuration. An old configuration is good
    /// enough, because a disk keeps its vote until it is replaced.
    package func disks() -> [PartitionID: Disks] {
        var newest: [PartitionID: Node.ReplicaView] = [:]
        var committed: [PartitionID: UInt64] = [:]
        for id in nodeIDs {
            let views: [PartitionID: Node.ReplicaView] = onNode(id) { $0.replicaViews() } ?? [:]
            for (partition, view) in views {
                committed[partition] = max(committed[partition] ?? 0, view.commitIndex)
                guard view.voters != nil else { continue }
                if let known = newest[partition], known.configurationIndex >= view.configurationIndex { continue }
                newest[partition] = view
            }
        }
        var found: [PartitionID: Disks] = [:]
        for (partition, view) in newest {
            let lost = view.wanted.filter { node in
                guard let store = stores[node] else { return true }
                return !(view.voters ?? []).contains {
                    $0.node == node && store.replicaNumber(of: $0.store) != nil
                }
            }
            found[partition] = Disks(
                wanted: view.wanted, lost: lost, voters: (view.voters ?? []).map(\.node),
                committed: committed[partition] ?? 0)
        }
        return found
    }

    /// For a settled cluster: the partitions that are on more or fewer disks than the operator has asked for.
    package func wrongCopies() -> [Breach] {
        let wanted = min(wantedReplication, nodeIDs.count)
        return (0..<configuration.partitions).compactMap { number in
            let holders = nodeIDs.filter {
                (try? disk(of: $0)?.loadPartition(PartitionID(UInt16(number))).lastIndex) ?? 0 > 0
            }
            guard holders.count != wanted else { return nil }
            return Breach(.durable, "partition \(number) is on \(holders), with replication \(wantedReplication)")
        }
    }
}
