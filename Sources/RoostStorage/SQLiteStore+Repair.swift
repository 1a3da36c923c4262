import GRDB
import NIOCore
import RoostConsensus
import RoostModel
import RoostProtocol

extension SQLiteStore {
    /// An entry of another replica, without the text that was removed here: one that has not come that far still has it.
    /// What is not applied here yet keeps its text, and loses it when the removal is applied.
    func withoutRemoved(_ entry: RaftEntry, _ partition: PartitionID, _ db: Database) throws -> RaftEntry {
        guard let command = entry.stamped?.command,
            let stripped = entry.stripped(hash: command.sending.map { ContentHash.of($0) } ?? 0)
        else { return entry }
        do {
            guard try isRemoved(command, at: entry.index, partition, db) else { return entry }
        } catch StoreError.damagedState(_, let text) {
            // The tables are made anew from the log, and that removes it again.
            distrusted.distrust(partition, because: text)
            return entry
        }
        return stripped
    }

    private func isRemoved(
        _ command: Command, at index: UInt64, _ partition: PartitionID, _ db: Database
    ) throws -> Bool {
        guard distrusted.reason(partition) == nil, let applied = try Self.applied(partition, db),
            index <= UInt64(bitPattern: applied.index)
        else { return false }
        if case .file(let announcement) = command {
            let record = try Self.record(of: announcement.file, partition, db)
            return record?.index != index || record?.stage == .removed
        }
        guard let send = command.sending else { return false }
        let conversation = ConversationKey(partition: partition, id: send.conversation)
        guard let key = try ConversationKeys.select(conversation, db) else { return true }
        let search = SeqSearch(db, partition, key)
        let seq = try search.last { $0.index <= index }
        // Its id is forgotten already, or it made no message.
        guard let bounds = try search.bounds(), bounds.contains(seq), try search.row(seq).index == index else {
            return true
        }
        if seq <= (try Self.floor(of: key, partition, db)) { return true }
        let reader = try MessageReader(db, partition, send.conversation, key)
        switch send.change?.kind {
        case nil:
            let changes = try reader.changes(of: seq)
            return changes[.edit] != nil || changes[.delete] != nil
        case .edit: return try reader.changes(of: send.change?.target ?? 0)[.edit]?.seq != seq
        case .delete, .pin, .reactions, .hide, .members, .conversation: return false
        }
    }

    private static func record(of file: FileID, _ partition: PartitionID, _ db: Database) throws -> FileRecord? {
        let rows = try db.rows(
            "SELECT \(CheckedTable.files.selected(as: "f")) FROM files f WHERE partition = ? AND id = ?", partition,
            file)
        guard let row = try rows.next() else { return nil }
        try row.check(.files, of: partition)
        return try row.decoded(2) as FileRecord
    }

    /// Up to which seq the retention has removed what was said.
    private static func floor(of key: Int64, _ partition: PartitionID, _ db: Database) throws -> UInt64 {
        let table = CheckedTable.conversations
        let rows = try db.rows("SELECT \(table.selected(as: "t")) FROM \(table.name) t WHERE t.conversation = ?", key)
        guard let row = try rows.next() else { return 0 }
        try row.check(table, of: partition)
        return try row.bits(7)
    }
}

/// Entries that are known to be committed take the place of damaged rows.
///
/// While a group runs, each has the term that the group knows for its index, and only its row changes. Before it runs,
/// the damaged row may have been of a history that was given up: then so are the neighbours that cannot stand beside a
/// committed entry, since terms never go down along a log. Raft would remove them at the first append; so they are
/// removed here. What follows with the same or a later term is left to Raft.
enum LogRepair {
    static func write(_ entry: RaftEntry, _ partition: PartitionID, _ db: Database) throws {
        if let before = try term(entry.index - 1, partition, db), before > entry.term {
            return try remove(from: try firstAbove(entry.term, entry.index - 1, partition, db), partition, db)
        }
        // A whole row of another term is of a history that was given up, and so is all that stands behind it.
        if let own = try term(entry.index, partition, db), own != entry.term {
            try remove(from: entry.index, partition, db)
        }
        var statement = try BoundStatement(db, LogRow.replace)
        try LogRow.write(entry, partition: partition, with: &statement)
        if let after = try term(entry.index + 1, partition, db), after < entry.term {
            try remove(from: entry.index + 1, partition, db)
        }
        try raiseTerm(to: entry.term, partition, db)
    }

    static func remove(from index: UInt64, _ partition: PartitionID, _ db: Database) throws {
        try db.run(
            "DELETE FROM log WHERE position BETWEEN ? AND ?", LogPosition(partition, index),
            LogPosition(partition, .max))
    }

    /// Nil where there is no whole row.
    private static func term(_ index: UInt64, _ partition: PartitionID, _ db: Database) throws -> UInt64? {
        let position = LogPosition(partition, index)
        let rows = try db.rows("SELECT \(LogRow.columns) FROM log WHERE position = ?", position)
        guard let row = try rows.next() else { return nil }
        return try? LogRow.read(row, position: position).term
    }

    /// The begin of the rows up to `index` with a term above `term`: those of one history, few as they are uncommitted.
    private static func firstAbove(
        _ term: UInt64, _ index: UInt64, _ partition: PartitionID, _ db: Database
    ) throws -> UInt64 {
        var first = index
        while first > 1 {
            // A damaged one stays until it is known what stood there: it may have been committed.
            guard let before = try self.term(first - 1, partition, db), before > term else { break }
            first -= 1
        }
        return first
    }

    /// No peer has an entry of a term that it has not heard of. It has voted for nobody in that term.
    private static func raiseTerm(to term: UInt64, _ partition: PartitionID, _ db: Database) throws {
        let former = try SQLiteStore.hardState(of: partition, db)
        guard former.term < term else { return }
        try SQLiteStore.writeHardState(RaftHardState(term: term), partition, db)
    }
}
