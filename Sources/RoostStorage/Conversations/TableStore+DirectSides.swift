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
        let sql = CheckedTable.members.select("conversation = ? ORDER BY user")
        return try readState(of: partition) { reader in
            let keys: [(key: Int64, id: ConversationID)] = try reader.keys(after: id, limit: limit)
            var sides: [DirectSide] = []
            for (key, id) in keys where id.isDerived {
                let members: [(user: UserID, settings: MemberSettings)] = try reader.all(
                    .members, reader.db.rows(sql, key)
                ) { (UserID(try $0.uuid(1)), try $0.decodedIfPresent(5) ?? MemberSettings()) }
                // Both members must be present, which is not the case if an unfinished import has left one of them out.
                for (own, other) in zip(members, members.reversed())
                where ConversationID(direct: own.user, other.user) == id {
                    sides.append(
                        DirectSide(
                            user: own.user, other: other.user, isBlocking: own.settings.hiddenAbove != nil,
                            isGone: own.settings.isGone))
                }
            }
            return (sides, keys.count < limit ? nil : keys.last?.id)
        }
    }
}
