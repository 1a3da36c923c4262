import GRDB
internal import RoostChat
internal import RoostCore
import RoostModel

/// Retention. It runs in the transaction that applies its entry, so log and tables agree after any crash.
extension StateRowWriter {
    /// Pages of 4 KiB given back to the file system in one transaction.
    static let pagesACommit = 1_000

    /// Rewrites these messages' log entries without type and content. Skips damaged or missing rows, which a later read
    /// will report.
    mutating func strip(_ range: SeqRange, of conversation: ConversationID, _ partition: PartitionID) throws {
        let key = try known(conversation, partition).key
        try strip(try entries(range, key, partition).map { ($0.entry, $0.contentHash) }, partition)
    }

    /// Strips a single entry that no row points to, or none any more.
    mutating func strip(_ index: UInt64, hash: UInt64, _ partition: PartitionID) throws {
        try LogSweep(db, partition).note(index...index)
        guard let entry = try LogRow.intact(index, of: partition, db) else { return }
        try strip([(entry, hash)], partition)
    }

    private mutating func strip(_ items: [(entry: RaftEntry, hash: UInt64)], _ partition: PartitionID) throws {
        hasRemoved = true
        for (entry, hash) in items {
            if let stripped = entry.stripped(hash: hash) { try log.rewrite(stripped, of: partition, db) }
        }
    }

    /// The last one keeps its row until more are forgotten: a feed that comes to it knows that it has missed messages.
    mutating func forgetIDs(_ range: SeqRange, of conversation: ConversationID, _ partition: PartitionID) throws {
        let key = try known(conversation, partition).key
        let last = range.through ?? range.after
        hasRemoved = true
        try writeIDs(of: key, partition).forget(after: range.after, through: last)
        let rows = try db.rows(CheckedTable.messages.select("conversation = ? AND seq < ? ORDER BY seq"), key, last)
        try LogSweep(db, partition).note(each: StateReader(db, partition).all(.messages, rows) { try $0.bits(2) })
        try db.run("DELETE FROM messages WHERE conversation = ? AND seq < ?", key, last)
        try db.run("DELETE FROM removals WHERE conversation = ? AND seq <= ?", key, last)
    }

    private func entries(
        _ range: SeqRange, _ key: Int64, _ partition: PartitionID
    ) throws -> [(contentHash: UInt64, entry: RaftEntry)] {
        let rows = try db.rows(
            LogRow.selectMessages + " AND m.seq BETWEEN ?3 AND ?4 ORDER BY m.seq", LogPosition(partition, 0), key,
            range.after + 1, range.through ?? range.after)
        var found: [(contentHash: UInt64, entry: RaftEntry)] = []
        while let row = try rows.next() {
            // A damaged row could point to another message's entry.
            try row.check(.messages, of: partition)
            let position = LogPosition(partition, try row.bits(2))
            let first = CheckedTable.messages.columns.count + 1
            guard let entry = try? LogRow.read(row, position: position, first: first) else { continue }
            found.append((try row.bits(4), entry))
        }
        return found
    }
}
