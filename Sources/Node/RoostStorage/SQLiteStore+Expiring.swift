import GRDB
package import RoostChat
package import RoostCore
internal import RoostModel

extension SQLiteStore {
    package func expiring(
        partition: PartitionID, by time: Int64, newestFirst: Bool, limit: Int
    ) throws(StoreError) -> ExpiringMessages {
        try readSnapshot { db in
            let table = CheckedTable.expiring
            let rows = try db.rows(
                """
                SELECT \(table.selected(as: "e")), k.id
                FROM \(table.name) e CROSS JOIN conversation_keys k ON k.key = e.conversation
                WHERE e.partition = ? AND e.expires_at <= ? ORDER BY e.expires_at \(newestFirst ? "DESC" : "ASC") LIMIT ?
                """, partition, time, limit)
            var found = ExpiringMessages()
            while let row = try rows.next() {
                try row.check(table, of: partition)
                found.due.append(
                    .init(
                        conversation: ConversationID(try row.uuid(table.columns.count + 1)), seq: try row.bits(1),
                        sender: UserID(try row.uuid(4))))
            }
            found.next = try db.firstInteger("SELECT min(expires_at) FROM expiring WHERE partition = ?", partition)
            return found
        }
    }
}
