import RoostCore

/// Detects that a node was started on an old copy of its data directory, by comparing its replicas with the Raft
/// configurations that other nodes have committed.
///
/// A replica that lacks a committed configuration is *outdated*, and must not lead. Usually it is merely behind. But
/// nothing can be committed without a partition's sole voter, so an outdated sole voter has forgotten what it wrote,
/// which proves that its directory is an old copy. If several voters have committed conflicting entries, the partition
/// has two histories, which `Quarantine` deals with.
struct OldCopyJudge: Sendable {
    struct Replica: Sendable {
        var partition: PartitionID
        var me: RaftPeer
        /// The last configuration in the replica's log.
        var configuration: RaftConfiguration
        var configurationIndex: UInt64
        /// The nodes that should hold the partition.
        var holders: [NodeID]

        var isSoleVoter: Bool { configuration.voters == [me] }
        /// Whether the other voters are no majority without this replica.
        var isIndispensable: Bool { configuration.voters.count <= 2 && configuration.voters.contains(me) }
    }

    struct Verdict: Sendable, Equatable {
        /// The replicas that must not lead.
        var abstaining: Set<PartitionID> = []
        /// The evidence that the directory is an old copy. It is nil if there is none, or once no replica is affected
        /// any more.
        var evidence: String?
        /// Whether the node must move its database aside and start empty: it is an old copy, and every partition can do
        /// without it.
        var setsAside: Bool = false
    }

    /// The configurations that each linked node has last reported.
    private var reports: [NodeID: [PartitionID: CommittedConfiguration]] = [:]
    /// The configurations that have proved replicas to be old copies. They still count when the link to the node that
    /// reported them is gone.
    private var proofs: [PartitionID: CommittedConfiguration] = [:]
    private var evidence: String?

    func hasHeard(_ node: NodeID) -> Bool { reports[node] != nil }

    mutating func heard(_ list: [CommittedConfiguration], from node: NodeID) {
        reports[node] = Dictionary(list.map { ($0.partition, $0) }) { first, _ in first }
    }

    mutating func forget(_ node: NodeID) { reports[node] = nil }

    /// Decides which replicas must not lead, and whether the directory is an old copy.
    /// - Parameter isComplete: whether all local replicas have been loaded.
    mutating func judge(_ replicas: [Replica], isComplete: Bool) -> Verdict {
        var verdict = Verdict()
        var isNeeded = false
        let witnesses = reports.keys.sorted()
        for replica in replicas {
            let newest: CommittedConfiguration? = newest(after: replica, among: witnesses)
            if newest != nil { verdict.abstaining.insert(replica.partition) }
            let isSpare: Bool =
                newest.map { 2 * $0.voters.count { $0.node != replica.me.node } > $0.voters.count } ?? false
            if replica.isIndispensable, !isSpare { isNeeded = true }
        }
        guard evidence != nil else { return verdict }
        // The other partitions of an old copy have probably changed since too, which only the nodes that should hold
        // them can tell. So a sole voter does not lead until all those nodes have reported.
        let unconfirmed = replicas.filter { replica in
            replica.isSoleVoter && replica.holders.contains { $0 != replica.me.node && !hasHeard($0) }
        }
        verdict.abstaining.formUnion(unconfirmed.map(\.partition))
        verdict.setsAside = isComplete && !isNeeded
        if isComplete, isNeeded, verdict.abstaining.isEmpty {
            evidence = nil
            proofs = [:]
        }
        verdict.evidence = evidence
        return verdict
    }

    /// Returns the newest committed configuration that the replica lacks. If that proves the replica to be an old copy,
    /// it also records the proof.
    private mutating func newest(after replica: Replica, among witnesses: [NodeID]) -> CommittedConfiguration? {
        func isLacking(_ other: CommittedConfiguration) -> Bool {
            // An old copy may have changed its configuration by itself, so a lower index does not show that `other` is
            // older. But giving a sole voter two more voters, or removing it, takes more than the single change that
            // `other` may include uncommitted.
            let hasMovedOn =
                replica.isSoleVoter && (other.voters.count > 2 || other.tombstones.contains(replica.me))
            return (other.index > replica.configurationIndex || hasMovedOn) && other.follows(replica.configuration)
        }
        var newest: CommittedConfiguration? = proofs[replica.partition].flatMap { isLacking($0) ? $0 : nil }
        for node in witnesses {
            guard let other = reports[node]?[replica.partition], isLacking(other) else { continue }
            if other.index > newest?.index ?? 0 { newest = other }
            guard replica.isSoleVoter else { continue }
            proofs[replica.partition] = newest
            evidence = evidence ?? "\(node) has a newer configuration of partition \(replica.partition)"
        }
        return newest
    }
}
