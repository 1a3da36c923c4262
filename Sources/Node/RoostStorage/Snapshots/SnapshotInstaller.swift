import GRDB
internal import RoostChat
internal import RoostCore
import RoostModel

/// Continues the installation of a snapshot into a partition. An installation takes many transactions, and a value of
/// this type is used within one of them.
struct SnapshotInstaller {
    let installation: Installation
    private let db: Database
    private let partition: PartitionID

    /// Loads the partition's installation, or returns nil if none is under way.
    init?(_ db: Database, _ partition: PartitionID) throws {
        guard let row = try db.row(.installations, of: partition, key: partition) else { return nil }
        installation = Installation(header: try row.decoded(1), pieces: UInt32(clamping: try row.integer(2)))
        self.db = db
        self.partition = partition
    }

    static func write(
        _ step: InstallStep, _ partition: PartitionID, to log: LogWriter, at time: Int64, _ db: Database
    ) throws {
        switch step {
        case .begin(let header):
            try db.run(CheckedTable.applied.delete, partition)
            try db.insert(.bases, partition, header.base.encoded)
            try db.insert(.installations, partition, header.encoded, 0)
            // Any row in `unswept` signals that the partition's former rows must still be cleared, so the range itself
            // does not matter.
            try LogSweep(db, partition).note(1...1)
        case .piece(let number, let piece):
            try SnapshotInstaller(db, partition)?.write(piece, number: number, to: log, at: time)
        case .finish: try SnapshotInstaller(db, partition)?.finish(in: log)
        }
    }

    // MARK: Clearing what was there

    func needsClearing() throws -> Bool {
        try installation.pieces == 0 && db.firstInteger("SELECT 1 FROM unswept WHERE partition = ?", partition) != nil
    }

    /// Deletes about `rows` of the table rows and log entries that the partition had before the installation.
    func clear(rows: Int, in log: LogWriter) throws {
        guard try needsClearing() else { return }
        var left = rows
        for table in CheckedTable.inSnapshots + [.names, .listChanges] where left > 0 {
            let keys = table.columns.prefix(table.keyCount).joined(separator: ", ")
            try db.run(
                """
                DELETE FROM \(table.name) WHERE (\(keys)) IN (
                    SELECT \(keys) FROM \(table.name) WHERE \(table.isOfPartition) LIMIT ?2)
                """, partition, left)
            left -= db.changesCount
        }
        guard left > 0 else { return }
        try log.index(partition)
        let last = try db.firstInteger(
            "SELECT position FROM log_index WHERE position BETWEEN ? AND ? ORDER BY position LIMIT 1 OFFSET ?",
            LogPosition(partition, 0), LogPosition(partition, installation.header.base.index), left - 1)
        guard let last else { return try clearAll(in: log) }
        try log.drop(0...LogPosition(rowID: last).index, of: partition, db)
    }

    private func clearAll(in log: LogWriter) throws {
        try SQLiteStore.deleteState(of: partition, db)
        try log.index(partition)
        try log.drop(0...installation.header.base.index, of: partition, db)
        try record(pieces: 0)
    }

    // MARK: Filling

    private func write(_ piece: SnapshotPiece, number: UInt32, to log: LogWriter, at time: Int64) throws {
        guard number == installation.pieces else { return }
        if number == 0 { try clearAll(in: log) }
        var keys: [UUID128: Int64] = [:]
        var entries: [RaftEntry] = []
        for item in piece.items {
            switch item {
            case .entry(let entry): entries.append(entry)
            case .row(let table, let cells): try write(cells, into: table, &keys)
            }
        }
        try log.insert(entries, into: partition, at: time)
        try record(pieces: number + 1)
    }

    private func write(_ cells: [Cell], into table: CheckedTable, _ keys: inout [UUID128: Int64]) throws {
        guard table.isByConversation, case .uuid(let id)? = cells.first else {
            try db.insert(table, partition, cells)
            // The keys by which people are searched are not in snapshots, because they depend on the version of the
            // server. So they are computed here.
            if table == .accounts, cells.count > 1, case .blob(let record?) = cells[1] {
                try SearchKey.write(try AccountRecord.decoded(record), partition, db)
            }
            return
        }
        let conversation = ConversationKey(partition: partition, id: ConversationID(id))
        let key = try keys[id] ?? ConversationKeys.selectOrInsert(conversation, db)
        keys[id] = key
        try db.insert(table, key, Array(cells.dropFirst()))
    }

    private func finish(in log: LogWriter) throws {
        if installation.pieces == 0 { try clearAll(in: log) }
        try db.insert(.applied, partition, installation.header.base.index, installation.header.lastStamp)
        try db.run(CheckedTable.installations.delete, partition)
    }

    private func record(pieces: UInt32) throws {
        try db.insert(.installations, partition, installation.header.encoded, Int64(pieces))
    }
}
