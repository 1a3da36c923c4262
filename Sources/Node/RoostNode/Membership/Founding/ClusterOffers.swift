import RoostCore

/// Tracks the clusters that a blank node (one without data) has met, and decides which of them it may join.
///
/// A restore or recovery makes a new cluster that replaces the former one. While the restored node is unreachable, a
/// node that still has the former cluster's data looks like the last survivor of the current cluster. So a blank node
/// joins only when it has heard from every node in its `cluster.json`, or when the cluster is evidently in use: most of
/// its nodes are linked, or all its partitions have a leader.
struct ClusterOffers: Sendable {
    enum Choice: Sendable, Equatable {
        case join(FoundingRecord)
        /// The node must keep waiting. The value gives the reason, in one line.
        case wait(String)
    }

    private struct Offer: Sendable {
        /// The id of the peer's cluster, or `.zero` if the peer is blank.
        var clusterID: UUID128
        var record: FoundingRecord?
        var ring: Ring?
        var led: Set<PartitionID> = []
    }

    /// What each peer has said about its cluster. An offer is kept when its link ends, so that the former cluster is
    /// not the only choice while the restored node restarts.
    private var offers: [NodeID: Offer] = [:]

    var hasMetCluster: Bool { offers.values.contains { $0.clusterID != .zero } }

    mutating func met(_ peer: LinkPeer) { offers[peer.node] = Offer(clusterID: peer.clusterID) }
    mutating func offered(_ ring: Ring, by node: NodeID) {
        if ring.version > offers[node]?.ring?.version ?? 0 { offers[node]?.ring = ring }
    }
    mutating func offered(_ record: FoundingRecord, by node: NodeID) {
        offers[node, default: Offer(clusterID: record.clusterID)].record = record
        offers[node]?.clusterID = record.clusterID
    }
    mutating func leads(_ partitions: [PartitionID], _ node: NodeID) { offers[node]?.led = Set(partitions) }

    /// Returns the newest ring (member list) that any node of that cluster has sent.
    func ring(of clusterID: UUID128) -> Ring? {
        holders(of: clusterID).compactMap { offers[$0]?.ring }.max { $0.version < $1.version }
    }

    /// Decides whether to join a cluster or to wait. Returns nil while there is no cluster to decide on.
    /// - Parameters:
    ///   - listed: the other nodes of `cluster.json`.
    ///   - hasListened: whether every running node has had enough time to connect to this one.
    func choice(of me: NodeID, listed: [NodeID], linked: Set<NodeID>, hasListened: Bool) -> Choice? {
        let all = Set(offers.values.map(\.clusterID)).subtracting([.zero]).sorted()
        let newest = all.filter { id in !all.contains { ClusterLineage.replaces($0, id) } }
        let largest = newest.filter { hasMajority($0, me: me, listed: listed, linked: linked) }
        guard let id = newest.count == 1 ? newest.first : largest.count == 1 ? largest.first : nil else {
            guard !newest.isEmpty else { return nil }
            let sides = newest.map { "\(names(holders(of: $0))) of \($0)" }.joined(separator: "; ")
            return .wait(
                "nodes have the data of different clusters (\(sides)): stop those with the former data, move their "
                    + "data directories away, and start them again")
        }
        guard let record = holders(of: id).compactMap({ offers[$0]?.record }).first else { return nil }
        let ring: Ring? = ring(of: id)
        guard record.members.contains(where: { $0.node == me }) || ring?[me]?.state ?? .removed != .removed else {
            return .wait("the cluster \(id) has no node \(me): check --id and cluster.json, or start it with --join")
        }
        let missing = listed.filter { !linked.contains($0) && ring?[$0]?.state != .removed }
        let led: Set<PartitionID> = holders(of: id).reduce([]) { $0.union(offers[$1]?.led ?? []) }
        let isInUse = largest.contains(id) || led.count >= Int(record.partitions)
        if missing.isEmpty || isInUse && hasListened { return .join(record) }
        return .wait(
            "the data on \(names(holders(of: id))) may be that of a former cluster, and \(names(missing)) may have "
                + "been restored or recovered since: start \(names(missing)). If a node is gone for good, take it out "
                + "of the cluster.json of \(me)")
    }

    /// Whether most of the nodes other than this one are linked and belong to that cluster.
    private func hasMajority(_ id: UUID128, me: NodeID, listed: [NodeID], linked: Set<NodeID>) -> Bool {
        let ring: Ring? = ring(of: id)
        let others: Set<NodeID> = Set(listed + (ring?.present.map(\.node) ?? []))
            .subtracting([me] + (ring?.removed ?? []))
        return 2 * holders(of: id).count { linked.contains($0) && others.contains($0) } > others.count
    }

    private func holders(of id: UUID128) -> [NodeID] { offers.filter { $0.value.clusterID == id }.keys.sorted() }
    private func names(_ nodes: [NodeID]) -> String { nodes.map(\.name).joined(separator: ", ") }
}
