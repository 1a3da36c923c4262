import GRDB
package import RoostChat
package import RoostCore
package import RoostModel
internal import RoostProtocol

/// Lists what direct conversations have copied from the accounts of their members: whether a member blocks the other,
/// and whether the member's account is gone.
extension TableStore {
    package func directSides(partition: PartitionID, after id: ConversationID?, limit: Int) throws(StoreError)
        -> (sides: [DirectSide], next: ConversationID?)
    {
        try readState(of: partition) { reader in
            let keys: [(key: Int64, id: ConversationID)] = try reader.keys(after: id, limit: limit)
            let sides = try keys.flatMap { try reader.directSides(key: $0.key, id: $0.id) }
            return (sides, keys.count < limit ? nil : keys.last?.id)
        }
    }

    package func directSides(partition: PartitionID, createdSince time: Int64, limit: Int) throws(StoreError)
        -> [DirectSide]
    {
        let sql = """
            SELECT k.key, k.id FROM conversation_keys k CROSS JOIN conversations c ON c.conversation = k.key
            WHERE k.partition = ? AND c.type = \(ConversationType.direct.rawValue) AND c.created_at >= ?
            ORDER BY c.created_at DESC, k.id LIMIT ?
            """
        return try readState(of: partition) { reader in
            let rows = try reader.db.rows(sql, partition, time, limit)
            var keys: [(key: Int64, id: ConversationID)] = []
            while let row = try rows.next() { keys.append((try row.integer(0), ConversationID(try row.uuid(1)))) }
            return try keys.flatMap { try reader.directSides(key: $0.key, id: $0.id) }
        }
    }
}

extension StateReader {
    /// Returns the two sides of a direct conversation, and none for any other conversation.
    fileprivate func directSides(key: Int64, id: ConversationID) throws -> [DirectSide] {
        guard id.isDerived else { return [] }
        let rows = try db.rows(CheckedTable.members.select("conversation = ? ORDER BY user"), key)
        let members: [(user: UserID, settings: MemberSettings)] = try all(.members, rows) {
            (UserID(try $0.uuid(1)), try $0.decodedIfPresent(5) ?? MemberSettings())
        }
        // Both members must be present, which is not the case if an unfinished import has left one of them out.
        return zip(members, members.reversed()).filter { ConversationID(direct: $0.user, $1.user) == id }.map {
            DirectSide(
                user: $0.user, other: $1.user, isBlocking: $0.settings.hiddenAbove != nil, isGone: $0.settings.isGone)
        }
    }
}
