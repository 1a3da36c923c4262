package import RoostChat
package import RoostCore

/// Writes and applies entries for a restore, as a replica would: the whole log of a backup in format 1, or the few that
/// follow a snapshot.
package struct LogReplay {
    let database: SQLiteStore
    private let tables: StoredState
    private let partitions: Int
    private let cacheBytes: Int
    private var term: UInt64
    package private(set) var state: PartitionState

    /// Goes on from what the database has.
    /// - Parameter cacheBytes: the memory for accounts and conversations.
    package init(_ partition: PartitionID, of partitions: Int, into database: SQLiteStore, cacheBytes: Int)
        throws(StoreError)
    {
        let stored = try database.loadPartition(partition)
        if let reason = stored.stateDamage { throw .damagedState(partition, reason) }
        self.database = database
        self.partitions = partitions
        self.cacheBytes = cacheBytes
        term = stored.hardState.term
        tables = StoredState(database, partition: partition)
        state = PartitionState(
            partition: partition, limits: StateLimits(partitions: partitions), restoring: stored.state, source: tables)
    }

    package var cachedBytes: Int { state.cachedBytes }

    /// The entries get the next indexes, because a backup's last ones were picked out of the log.
    package mutating func append(_ entries: [RaftEntry]) throws(StoreError) {
        let entries = zip((state.appliedIndex + 1)..., entries).map {
            RaftEntry(index: $0, term: $1.term, kind: $1.kind, payload: $1.payload)
        }
        term = entries.last?.term ?? term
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
                partition: state.partition, hardState: RaftHardState(term: term), entries: entries,
                changes: output.changes, appliedIndex: state.appliedIndex, lastStamp: state.lastStamp)
        ])
        state.stateDurable(through: state.appliedIndex)
        // This ends, because everything is written.
        while state.cachedBytes > cacheBytes { state.evict() }
    }

    package mutating func apply(_ commands: [Command]) throws(StoreError) {
        guard !commands.isEmpty else { return }
        try append(
            zip((state.lastStamp + 1)..., commands).map {
                RaftEntry(index: 0, term: term, kind: .command, payload: StampedCommand(stamp: $0, command: $1).encoded)
            })
    }

    /// Deletes rows without an entry. Only after a snapshot, when no other replica will get its state from the log.
    package mutating func delete(_ rows: [some ResidentRow]) throws(StoreError) {
        guard !rows.isEmpty else { return }
        try database.commit([
            PartitionWrite(
                partition: state.partition, changes: rows.map { .delete($0) }, appliedIndex: state.appliedIndex,
                lastStamp: state.lastStamp)
        ])
        self = try LogReplay(state.partition, of: partitions, into: database, cacheBytes: cacheBytes)
    }

    package mutating func end(voter: RaftPeer) throws(StoreError) {
        let payload = RaftConfiguration(voters: [voter]).encoded
        try append([RaftEntry(index: 0, term: term + 1, kind: .configuration, payload: payload)])
    }
}
