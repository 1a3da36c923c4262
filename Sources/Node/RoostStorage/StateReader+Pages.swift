import GRDB
package import RoostChat
package import RoostCore
package import RoostModel

/// Lists and sweeps read the tables a page at a time, and leave the cache alone.
extension TableStore {
    package func accounts(partition: PartitionID, after user: UserID?, limit: Int) throws(StoreError) -> [AccountRecord]
    {
        try readState(of: partition) { try $0.accounts(after: user, limit: limit) }
    }

    package func devices(partition: PartitionID, after last: DeviceSighting?, limit: Int) throws(StoreError)
        -> [DeviceSighting]
    {
        let sql = DeviceRecord.table.select("partition = ? AND (user, device) > (?, ?) ORDER BY user, device LIMIT ?")
        let (user, device) = (last?.user ?? UserID(.zero), last?.device.text ?? "")
        return try readState(of: partition) { reader in
            try reader.all(DeviceRecord.table, reader.db.rows(sql, partition, user, device, limit)) {
                DeviceSighting(
                    user: UserID(try $0.uuid(1)), device: DeviceID(validated: try $0.text(2)), seenAt: try $0.integer(5)
                )
            }
        }
    }

    package func conversations(partition: PartitionID, after id: ConversationID?, limit: Int) throws(StoreError)
        -> (rows: [ConversationRow], next: ConversationID?)
    {
        try readState(of: partition) { reader in
            let keys = try reader.keys(after: id, limit: limit)
            let rows = try keys.compactMap { try reader.row(of: $0.id, key: $0.key) }
            return (rows, keys.count < limit ? nil : keys.last?.id)
        }
    }

    package func writers(partition: PartitionID, in conversations: [ConversationID], among users: Set<UserID>)
        throws(StoreError) -> Set<UserID>
    {
        let sql = CheckedTable.members.select("conversation = ? AND has_written")
        return try readState(of: partition) { reader in
            var found: Set<UserID> = []
            for id in conversations where found.count < users.count {
                let conversation = ConversationKey(partition: partition, id: id)
                guard let key = try ConversationKeys.select(conversation, reader.db) else { continue }
                let writers = try reader.all(.members, reader.db.rows(sql, key)) { UserID(try $0.uuid(1)) }
                found.formUnion(writers.filter(users.contains))
            }
            return found
        }
    }
}

extension StateReader {
    /// For tests and simulations.
    func everything() throws -> StateRequest {
        let noted = try all(
            Footprint.table, db.rows(Footprint.table.select("partition = ?"), partition), Footprint.init)
        return StateRequest(
            accounts: Set(try accounts(after: nil, limit: .max).map(\.user) + noted.map(\.user)).sorted(),
            conversations: try keys(after: nil, limit: .max).map(\.id))
    }

    fileprivate func accounts(after user: UserID?, limit: Int) throws -> [AccountRecord] {
        let sql = CheckedTable.accounts.select("partition = ? AND user > coalesce(?, x'') ORDER BY user LIMIT ?")
        return try all(.accounts, db.rows(sql, partition, user, limit)) { try $0.decoded(2) }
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
        try readSnapshot { try body(StateReader($0, partition, knownKeys: keys, threadTails: threadTails)) }
    }

    package func lookUp(_ request: StateRequest, of partition: PartitionID) throws(StoreError) -> StateRows {
        // A user's memberships take one statement, which sees one state of the database without a transaction.
        let isOneStatement = request.count == 1 && request.memberships.count == 1
        return try lookups.read(inTransaction: !isOneStatement) { try StateReader($0, partition).rows(for: request) }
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
