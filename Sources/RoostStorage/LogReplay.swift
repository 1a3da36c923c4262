package import RoostChat
package import RoostCore

/// Writes and applies a backup's log as a replica would. That strips the text of messages which were deleted after an
/// earlier backup had copied them.
package struct LogReplay {
    private let database: SQLiteStore
    private let tables: StoredState
    private let cacheBytes: Int
    package private(set) var state: PartitionState

    /// - Parameter cacheBytes: the memory for accounts and conversations.
    package init(_ partition: PartitionID, of partitions: Int, into database: SQLiteStore, cacheBytes: Int) {
        self.database = database
        self.cacheBytes = cacheBytes
        tables = StoredState(database, partition: partition)
        state = PartitionState(partition: partition, limits: StateLimits(partitions: partitions), source: tables)
    }

    package var cachedBytes: Int { state.cachedBytes }

    /// The entries get the next indexes, because a backup's last ones were picked out of the log.
    package mutating func append(_ entries: [RaftEntry]) throws(StoreError) {
        let entries = zip((state.appliedIndex + 1)..., entries).map {
            RaftEntry(index: $0, term: $1.term, kind: $1.kind, payload: $1.payload)
        }
        var output = ApplyOutput()
        for entry in entries {
            if let stamped = entry.stamped {
                state.apply(index: entry.index, term: entry.term, stamped, known: database, into: &output)
            } else {
                state.pass(index: entry.index, term: entry.term)
            }
        }
        if let failure = tables.failure { throw failure }
        if let reason = database.distrust(of: state.partition) { throw .damagedState(state.partition, reason) }
        try database.commit([
            PartitionWrite(
                partition: state.partition, hardState: RaftHardState(term: state.appliedTerm), entries: entries,
                changes: output.changes, appliedIndex: state.appliedIndex, lastStamp: state.lastStamp)
        ])
        state.stateDurable(through: state.appliedIndex)
        // This ends, because everything is written.
        while state.cachedBytes > cacheBytes { state.evict() }
    }

    package mutating func end(voter: RaftPeer) throws(StoreError) {
        let payload = RaftConfiguration(voters: [voter]).encoded
        try append([RaftEntry(index: 0, term: state.appliedTerm + 1, kind: .configuration, payload: payload)])
    }
}
