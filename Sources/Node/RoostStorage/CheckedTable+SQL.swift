import Foundation
import GRDB
internal import RoostChat
internal import RoostCore

/// The definitions and the SQL of the *checked tables*, which a node stores beside its log. Each of their rows ends
/// with a CRC-32C of its other columns, in the order of `columns`.
extension CheckedTable {
    // The next four tables hold data that is not derived from the log.
    static let facts = CheckedTable(
        1, "facts", key: ["id"], values: ["store", "epoch", "promised", "founded", "ring", "given_back", "joins_only"])
    static let hardState = CheckedTable(
        2, "hard_state", key: ["partition"], values: ["term", "vote_node", "vote_store"])
    static let commits = CheckedTable(20, "commits", key: ["id"], values: ["number"])
    static let bases = CheckedTable(32, "bases", key: ["partition"], values: ["base"])
    static let ofNode: [CheckedTable] = [facts, hardState, commits, bases]

    static let applied = CheckedTable(3, "applied", key: ["partition"], values: ["idx", "last_stamp"])
    static let conversationKeys = CheckedTable(8, "conversation_keys", key: ["key"], values: ["partition", "id"])
    static let installations = CheckedTable(33, "installations", key: ["partition"], values: ["header", "pieces"])

    /// All checked tables, sorted by their number.
    static let all =
        (ofNode + [applied, conversationKeys, totals, installations, listChanges] + Features.tables)
        .sorted { $0.number < $1.number }

    /// The names of the tables that hold a partition's derived state under a column `partition`.
    static let ofPartitions =
        all.filter { $0.columns.first == "partition" && $0 != hardState && $0 != bases }.map(\.name) + [
            "stale_names", "unswept",
        ]
    /// The names of the tables that hold a partition's derived state under a column `conversation`.
    static let ofConversations = all.filter(\.isByConversation).map(\.name)

    /// An SQL condition that selects this table's rows of the partition ?1.
    var isOfPartition: String {
        isByConversation ? "conversation IN (SELECT key FROM conversation_keys WHERE partition = ?1)" : "partition = ?1"
    }

    /// Returns the table's columns and its checksum as a list for a SELECT, each qualified with `alias`.
    func selected(as alias: String) -> String { (columns + ["crc"]).map { "\(alias).\($0)" }.joined(separator: ", ") }

    func select(_ condition: String) -> String { "SELECT \(selected(as: "t")) FROM \(name) t WHERE \(condition)" }

    var insert: String { Self.statements[Int(number)].insert }
    /// The statement that selects one row. Its arguments are the columns of the key, as are those of `delete`.
    var lookup: String { Self.statements[Int(number)].lookup }
    var delete: String { Self.statements[Int(number)].delete }

    /// A statement like `lookup`, for a table whose key begins with a conversation. If no row has the key, it selects
    /// that conversation's last row before the key.
    var lookupOrPrevious: String {
        let rest: ArraySlice<String> = columns[1..<keyCount]
        let names = rest.joined(separator: ", ")
        let marks = rest.map { _ in "?" }.joined(separator: ", ")
        let order = rest.map { "\($0) DESC" }.joined(separator: ", ")
        return select("conversation = ? AND (\(names)) <= (\(marks)) ORDER BY \(order) LIMIT 1")
    }

    /// The statements of each table, indexed by the table's number. They are built once, because the statement cache is
    /// keyed by SQL text.
    private static let statements = (0...(all.last?.number ?? 0)).map { number in
        guard let table = all.first(where: { $0.number == number }) else { return (insert: "", lookup: "", delete: "") }
        let marks = Array(repeating: "?", count: table.columns.count + 1).joined(separator: ", ")
        let columns = (table.columns + ["crc"]).joined(separator: ", ")
        let key = table.columns.prefix(table.keyCount).map { "\($0) = ?" }.joined(separator: " AND ")
        let insert = "INSERT OR REPLACE INTO \(table.name) (\(columns)) VALUES (\(marks))"
        return (insert: insert, lookup: table.select(key), delete: "DELETE FROM \(table.name) WHERE \(key)")
    }
}

/// A row's checksum, built column by column. It covers each column's type too.
struct RowChecksum {
    private var crc = CRC32C()

    init(_ table: CheckedTable) { crc.add(table.number) }

    var value: Int64 { Int64(crc.value) }

    mutating func add(_ integer: Int64) { crc.add(UInt64(bitPattern: integer)) }
    mutating func addNull() { crc.add(UInt64(1) << 63) }

    mutating func add(text: String) {
        var text = text
        text.withUTF8 { add($0.count, tag: 1, UnsafeRawBufferPointer($0)) }
    }

    mutating func add(blob: UnsafeRawBufferPointer) { add(blob.count, tag: 2, blob) }

    mutating func add(_ value: Row.Value) {
        switch value {
        case .null: addNull()
        case .integer(let integer): add(integer)
        case .text(let bytes): add(bytes.count, tag: 1, bytes)
        case .blob(let bytes): add(blob: bytes)
        // No column is ever written with a real number, so such a value is damage.
        case .real: add(0, tag: 3, .init(start: nil, count: 0))
        }
    }

    private mutating func add(_ count: Int, tag: UInt64, _ bytes: UnsafeRawBufferPointer) {
        crc.add(UInt64(count) | tag << 60)
        crc.add(bytes)
    }
}

extension Row {
    /// Returns whether the row's checksum matches. The table's columns start at the index `first`.
    func isWhole(_ table: CheckedTable, first: Int = 0) -> Bool {
        var checksum = RowChecksum(table)
        let end = first + table.columns.count
        for column in first..<end { checksum.add(self[column]) }
        guard case .integer(let crc) = self[end] else { return false }
        return crc == checksum.value
    }

    /// Throws `.damagedState` if the row's checksum does not match.
    func check(_ table: CheckedTable, of partition: PartitionID, first: Int = 0) throws(StoreError) {
        guard !isWhole(table, first: first) else { return }
        throw .damagedState(partition, "partition \(partition), \(table.name): a row's checksum does not match")
    }
}

/// A row of a join, which has the columns and the checksum of one table after those of another.
struct JoinedRow {
    private var rest: Row
    private let partition: PartitionID

    init(_ row: Row, of partition: PartitionID) {
        rest = row
        self.partition = partition
    }

    /// Checks and returns the next table's part of the row, or nil if an outer join has found no row in that table.
    mutating func next(_ table: CheckedTable) throws(StoreError) -> Row? {
        let row = rest
        rest = row.columns(from: table.columns.count + 1)
        guard !row.isNull(0) else { return nil }
        try row.check(table, of: partition)
        return row
    }
}
