import NIOCore
package import RoostCore
package import RoostStorageAPI

/// The operator's last resort when a partition has permanently lost a majority of its stores. The survivors continue
/// under a new cluster id, which locks out the old nodes. Blank nodes join as learners.
///
/// In each partition, the survivor with the most up-to-date log becomes the only voter and the others become learners.
/// Entries that its log lacks are lost. A log counts only up to its first damaged row, and not at all if its replica
/// lacks state. Such a replica that is not chosen is deleted and refilled, because it may have applied lost entries.
/// Partitions with a surviving majority lose nothing. The same surveys always produce the same plan.
///
/// Where the survivors have two histories of a partition, the replicas of one of them are deleted and refilled.
package struct UnsafeRecovery: Sendable {
    package struct Choice: Sendable, Equatable {
        package var partition: PartitionID
        /// Nil if a majority survives, so that the partition needs no recovery.
        package var voter: RaftPeer?
        /// Survivors that have it, ascending.
        package var survivors: [NodeID]
        /// As the newest log has it.
        package var configuration: RaftConfiguration
        package var newest: SurvivorSurvey.Replica
        /// Survivors whose replica is damaged or lacks state, and will be refilled.
        package var damaged: [RaftPeer]
        /// Survivors whose replica holds the history that is given up, and will be refilled.
        package var overruled: [RaftPeer] = []

        var refilled: [RaftPeer] { damaged + overruled }

        /// Voters that may have confirmed what no survivor has.
        package var lost: [NodeID] { configuration.voters.map(\.node).filter { !survivors.contains($0) } }
        /// Entries that were perhaps never accepted.
        package var open: UInt64 { newest.wholeIndex - min(newest.wholeIndex, newest.appliedIndex) }
    }

    package enum Refusal: Error, Sendable, Equatable {
        /// None of the named nodes has data from a founded cluster.
        case blank
        case twice(NodeID)
        /// The two nodes have different cluster ids.
        case strangers(NodeID, NodeID)
        /// No survivor holds these partitions with their state. Lists the nodes that should hold them.
        case lacks([PartitionID], [NodeID])
    }

    /// Ascending.
    package let survivors: [NodeID]
    package let former: FoundingRecord
    /// One for each partition.
    package let choices: [Choice]
    package let clusterID: UUID128
    private let surveys: [SurvivorSurvey]

    /// - Parameter prefersSetAside: of two histories, continue the one that was set aside.
    package init(_ given: [SurvivorSurvey], prefersSetAside: Bool = false) throws(Refusal) {
        let surveys = given.sorted { $0.node < $1.node }
        guard let first = surveys.first else { throw .blank }
        for (one, next) in zip(surveys, surveys.dropFirst()) {
            if one.node == next.node { throw .twice(one.node) }
            if one.record.clusterID != next.record.clusterID { throw .strangers(one.node, next.node) }
        }
        var choices: [Choice] = []
        var lacking: [PartitionID] = []
        for number in 0..<first.record.partitions {
            if let choice = Self.choose(PartitionID(number), surveys, prefersSetAside: prefersSetAside) {
                choices.append(choice)
            } else {
                lacking.append(PartitionID(number))
            }
        }
        guard lacking.isEmpty else {
            let ring = surveys.compactMap(\.ring).max { $0.version < $1.version }
            let holders =
                ring?.layout(foundedBy: first.record) ?? first.record.configurations.map { $0.voters.map(\.node) }
            throw .lacks(lacking, Set(lacking.flatMap { holders.dropFirst(Int($0.value)).first ?? [] }).sorted())
        }
        self.surveys = surveys
        self.choices = choices
        survivors = surveys.map(\.node)
        former = first.record
        let seed = surveys.map { "\($0.node.name) \($0.store) \($0.nonce)" }.joined(separator: "\n")
        // Survivors that have chosen different histories must not form one cluster.
        let preference: String = prefersSetAside ? "\nset aside" : ""
        clusterID = ClusterLineage.recovering(
            former.clusterID, unique: .version5(namespace: first.record.clusterID, name: (seed + preference).utf8))
    }

    private static func choose(_ id: PartitionID, _ surveys: [SurvivorSurvey], prefersSetAside: Bool) -> Choice? {
        let all = surveys.compactMap { survey in
            survey.replica(of: id).map { (peer: survey.peer(of: $0), replica: $0) }
        }
        let hasPreferred: Bool = all.contains { $0.replica.isSetAside == prefersSetAside }
        let takesSetAside: Bool = hasPreferred ? prefersSetAside : !prefersSetAside
        let holders = all.filter { $0.replica.isSetAside == takesSetAside }
        let overruled: [RaftPeer] = all.filter { $0.replica.isSetAside != takesSetAside }.map(\.peer)
        // The log that would win an election contains everything the others know to be committed.
        let best = holders.filter { !$0.replica.lacksState }.max { one, other in
            let (a, b) = (one.replica, other.replica)
            return (a.wholeTerm, a.wholeIndex, a.appliedIndex) < (b.wholeTerm, b.wholeIndex, b.appliedIndex)
        }
        guard let best else { return nil }
        let voters = best.replica.configuration.voters
        // A damaged replica can vote only after a repair, and a repair supplies only entries known to be committed.
        // One that lacks state can be filled only from a log that reaches its base.
        let living = voters.count { voter in
            holders.contains {
                $0.peer == voter && (!$0.replica.lacksState || $0.replica.base <= best.replica.wholeIndex)
                    && ($0.replica.isWhole || best.replica.isWhole && $0.replica.lastIndex <= best.replica.appliedIndex)
            }
        }
        let goesOn = living > voters.count / 2 && overruled.isEmpty
        let damaged =
            goesOn
            ? [] : holders.filter { (!$0.replica.isWhole || $0.replica.lacksState) && $0.peer != best.peer }.map(\.peer)
        return Choice(
            partition: id, voter: goesOn ? nil : best.peer, survivors: holders.map(\.peer.node).sorted(),
            configuration: best.replica.configuration, newest: best.replica, damaged: damaged.sorted(),
            overruled: overruled.sorted())
    }

    /// The facts with the new cluster id. Save them in the same transaction as the writes.
    package func facts(_ former: NodeFacts) -> NodeFacts {
        var facts = former
        facts.promised = nil
        facts.setAside = []
        facts.founded = self.former
        facts.founded?.clusterID = clusterID
        // Partition 0 may have lost ring changes. Its leader will adopt this ring, which is newer than all others.
        if var ring = surveys.compactMap(\.ring).max(by: { $0.version < $1.version }) {
            ring.version += 1
            // A survivor that was leaving or removed is needed again.
            for (place, member) in ring.members.enumerated()
            where member.state != .active && survivors.contains(member.node) {
                (ring.members[place].state, ring.members[place].since) = (.active, ring.version)
            }
            facts.ring = ring
        }
        let own = surveys.first { $0.store == former.store }?.node
        for choice in choices {
            guard let peer = choice.refilled.first(where: { $0.node == own }) else { continue }
            let known = facts.lowestReplicaNumber(in: choice.partition)
            let number = max(known, (former.store.replicaNumber(of: peer.store) ?? 0) + 1)
            facts.set(GivenBack(partition: choice.partition, number: number, isBeingDeleted: true))
        }
        return facts
    }

    /// The survivor's writes: in each partition where it becomes the only voter, a configuration entry in a new term.
    package func writes(of node: NodeID) -> [PartitionWrite] {
        choices.compactMap { choice in
            guard let voter = choice.voter, voter.node == node else { return nil }
            let replicas = surveys.compactMap { survey in
                survey.replica(of: choice.partition).map { (peer: survey.peer(of: $0), replica: $0) }
            }
            let term = (replicas.map(\.replica.term).max() ?? 0) + 1
            let former = choice.configuration
            let learners = replicas.map(\.peer).filter {
                $0 != voter && !former.tombstones.contains($0) && !choice.refilled.contains($0)
            }
            let members = former.voters + former.learners + givenBack(choice)
            let gone = Set(members).filter { $0 != voter && !learners.contains($0) && !former.tombstones.contains($0) }
            let tombstones = (former.tombstones + gone.sorted()).filter { $0 != voter }
            let payload = RaftConfiguration(voters: [voter], learners: learners, tombstones: tombstones).encoded
            return write(payload, in: term, after: choice.newest)
        }
    }

    private func write(_ configuration: ByteBuffer, in term: UInt64, after newest: SurvivorSurvey.Replica)
        -> PartitionWrite
    {
        var entry = RaftEntry(index: newest.wholeIndex + 1, term: term, kind: .configuration, payload: configuration)
        var write = PartitionWrite(partition: newest.partition, hardState: RaftHardState(term: term, vote: nil))
        let areTablesAhead = newest.appliedIndex > newest.wholeIndex
        if areTablesAhead, newest.base > 0 {
            // The log cannot rebuild them, so it begins anew after them.
            entry.index = newest.appliedIndex + 1
            (write.appliedIndex, write.base) = (
                entry.index, RaftBase(index: entry.index, term: term, configuration: entry)
            )
        } else {
            (write.clearsState, write.entries) = (areTablesAhead, [entry])
        }
        write.truncateFrom = newest.isWhole ? nil : entry.index
        return write
    }

    /// Every identity that a damaged replica may have used, even unknown to this log. None of them may return.
    private func givenBack(_ choice: Choice) -> [RaftPeer] {
        choice.refilled.flatMap { peer -> [RaftPeer] in
            guard let store = surveys.first(where: { $0.node == peer.node })?.store else { return [peer] }
            return (0...(store.replicaNumber(of: peer.store) ?? 0)).map {
                RaftPeer(node: peer.node, store: store.replica($0))
            }
        }
    }
}
