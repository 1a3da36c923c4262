import RoostCore

/// Compares the local replicas with the configurations that other nodes have committed.
///
/// A replica that lacks a committed configuration is *outdated*, and must not lead. Usually it is merely behind. But
/// nothing is committed without a sole voter, so an outdated one has forgotten what it wrote: its directory is an old
/// copy. Where several voters have committed something else, there are two histories, which `Quarantine` deals with.
struct OldCopyJudge: Sendable {
    struct Replica: Sendable {
        var partition: PartitionID
        var me: RaftPeer
        /// The last one in its log.
        var configuration: RaftConfiguration
        var configurationIndex: UInt64
        /// The nodes that should hold the partition.
        var holders: [NodeID]

        var isSoleVoter: Bool { configuration.voters == [me] }
        /// Without it the other voters are no majority.
        var isIndispensable: Bool { configuration.voters.count <= 2 && configuration.voters.contains(me) }
    }

    struct Verdict: Sendable, Equatable {
        /// The replicas that must not lead.
        var abstaining: Set<PartitionID> = []
        /// Why the directory is an old copy. Nil if it is not known to be, or once no replica suffers from it.
        var evidence: String?
        /// It is an old copy, and every partition can do without it.
        var setsAside: Bool = false
    }

    /// By linked node, the last that it has reported.
    private var reports: [NodeID: [PartitionID: CommittedConfiguration]] = [:]
    /// The configurations that have proved replicas to be old copies. They still count when their link is gone.
    private var proofs: [PartitionID: CommittedConfiguration] = [:]
    private var evidence: String?

    func hasHeard(_ node: NodeID) -> Bool { reports[node] != nil }

    mutating func heard(_ list: [CommittedConfiguration], from node: NodeID) {
        reports[node] = Dictionary(list.map { ($0.partition, $0) }) { first, _ in first }
    }

    mutating func forget(_ node: NodeID) { reports[node] = nil }

    /// - Parameter isComplete: no local replica is still being loaded.
    mutating func judge(_ replicas: [Replica], isComplete: Bool) -> Verdict {
        var verdict = Verdict()
        var isNeeded = false
        let witnesses: [NodeID] = reports.keys.sorted()
        for replica in replicas {
            let newest: CommittedConfiguration? = newest(after: replica, among: witnesses)
            if newest != nil { verdict.abstaining.insert(replica.partition) }
            let isSpare: Bool =
                newest.map { 2 * $0.voters.count { $0.node != replica.me.node } > $0.voters.count } ?? false
            if replica.isIndispensable, !isSpare { isNeeded = true }
        }
        guard evidence != nil else { return verdict }
        // An old copy's other partitions have probably moved on too, which only their holders can tell.
        let unconfirmed: [Replica] = replicas.filter { replica in
            replica.isSoleVoter && replica.holders.contains { $0 != replica.me.node && !hasHeard($0) }
        }
        verdict.abstaining.formUnion(unconfirmed.map(\.partition))
        verdict.setsAside = isComplete && !isNeeded
        if isComplete, isNeeded, verdict.abstaining.isEmpty { (evidence, proofs) = (nil, [:]) }
        verdict.evidence = evidence
        return verdict
    }

    /// The newest committed configuration that the replica lacks. Notes those that prove it an old copy.
    private mutating func newest(after replica: Replica, among witnesses: [NodeID]) -> CommittedConfiguration? {
        func isLacking(_ other: CommittedConfiguration) -> Bool {
            // An old copy may have made changes of its own, at higher indices. But it takes more than the one change
            // that may be uncommitted to give a sole voter two companions, or to remove it.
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
