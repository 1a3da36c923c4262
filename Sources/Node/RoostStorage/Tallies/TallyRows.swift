import GRDB
package import RoostChat
package import RoostCore
package import RoostModel

/// Reads and writes each user's latest choice for the messages of one conversation. `table` holds one kind of choice,
/// such as reactions or votes in polls.
struct TallyRows {
    let table: CheckedTable
    let db: Database
    let partition: PartitionID
    let key: Int64

    func write(_ choices: [Choice], to target: UInt64) throws {
        for choice in choices {
            if choice.values.isEmpty {
                try db.run(table.delete, key, target, choice.user)
            } else {
                try db.insert(table, key, target, choice.user, choice.values.joined(separator: " "))
            }
        }
    }

    func values(of user: UserID, for target: UInt64) throws -> [String] {
        try choices(db.rows(table.lookup, key, target, user)).first?.values ?? []
    }

    static func values(in row: Row) throws -> [String] { try row.text(3).split(separator: " ").map(String.init) }

    fileprivate func choices(_ rows: RowCursor) throws -> [Choice] {
        try StateReader(db, partition).all(table, rows) { row in
            Choice(of: UserID(try row.uuid(2)), try Self.values(in: row))
        }
    }
}

extension TableStore {
    package func targets(
        in table: CheckedTable, partition: PartitionID, conversation: ConversationID, of users: Set<UserID>, limit: Int
    ) throws(StoreError) -> [UserID: [UInt64]] {
        try readState(of: partition) { reader in
            let id = ConversationKey(partition: partition, id: conversation)
            guard let key = try ConversationKeys.select(id, reader.db) else { return [:] }
            let rows = try reader.db.rows(table.select("conversation = ? ORDER BY target DESC"), key)
            var found: [UserID: [UInt64]] = [:]
            var room = limit
            while room > 0, let row = try rows.next() {
                try row.check(table, of: partition)
                let user = UserID(try row.uuid(2))
                guard users.contains(user) else { continue }
                found[user, default: []].append(try row.bits(1))
                room -= 1
            }
            return found
        }
    }

    package func choices(
        in table: CheckedTable, partition: PartitionID, conversation: ConversationID, target: UInt64, after: UserID?,
        limit: Int
    ) throws(StoreError) -> [Choice] {
        try readState(of: partition) { reader in
            let id = ConversationKey(partition: partition, id: conversation)
            let db = reader.db
            guard let key = try ConversationKeys.select(id, db) else { return [] }
            let sql = table.select(
                "conversation = ? AND target = ? AND user > coalesce(?, x'') ORDER BY user LIMIT ?")
            return try TallyRows(table: table, db: db, partition: partition, key: key)
                .choices(db.rows(sql, key, target, after, limit))
        }
    }
}
