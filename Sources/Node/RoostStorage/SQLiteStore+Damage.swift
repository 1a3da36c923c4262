import Foundation
import GRDB
package import RoostChat
package import RoostCore

/// Fault injection, for tests and simulations.
extension SQLiteStore {
    /// Simulates a failing disk: flips one bit in a log row's body. `number` picks the row and the bit. Returns the
    /// row's index, or nil if no row in the range has a body.
    package func flipBit(
        partition: PartitionID, after first: UInt64, through last: UInt64, choosing number: UInt64
    ) throws(StoreError) -> UInt64? {
        try mappingErrors(directory: directory) {
            try writer.write { db -> UInt64? in
                let range = [LogPosition(partition, first).rowID + 1, LogPosition(partition, last).rowID]
                let rows = "FROM log WHERE body IS NOT NULL AND length(body) > 0 AND position BETWEEN ? AND ?"
                let count =
                    try Int64.fetchOne(
                        db, sql: "SELECT count(*) \(rows)", arguments: StatementArguments(range)) ?? 0
                guard count > 0 else { return nil }
                let row = try GRDB.Row.fetchOne(
                    db, sql: "SELECT position, body \(rows) ORDER BY position LIMIT 1 OFFSET ?",
                    arguments: StatementArguments(range + [Int64(number % UInt64(count))]))
                guard let position: Int64 = row?["position"], var body: Data = row?["body"], !body.isEmpty else {
                    return nil
                }
                let bit = Int(number / UInt64(count) % UInt64(body.count * 8))
                body[body.startIndex + bit / 8] ^= 1 << UInt8(bit % 8)
                try db.execute(sql: "UPDATE log SET body = ? WHERE position = ?", arguments: [body, position])
                return LogPosition(rowID: position).index
            }
        }
    }

    /// Flips one bit of the row's body, or changes its checksum if it has no body. False if there is no such row.
    package func flipBit(partition: PartitionID, index: UInt64) throws(StoreError) -> Bool {
        try mappingErrors(directory: directory, writer) {
            try writer.inTransaction { db in
                let position = LogPosition(partition, index).rowID
                let body = try Data.fetchOne(db, sql: "SELECT body FROM log WHERE position = ?", arguments: [position])
                if var body, !body.isEmpty {
                    body[body.startIndex + body.count / 2] ^= 1
                    try db.execute(sql: "UPDATE log SET body = ? WHERE position = ?", arguments: [body, position])
                } else {
                    try db.execute(sql: "UPDATE log SET crc = crc + 1 WHERE position = ?", arguments: [position])
                }
                return .commit
            }
            return writer.inDatabase { $0.changesCount > 0 }
        }
    }

    /// Flips the bits of `mask` in one byte of a column, in any table. `number` picks the row and the byte. One bit can be
    /// corrected, and two cannot. False if the column has no value, or the table's constraints refuse the change.
    /// - Parameter condition: SQL that limits the choice of rows.
    @discardableResult
    package func flipBits(
        _ mask: UInt8, in table: String, column: String, where condition: String = "1", choosing number: Int = 0
    ) throws(StoreError) -> Bool {
        try mappingErrors(directory: directory, writer) {
            try writer.inDatabase { db in
                let key = try db.primaryKey(table).columns.joined(separator: ", ")
                let sql = "SELECT \(column), \(key) FROM \(table) WHERE length(\(column)) > 0 AND \(condition)"
                let rows = try GRDB.Row.fetchAll(db, sql: sql).map { Array($0.databaseValues) }
                guard !rows.isEmpty else { return false }
                var values = rows[number % rows.count]
                func flipped(_ bytes: some Sequence<UInt8>) -> Data {
                    var data = Data(bytes)
                    data[number % data.count] ^= mask
                    return data
                }
                switch values[0].storage {
                case .int64(let integer): values[0] = (integer ^ Int64(mask)).databaseValue
                case .string(let text): values[0] = String(decoding: flipped(text.utf8), as: UTF8.self).databaseValue
                case .blob(let data): values[0] = flipped(data).databaseValue
                case .null, .double: return false
                }
                let marks = databaseQuestionMarks(count: values.count - 1)
                try db.execute(
                    sql: "UPDATE OR IGNORE \(table) SET \(column) = ? WHERE (\(key)) = (\(marks))",
                    arguments: StatementArguments(values))
                return db.changesCount > 0
            }
        }
    }

    /// The tables whose rows have checksums, with their columns.
    package static var checkedColumns: [(table: String, columns: [String])] {
        CheckedTable.all.map { ($0.name, $0.columns + ["crc"]) } + [
            ("log", ["position", "term", "kind", "body", "crc"])
        ]
    }

    /// A partition's rows in a table of conversations, as sorted texts that are the same on every replica.
    package func dump(_ table: CheckedTable, of partition: PartitionID) throws(StoreError) -> [String] {
        let cells: String = (["k.id"] + table.columns.dropFirst().map { "t.\($0)" }).map { "quote(\($0))" }
            .joined(separator: " || ' ' || ")
        let sql: String = """
            SELECT \(cells) FROM \(table.name) t JOIN conversation_keys k ON k.key = t.conversation
            WHERE k.partition = ? ORDER BY 1
            """
        return try readSnapshot { db in try String.fetchAll(db, sql: sql, arguments: [Int64(partition.value)]) }
    }

    /// Breaks the checksum of a row in a state table. False if there is no row.
    package func damageState(partition: PartitionID, table: String) throws(StoreError) -> Bool {
        try mappingErrors(directory: directory, writer) {
            try writer.inDatabase { db in
                let column = CheckedTable.ofConversations.contains(table) ? "conversation" : "partition"
                let keys = "SELECT key FROM conversation_keys WHERE partition = ?"
                let wanted = column == "partition" ? "?" : keys
                try db.execute(
                    sql: """
                        UPDATE \(table) SET crc = crc + 1
                        WHERE \(column) = (SELECT min(\(column)) FROM \(table) WHERE \(column) IN (\(wanted)))
                        """, arguments: [Int64(partition.value)])
                return db.changesCount > 0
            }
        }
    }
}
