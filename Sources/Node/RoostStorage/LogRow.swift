import GRDB
import NIOCore
internal import RoostChat
internal import RoostCore

/// A row of `log`. Its CRC-32C covers position, term, kind and body.
enum LogRow {
    static let columns = "l.position, l.term, l.kind, l.crc, l.body"
    static let columnCount = 5

    /// Selects rows of `messages`, each followed by its log row or NULLs. ?1 is the partition's position 0, and ?2 the
    /// conversation's key.
    static let selectMessages = """
        SELECT \(CheckedTable.messages.selected(as: "m")), \(columns) FROM messages m
        LEFT JOIN log_index x ON x.position = ?1 + m.idx LEFT JOIN log l ON l.slot = x.slot WHERE m.conversation = ?2
        """

    /// Selects `columns`, the position by the index, and `synced_at`, between two positions.
    static let selectIndexed = """
        SELECT \(columns), x.position, l.synced_at FROM log_index x LEFT JOIN log l ON l.slot = x.slot
        WHERE x.position BETWEEN ? AND ? ORDER BY x.position
        """

    private static let selectTail = """
        SELECT \(columns), l.position, l.synced_at FROM log l
        WHERE l.slot > ? AND l.position BETWEEN ? AND ? ORDER BY l.slot
        """

    /// Visits a partition's rows in order, indexed or not, until `body` returns false. Call it within a transaction.
    static func scan(
        _ indexes: ClosedRange<UInt64>, of partition: PartitionID, _ db: Database,
        _ body: (LogPosition, Row) throws -> Bool
    ) throws {
        var next = LogPosition(partition, indexes.lowerBound)
        let last = LogPosition(partition, indexes.upperBound)
        func wantsMore(after rows: RowCursor) throws -> Bool {
            while let row = try rows.next() {
                let position = LogPosition(rowID: try row.integer(columnCount))
                guard position.rowID >= next.rowID else { continue }
                guard try body(position, row), position != last else { return false }
                next = LogPosition(partition, position.index + 1)
            }
            return true
        }
        guard try wantsMore(after: db.rows(selectIndexed, next, last)) else { return }
        _ = try wantsMore(after: db.rows(selectTail, tailStart(db) ?? 0, next, last))
    }

    /// Like `scan`, for applied entries.
    static func scanIndexed(
        _ indexes: ClosedRange<UInt64>, of partition: PartitionID, _ db: Database,
        _ body: (LogPosition, Row) throws -> Bool
    ) throws {
        let rows = try db.rows(
            selectIndexed, LogPosition(partition, indexes.lowerBound), LogPosition(partition, indexes.upperBound))
        while let row = try rows.next(), try body(LogPosition(rowID: row.integer(columnCount)), row) {}
    }

    /// Nil if the row is missing or damaged.
    static func intact(_ index: UInt64, of partition: PartitionID, _ db: Database) throws -> RaftEntry? {
        var entry: RaftEntry?
        try scan(index...index, of: partition, db) { position, row in
            entry = try? read(row, position: position)
            return false
        }
        return entry
    }

    /// The partition's highest index in `log_index`, or 0.
    static func lastIndexed(_ partition: PartitionID, _ db: Database) throws -> UInt64 {
        try db.firstInteger(
            "SELECT position FROM log_index WHERE position BETWEEN ? AND ? ORDER BY position DESC LIMIT 1",
            LogPosition(partition, 0), LogPosition(partition, .max)
        ).map { LogPosition(rowID: $0).index } ?? 0
    }

    /// The rows of all partitions that are not indexed yet: `columns`, then the slot.
    static func unindexed(_ db: Database) throws -> RowCursor {
        try db.rows(
            """
            SELECT \(columns), l.slot FROM log l LEFT JOIN log_index x ON x.position = l.position
            WHERE l.slot > ? AND x.slot IS NOT l.slot ORDER BY l.slot
            """, tailStart(db) ?? 0)
    }

    /// The slot up to which all rows are indexed. Nil if that record is damaged.
    static func tailStart(_ db: Database) throws -> UInt64? {
        guard let row = try db.rows("SELECT * FROM commits").next() else { return 0 }
        return row.isWhole(.commits) ? try row.bits(1) : nil
    }

    /// Reads `columns` beginning with the column `first`. Throws `.damagedEntry`, naming partition and index.
    static func read(_ row: Row, position: LogPosition, first: Int = 0) throws(StoreError) -> RaftEntry {
        guard let entry = unchecked(row, position: position, first: first), (try? row.integer(first)) == position.rowID,
            (try? row.integer(first + 3))
                == Int64(EntryChecksum.of(entry, partition: position.partition))
        else { throw .damagedEntry(LogDamage(position.partition, position.index, .checksum)) }
        return entry
    }

    /// What the row claims to be. Nil if a column has another type.
    static func unchecked(_ row: Row, position: LogPosition, first: Int = 0) -> RaftEntry? {
        try? RaftEntry(
            index: position.index, term: row.bits(first + 1), kind: row.tag(first + 2), payload: row.buffer(first + 4))
    }

    static func bodyBytes(_ row: Row) -> Int { if case .blob(let bytes) = row[4] { bytes.count } else { 0 } }

    static func missing(_ position: LogPosition) -> StoreError {
        .damagedEntry(LogDamage(position.partition, position.index, .missing))
    }
}
