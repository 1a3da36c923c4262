import GRDB
package import RoostChat
package import RoostCore

extension SQLiteStore {
    package func loadFacts() throws(StoreError) -> NodeFacts? {
        try read { db in
            guard let row = try db.rows(CheckedTable.facts.lookup, 1).next() else { return nil }
            guard row.isWhole(.facts) else { throw StoreError.corrupt("the node's identity is damaged") }
            mark?.begin(StoreID(try row.bits(1)))
            var facts: NodeFacts = NodeFacts(
                store: StoreID(try row.bits(1)), epoch: try row.bits(2),
                promised: try row.decodedIfPresent(3), founded: try row.decodedIfPresent(4),
                ring: try row.decodedIfPresent(5), givenBack: try GivenBack.list(column: 6, of: row),
                joinsOnly: try row.integer(7) != 0)
            facts.setAside = try db.setAside()
            return facts
        }
    }

    /// Empty for a partition that was never written. Repairable damage is reported in the result, not thrown.
    package func loadPartition(_ partition: PartitionID) throws(StoreError) -> RestoredPartition {
        try readSnapshot { db in
            let hardState = try Self.hardState(of: partition, db)
            var state = StateSnapshot()
            var stateDamage: String?
            var installation: Installation?
            do {
                if let reason = distrusted.reason(partition) {
                    stateDamage = reason
                } else {
                    installation = try SnapshotInstaller(db, partition)?.installation
                    if installation == nil { state = try StateReader(db, partition).snapshot() }
                }
            } catch StoreError.damagedState(_, let text) {
                stateDamage = text
            }
            let base = try db.base(of: partition).remembering(db.terms(of: partition))
            var log = LogSurvey(db, partition, base: base.index)
            try log.survey(appliedIndex: state.appliedIndex)
            return RestoredPartition(
                hardState: hardState, base: base, lastIndex: log.lastIndex, termRuns: log.termRuns,
                configurations: log.configurations, state: state, stateDamage: stateDamage,
                missing: log.missing.sorted { $0.index < $1.index }, holes: log.holes.sorted { $0.index < $1.index },
                installation: installation)
        }
    }

    package func appliedIndex(_ partition: PartitionID) throws(StoreError) -> UInt64 {
        try read { try StateReader($0, partition).applied().index }
    }

    static func hardState(of partition: PartitionID, _ db: Database) throws -> RaftHardState {
        guard let row = try db.rows(CheckedTable.hardState.lookup, partition).next() else { return RaftHardState() }
        guard row.isWhole(.hardState) else {
            throw StoreError.corrupt("partition \(partition): its term and vote are damaged")
        }
        guard let node = try row.optionalText(2) else { return RaftHardState(term: try row.bits(1)) }
        let vote = RaftPeer(node: NodeID(node), store: StoreID(try row.bits(3)))
        return RaftHardState(term: try row.bits(1), vote: vote)
    }
}

extension GivenBack {
    fileprivate static func list(column: Int, of row: Row) throws(StoreError) -> [GivenBack] {
        var buffer = try row.buffer(column)
        guard let list = decode(&buffer) else { throw .internalError("the partitions given back can't be decoded") }
        return list
    }
}
