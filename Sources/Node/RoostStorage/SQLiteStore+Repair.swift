import GRDB
internal import RoostChat
internal import RoostCore
internal import RoostModel

extension SQLiteStore {
    /// Strips an entry from another replica if its text was already removed here: that replica may lag behind. A
    /// removal that is not applied yet will strip it later.
    func withoutRemoved(_ entry: RaftEntry, _ partition: PartitionID, _ db: Database) throws -> RaftEntry {
        guard distrusted.reason(partition) == nil else { return entry }
        do {
            return try stripped(entry, ifRemovedFrom: partition, db)
        } catch StoreError.damagedState(_, let text) {
            // Rebuilding the tables from the log will strip it again.
            distrusted.distrust(partition, because: text)
            return entry
        }
    }

    func stripped(_ entry: RaftEntry, ifRemovedFrom partition: PartitionID, _ db: Database) throws -> RaftEntry {
        guard let command = entry.stamped?.command,
            let stripped = entry.stripped(hash: command.sending.map { ContentHash.of($0) } ?? 0),
            try isRemoved(command, at: entry.index, partition, db)
        else { return entry }
        return stripped
    }

    private func isRemoved(
        _ command: Command, at index: UInt64, _ partition: PartitionID, _ db: Database
    ) throws -> Bool {
        let tables = StateReader(db, partition)
        guard try index <= tables.applied().index else { return false }
        if case .other(let command) = command {
            let entry = AppliedEntry(index: index, stamp: 0, hasSeq: false)
            if case .nothing = try command.remains(of: entry, in: tables) { return true }
            return false
        }
        guard let send = command.sending else { return false }
        let conversation = ConversationKey(partition: partition, id: send.conversation)
        guard let key = try ConversationKeys.select(conversation, db) else { return true }
        let search = SeqSearch(db, partition, key)
        let seq = try search.last { $0.index <= index }
        // Either its id has expired, or the send never became a message.
        guard let bounds = try search.bounds(), bounds.contains(seq), try search.row(seq).index == index else {
            return true
        }
        let floor = try db.row(.conversations, of: partition, key: key)?.bits(7) ?? 0
        if seq <= floor { return true }
        let reader = try MessageReader(db, partition, send.conversation, key)
        switch send.change?.kind {
        case nil:
            let changes = try reader.changes(of: seq)
            return changes[.edit] != nil || changes[.delete] != nil
        case .edit: return try reader.changes(of: send.change?.target ?? 0)[.edit]?.seq != seq
        default: return false
        }
    }
}

/// Replaces damaged rows with entries that are known to be committed.
///
/// In a running group the terms match, so only that row changes. At startup, the damaged row may belong to an abandoned
/// branch of the log. Terms never decrease along a log, so neighbours that break this order are abandoned too, and are
/// removed as Raft would at the first append. Later rows with the same or a higher term are left to Raft.
enum LogRepair {
    static func write(
        _ entry: RaftEntry, _ partition: PartitionID, to log: LogWriter, at time: Int64, _ db: Database
    ) throws {
        let base = try db.base(of: partition)
        // The sweep passes over damaged rows, and the other replica may not have swept this one.
        try LogSweep(db, partition).note(entry.index...entry.index)
        guard entry.index > base.index else {
            guard try db.hasState(of: partition, at: base) else { return }
            return try log.replace(entry, of: partition, at: time, db)
        }
        func remove(from index: UInt64) throws { try log.truncate(partition, from: index, db) }
        if entry.index > base.index + 1, let before = try term(entry.index - 1, partition, db), before > entry.term {
            return try remove(from: try max(base.index + 1, firstAbove(entry.term, entry.index - 1, partition, db)))
        }
        // An intact row with another term is on an abandoned branch, and so is everything after it.
        if let own = try term(entry.index, partition, db), own != entry.term { try remove(from: entry.index + 1) }
        try log.replace(entry, of: partition, at: time, db)
        if let after = try term(entry.index + 1, partition, db), after < entry.term {
            try remove(from: entry.index + 1)
        }
        try raiseTerm(to: entry.term, partition, db)
    }

    /// Nil if the row is missing or damaged.
    private static func term(_ index: UInt64, _ partition: PartitionID, _ db: Database) throws -> UInt64? {
        try LogRow.intact(index, of: partition, db)?.term
    }

    /// The start of the run of rows up to `index` with a term above `term`. They are uncommitted, so there are few.
    private static func firstAbove(
        _ term: UInt64, _ index: UInt64, _ partition: PartitionID, _ db: Database
    ) throws -> UInt64 {
        var first = index
        while first > 1 {
            // Keep a damaged row until it is repaired: it may have been committed.
            guard let before = try self.term(first - 1, partition, db), before > term else { break }
            first -= 1
        }
        return first
    }

    /// A peer's term is never below that of its entries. It has not voted in the new term.
    private static func raiseTerm(to term: UInt64, _ partition: PartitionID, _ db: Database) throws {
        let former = try SQLiteStore.hardState(of: partition, db)
        guard former.term < term else { return }
        try SQLiteStore.writeHardState(RaftHardState(term: term), partition, db)
    }
}
