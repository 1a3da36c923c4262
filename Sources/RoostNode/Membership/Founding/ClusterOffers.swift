import RoostCore

/// The clusters that a blank node has met, and which of them it may join.
///
/// A node with the data of a former cluster looks like the last survivor of the present one, as long as the node that
/// was restored or recovered is out of sight. So a blank node joins only when it has heard from every node of its file,
/// or when the cluster shows that it is in use: most of its nodes are there, or all its partitions have a leader.
struct ClusterOffers: Sendable {
    enum Choice: Sendable, Equatable {
        case join(FoundingRecord)
        /// With the reason, in one line.
        case wait(String)
    }

    private struct Offer: Sendable {
        /// `.zero` if the node is blank.
        var clusterID: UUID128
        var record: FoundingRecord?
        var ring: Ring?
        var led: Set<PartitionID> = []
    }

    /// Kept when a link ends, so that a restart of the restored node does not leave the field to the former cluster.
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

    /// The newest ring of that cluster.
    func ring(of clusterID: UUID128) -> Ring? {
        holders(of: clusterID).compactMap { offers[$0]?.ring }.max { $0.version < $1.version }
    }

    /// Nil while there is no cluster to decide on.
    /// - Parameters:
    ///   - listed: the other nodes of `cluster.json`.
    ///   - hasListened: every node that runs has had the time to call.
    func choice(of me: NodeID, listed: [NodeID], linked: Set<NodeID>, hasListened: Bool) -> Choice? {
        let all: [UUID128] = Set(offers.values.map(\.clusterID)).subtracting([.zero]).sorted()
        let newest: [UUID128] = all.filter { id in !all.contains { ClusterLineage.replaces($0, id) } }
        let largest: [UUID128] = newest.filter { hasMajority($0, me: me, listed: listed, linked: linked) }
        guard let id = newest.count == 1 ? newest.first : largest.count == 1 ? largest.first : nil else {
            guard !newest.isEmpty else { return nil }
            let sides: String = newest.map { "\(names(holders(of: $0))) of \($0)" }.joined(separator: "; ")
            return .wait(
                "nodes have the data of different clusters (\(sides)): stop those with the former data, move their "
                    + "data directories away, and start them again")
        }
        guard let record = holders(of: id).compactMap({ offers[$0]?.record }).first else { return nil }
        let ring: Ring? = ring(of: id)
        guard record.members.contains(where: { $0.node == me }) || ring?[me]?.state ?? .removed != .removed else {
            return .wait("the cluster \(id) has no node \(me): check --id and cluster.json, or start it with --join")
        }
        let missing: [NodeID] = listed.filter { !linked.contains($0) && ring?[$0]?.state != .removed }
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
