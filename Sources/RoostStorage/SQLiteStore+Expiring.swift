import GRDB
internal import RoostChat
package import RoostCore
package import RoostModel

/// Expired messages that have not been deleted yet.
package struct ExpiringMessages: Sendable {
    package struct Item: Sendable, Equatable {
        package var conversation: ConversationID
        package var seq: UInt64
        package var sender: UserID
    }
    package var due: [Item] = []
    /// The earliest expiry time, including those in `due`. Nil if nothing expires.
    package var next: Int64?
    package init() {}
}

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

extension StateRowWriter {
    /// The row is removed when the message is deleted or retention removes it.
    func writeExpiry(of row: MessageRow, _ key: Int64, _ partition: PartitionID) throws {
        try db.insert(.expiring, key, row.seq, partition, row.expiresAt, row.sender)
    }
}
