import GRDB
package import RoostChat
package import RoostCore
package import RoostModel

/// Lists and sweeps read the tables a page at a time, and leave the cache alone.
extension StateReader {
    /// Sorted by user.
    package func accounts(after user: UserID?, limit: Int) throws -> [AccountRecord] {
        let sql = CheckedTable.accounts.select("partition = ? AND user > coalesce(?, x'') ORDER BY user LIMIT ?")
        return try all(.accounts, db.rows(sql, partition, user, limit)) { try $0.decoded(2) }
    }

    /// Sorted by user and device.
    package func devices(after last: DeviceSighting?, limit: Int) throws -> [DeviceSighting] {
        let sql = DeviceRecord.table.select("partition = ? AND (user, device) > (?, ?) ORDER BY user, device LIMIT ?")
        let (user, device) = (last?.user ?? UserID(.zero), last?.device.text ?? "")
        return try all(DeviceRecord.table, db.rows(sql, partition, user, device, limit)) {
            DeviceSighting(
                user: UserID(try $0.uuid(1)), device: DeviceID(validated: try $0.text(2)), seenAt: try $0.integer(5))
        }
    }

    /// Sorted by id. `next` is nil on the last page.
    package func conversations(after id: ConversationID?, limit: Int) throws -> (
        rows: [ConversationRow], next: ConversationID?
    ) {
        let keys = try keys(after: id, limit: limit)
        return (try keys.compactMap { try row(of: $0.id, key: $0.key) }, keys.count < limit ? nil : keys.last?.id)
    }

    /// Those of `users` who are members of one of the conversations and have written in it.
    package func writers(in conversations: [ConversationID], among users: Set<UserID>) throws -> Set<UserID> {
        let sql = CheckedTable.members.select("conversation = ? AND has_written")
        var found: Set<UserID> = []
        for id in conversations where found.count < users.count {
            guard let key = try ConversationKeys.select(ConversationKey(partition: partition, id: id), db) else {
                continue
            }
            found.formUnion(try all(.members, db.rows(sql, key)) { UserID(try $0.uuid(1)) }.filter(users.contains))
        }
        return found
    }

    /// For tests and simulations.
    package func everything() throws -> StateRequest {
        StateRequest(
            accounts: try accounts(after: nil, limit: .max).map(\.user),
            conversations: try keys(after: nil, limit: .max).map(\.id))
    }

    func keys(after id: ConversationID?, limit: Int) throws -> [(key: Int64, id: ConversationID)] {
        let sql = CheckedTable.conversationKeys.select("partition = ? AND id > coalesce(?, x'') ORDER BY id LIMIT ?")
        return try all(.conversationKeys, db.rows(sql, partition, id, limit)) {
            (try $0.integer(0), ConversationID(try $0.uuid(2)))
        }
    }
}

extension SQLiteStore {
    package func readState<T>(of partition: PartitionID, _ body: (StateReader) throws -> T) throws(StoreError) -> T {
        try readSnapshot { try body(StateReader($0, partition)) }
    }

    package func lookUp(_ request: StateRequest, of partition: PartitionID) throws(StoreError) -> StateRows {
        try mappingErrors(directory: directory, lookups) {
            try lookups.inDatabase { db in try db.transaction { try StateReader(db, partition).rows(for: request) } }
        }
    }

    /// With all accounts and conversations. For tests and simulations.
    package func wholeState(_ partition: PartitionID) throws(StoreError) -> StateSnapshot {
        try readState(of: partition) { reader in
            var snapshot = try reader.snapshot()
            snapshot.add(try reader.rows(for: reader.everything()))
            return snapshot
        }
    }
}
