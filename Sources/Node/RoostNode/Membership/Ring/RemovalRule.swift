import RoostChat
import RoostCore

/// Decides whether the partitions can do without a node that an operator wants to remove.
struct RemovalRule {
    /// Why one partition cannot spare the node.
    private enum Need {
        /// The node is alive, and the other working voters are not a majority without it.
        case majority
        /// The node is down, and the other voters could never form a majority without it.
        case recovery
    }

    let node: NodeID
    /// What each node reports about its replicas. Nodes that did not reply, or cannot write to their disk, are missing.
    let reports: [NodeID: [ReplicaReport]]
    /// The members of the cluster that are not in `reports`. Nothing is known about their replicas.
    let silent: Set<NodeID>
    /// For each partition, the nodes that should hold it.
    let layout: [[NodeID]]
    let isAlive: Bool

    var refusal: RingRefusal? {
        let groups = Dictionary(grouping: reports.values.joined(), by: \.partition)
        let needs: [Need] = layout.enumerated().compactMap { number, wanted in
            need(of: groups[PartitionID(UInt16(number))] ?? [], wanted: wanted)
        }
        guard !needs.isEmpty else { return nil }
        let count = needs.count == 1 ? "1 partition needs" : "\(needs.count) partitions need"
        guard needs.contains(.majority) else {
            return RingRefusal(
                "\(count) \(node) to ever have a majority again: start it, or if its data is lost, "
                    + "use \"roost recover\" or restore a backup",
                retry: false)
        }
        let others = silent.subtracting([node]).sorted().map(\.name)
        let cure =
            others.isEmpty
            ? "use \"roost leave\", which waits until it can be spared"
            : "first bring back \(others.joined(separator: ", ")), which cannot be reached or cannot write"
        return RingRefusal("\(count) \(node) for a majority: \(cure)", retry: false)
    }

    private func need(of replicas: [ReplicaReport], wanted: [NodeID]) -> Need? {
        let voters: [RaftPeer] = replicas.max { ($0.term, $0.lastIndex) < ($1.term, $1.lastIndex) }?.voters ?? []
        let others = voters.filter { $0.node != node }
        if isAlive {
            // The partition's voters may change meanwhile, so count only the voters whose nodes should keep holding it.
            let members = Set(voters.map(\.node) + wanted)
            let working = others.count { voter in
                wanted.contains(voter.node) && replicas.contains { $0.peer == voter && $0.hasState }
            }
            return members.contains(node) && working * 2 <= members.count ? .majority : nil
        }
        // No replica has reported its voters, so assume that they are the nodes that should hold the partition.
        guard !voters.isEmpty else {
            let possible = wanted.count { $0 != node && silent.contains($0) }
            return wanted.contains(node) && possible * 2 <= wanted.count ? .recovery : nil
        }
        let possible = others.count { voter in
            silent.contains(voter.node) || replicas.contains { $0.peer == voter }
        }
        return others.count < voters.count && possible * 2 <= voters.count ? .recovery : nil
    }
}
