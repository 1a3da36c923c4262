import GRDB
import NIOCore
import RoostConsensus
import RoostModel
import RoostProtocol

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

    /// Strips a single send that did not become a message.
    mutating func strip(_ index: UInt64, hash: UInt64, _ partition: PartitionID) throws {
        let position = LogPosition(partition, index)
        let rows = try db.rows("SELECT \(LogRow.columns) FROM log WHERE position = ?", position)
        var found: [RaftEntry] = []
        while let row = try rows.next() {
            if let entry = try? LogRow.read(row, position: position) { found.append(entry) }
        }
        try strip(found.map { ($0, hash) }, partition)
    }

    private mutating func strip(_ items: [(entry: RaftEntry, hash: UInt64)], _ partition: PartitionID) throws {
        hasRemoved = true
        var stripped: [RaftEntry] = []
        // Delete and reinsert: SQLite merges pages when rows are deleted, but not when they shrink.
        for (entry, hash) in items {
            guard let entry = entry.stripped(hash: hash) else { continue }
            stripped.append(entry)
            try db.run("DELETE FROM log WHERE position = ?", LogPosition(partition, entry.index))
        }
        var insert = try BoundStatement(db, LogRow.insert)
        for entry in stripped { try LogRow.write(entry, partition: partition, with: &insert) }
    }

    mutating func forgetIDs(_ range: SeqRange, of conversation: ConversationID, _ partition: PartitionID) throws {
        let key = try known(conversation, partition).key
        hasRemoved = true
        for item in try entries(range, key, partition) {
            guard let send = item.entry.stamped?.command.sending else { continue }
            let hash = StableHash.of(send.id.uuid)
            try db.run("DELETE FROM message_ids WHERE conversation = ? AND hash = ? AND seq = ?", key, hash, item.seq)
        }
        try db.run(
            "DELETE FROM messages WHERE conversation = ? AND seq BETWEEN ? AND ?", key, range.after + 1,
            range.through ?? range.after)
    }

    private func entries(
        _ range: SeqRange, _ key: Int64, _ partition: PartitionID
    ) throws -> [(seq: UInt64, contentHash: UInt64, entry: RaftEntry)] {
        let rows = try db.rows(
            """
            SELECT \(CheckedTable.messages.selected(as: "m")), l.position, l.term, l.kind, l.crc, l.body
            FROM messages m CROSS JOIN log l ON l.position = ?1 + m.idx
            WHERE m.conversation = ?2 AND m.seq BETWEEN ?3 AND ?4 ORDER BY m.seq
            """, LogPosition(partition, 0), key, range.after + 1, range.through ?? range.after)
        var found: [(seq: UInt64, contentHash: UInt64, entry: RaftEntry)] = []
        while let row = try rows.next() {
            // A damaged row could point to another message's entry.
            try row.check(.messages, of: partition)
            let position = LogPosition(partition, try row.bits(2))
            let first = CheckedTable.messages.columns.count + 1
            guard let entry = try? LogRow.read(row, position: position, first: first) else { continue }
            found.append((try row.bits(1), try row.bits(4), entry))
        }
        return found
    }
}
