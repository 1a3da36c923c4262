package import RoostChat
package import RoostCore
package import RoostStorageAPI

/// What one surviving node holds: the input to `UnsafeRecovery`.
package struct SurvivorSurvey: Sendable, Equatable {
    package struct Replica: Sendable, Equatable {
        package var partition: PartitionID
        /// The highest term it has seen.
        package var term: UInt64
        package var lastIndex: UInt64
        /// Known to it as committed and applied; what follows may or may not have been accepted.
        package var appliedIndex: UInt64
        /// The last entry before the first damaged row without which it can't start; `lastIndex` where there is none.
        package var wholeIndex: UInt64
        /// The term at `wholeIndex`, or 0.
        package var wholeTerm: UInt64
        package var configuration: RaftConfiguration
        /// The last entry that its log has given up.
        package var base: UInt64
        /// Its tables are damaged or half filled, and its log cannot rebuild them.
        package var lacksState: Bool
        /// It holds another history than the one that the cluster has continued.
        package var isSetAside: Bool
        package init(
            partition: PartitionID, term: UInt64, lastIndex: UInt64, appliedIndex: UInt64,
            wholeIndex: UInt64, wholeTerm: UInt64, configuration: RaftConfiguration, base: UInt64 = 0,
            lacksState: Bool = false, isSetAside: Bool = false
        ) {
            self.partition = partition
            self.term = term
            self.lastIndex = lastIndex
            self.appliedIndex = appliedIndex
            self.wholeIndex = wholeIndex
            self.wholeTerm = wholeTerm
            self.configuration = configuration
            self.base = base
            self.lacksState = lacksState
            self.isSetAside = isSetAside
        }

        package var isWhole: Bool { wholeIndex == lastIndex }
    }

    package var node: NodeID
    package var store: StoreID
    package var record: FoundingRecord
    /// Random input to the new cluster id, so that no two recoveries get the same one.
    package var nonce: UInt64
    /// The newest that the node heard of.
    package var ring: Ring?
    /// Of the partitions that it has a log of, ascending.
    package var replicas: [Replica]

    /// The node's identity in the replica's group. It changes each time the node is given the partition again.
    package func peer(of replica: Replica) -> RaftPeer {
        let members = replica.configuration.voters + replica.configuration.learners
        return members.first { $0.node == node && store.replicaNumber(of: $0.store) != nil }
            ?? RaftPeer(node: node, store: store)
    }

    package init(
        node: NodeID, store: StoreID, record: FoundingRecord, nonce: UInt64, ring: Ring?, replicas: [Replica]
    ) {
        self.node = node
        self.store = store
        self.record = record
        self.nonce = nonce
        self.ring = ring
        self.replicas = replicas
    }

    /// Nil if the data directory holds no part of a founded cluster.
    package init?(
        node: NodeID, facts: NodeFacts?, nonce: UInt64,
        load: (PartitionID) throws(StoreError) -> RestoredPartition
    ) throws(StoreError) {
        guard let facts, let record = facts.founded else { return nil }
        var replicas: [Replica] = []
        for (number, founded) in record.configurations.enumerated() {
            let id = PartitionID(UInt16(number))
            let restored = try load(id)
            // An unfinished deletion resumes at the next start.
            let isBeingDeleted = facts.givenBack(in: id)?.isBeingDeleted == true
            guard restored.lastIndex > 0, !isBeingDeleted else { continue }
            let configuration = restored.allConfigurations.last ?? founded
            let lastTerm = restored.termRuns.last?.term ?? restored.base.term
            let wholeIndex = restored.missing.map { $0.index - 1 }.min() ?? restored.lastIndex
            let wholeTerm = restored.termRuns.last { $0.firstIndex <= wholeIndex }?.term ?? restored.base.term
            replicas.append(
                Replica(
                    partition: id, term: max(restored.hardState.term, lastTerm), lastIndex: restored.lastIndex,
                    appliedIndex: restored.state.appliedIndex, wholeIndex: wholeIndex,
                    wholeTerm: wholeTerm, configuration: configuration, base: restored.base.index,
                    lacksState: restored.lacksState, isSetAside: facts.setAside.contains(id)))
        }
        self.init(
            node: node, store: facts.store, record: record, nonce: nonce, ring: facts.ring, replicas: replicas)
    }

    package func replica(of partition: PartitionID) -> Replica? { replicas.first { $0.partition == partition } }
}
