import GRDB
package import RoostChat
package import RoostCore
package import RoostModel

extension TableStore {
    package func groupsWithInvites(partition: PartitionID, after: ConversationID?, limit: Int) throws(StoreError)
        -> [ConversationID]
    {
        let sql = CheckedTable.conversationKeys.select(
            """
            partition = ? AND id > ? AND EXISTS (SELECT 1 FROM invites WHERE conversation = t.key)
            ORDER BY id LIMIT \(limit)
            """)
        return try readState(of: partition) { reader in
            let keys = try reader.db.rows(sql, partition, after ?? ConversationID(.zero))
            return try reader.all(.conversationKeys, keys) { ConversationID(try $0.uuid(2)) }
        }
    }
}
