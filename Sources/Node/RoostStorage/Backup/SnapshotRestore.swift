package import RoostChat
package import RoostCore

/// Installs a backup's snapshot of one partition in a new database, as the only voter of the partition's Raft group.
package struct SnapshotRestore {
    private let database: SQLiteStore
    private let header: SnapshotHeader
    private var pieces: UInt32 = 0
    private var lastEntry: UInt64 = 0

    /// Begins the installation. Returns nil if the header's index, term or timestamp is outside the range of a valid
    /// log.
    package init?(_ header: SnapshotHeader, into database: SQLiteStore, voter: RaftPeer) throws(StoreError) {
        let index = header.base.index
        let term = header.base.term
        guard (1..<LogPosition.maxIndex / 2).contains(index), term < 1 << 62, (0..<1 << 62).contains(header.lastStamp)
        else { return nil }
        var header = header
        header.base.configuration = RaftEntry(
            index: index, term: term, kind: .configuration, payload: RaftConfiguration(voters: [voter]).encoded)
        self.database = database
        self.header = header
        try database.commit([
            PartitionWrite(partition: header.partition, hardState: RaftHardState(term: term), install: .begin(header))
        ])
    }

    /// Installs the next piece. Returns false, and installs nothing, if the piece's entries are out of order or lie
    /// beyond the snapshot's last index.
    package mutating func add(_ piece: SnapshotPiece) throws(StoreError) -> Bool {
        for case .entry(let entry) in piece.items {
            guard entry.index > lastEntry, entry.index <= header.base.index else { return false }
            lastEntry = entry.index
        }
        try database.commit([PartitionWrite(partition: header.partition, install: .piece(pieces, piece.portable))])
        pieces += 1
        return true
    }

    package func finish() throws(StoreError) {
        try database.commit([PartitionWrite(partition: header.partition, install: .finish)])
    }
}
