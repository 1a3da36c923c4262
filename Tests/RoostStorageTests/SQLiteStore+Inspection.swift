import Foundation
import GRDB
import RoostChat
import RoostCore

@testable import RoostStorage

extension SQLiteStore {
    /// The state tables of a partition as text, a line a row, sorted within a table, conversations by id: equal on
    /// all replicas that have applied the same entries, and after a replay of the log.
    func stateDump(_ partition: PartitionID) throws(StoreError) -> [String] {
        try readSnapshot { db in
            var lines: [String] = []
            // What waits for the sweep depends on the replica's base.
            for table in CheckedTable.ofPartitions where table != "unswept" {
                let sql = "SELECT * FROM \(table) WHERE partition = ?"
                lines += try Self.lines(of: table, sql, partition, db)
            }
            for table in CheckedTable.ofConversations {
                let sql = """
                    SELECT k.id, t.* FROM \(table) t JOIN conversation_keys k ON k.key = t.conversation
                    WHERE k.partition = ?
                    """
                lines += try Self.lines(of: table, sql, partition, db)
            }
            return lines
        }
    }

    /// The value of a pragma on the writer's connection.
    func writerSetting(_ pragma: String) throws(StoreError) -> String? {
        try mappingErrors(directory: directory) {
            try writer.inDatabase { try String.fetchOne($0, sql: "PRAGMA \(pragma)") }
        }
    }

    /// SQLite's own check of the file's structure; empty if all is well.
    func structuralDamage() throws(StoreError) -> [String] {
        try read { db in try String.fetchAll(db, sql: "PRAGMA quick_check").filter { $0 != "ok" } }
    }

    /// Breaks the checksums of a table that cannot be rebuilt: `facts` or `hard_state`.
    func damageTruth(table: String) throws(StoreError) -> Bool {
        try mappingErrors(directory: directory, writer) {
            try writer.inDatabase { db in
                try db.execute(sql: "UPDATE \(table) SET crc = crc + 1")
                return db.changesCount > 0
            }
        }
    }

    /// Sorted as text; without the integer keys, which differ between databases.
    private static func lines(
        of table: String, _ sql: String, _ partition: PartitionID, _ db: Database
    ) throws -> [String] {
        let rows = try GRDB.Row.fetchAll(db, sql: sql, arguments: [Int64(partition.value)])
        return rows.map { row in
            // The checksum covers that key.
            let columns = row.filter { $0.0 != "conversation" && $0.0 != "crc" }.map { "\($0.0)=\(text($0.1))" }
            return "\(table): " + columns.joined(separator: " ")
        }.sorted()
    }

    private static func text(_ value: DatabaseValue) -> String {
        guard case .blob(let bytes) = value.storage else { return value.description }
        return bytes.map { ($0 < 16 ? "0" : "") + String($0, radix: 16) }.joined()
    }
}
