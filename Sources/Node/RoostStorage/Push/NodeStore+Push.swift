import GRDB
package import RoostChat
package import RoostCore
package import RoostModel

extension TableStore {
    /// Examines up to `limit` of the partition's conversations, and returns those that have had an event since `stamp`,
    /// or for which a device may show an outdated notification or badge. `next` is where to continue, or nil at the
    /// end.
    package func conversationsToPush(
        partition: PartitionID, activeSince stamp: Int64, after id: ConversationID?, limit: Int
    ) throws(StoreError) -> (ids: [ConversationID], next: ConversationID?) {
        let sql = """
            SELECT (SELECT sent_at FROM messages WHERE conversation = ?1 ORDER BY seq DESC LIMIT 1) >= ?2 OR EXISTS (
                SELECT 1 FROM push_marks p WHERE conversation = ?1 AND cleared < shown AND (
                    cleared < (SELECT seq FROM cursors WHERE conversation = ?1 AND user = p.user AND device = ?3)
                    OR cleared < (SELECT floor FROM conversations WHERE conversation = ?1)
                    OR (SELECT settings FROM members WHERE conversation = ?1 AND user = p.user) IS NOT NULL))
            """
        return try readState(of: partition) { reader in
            let keys = try reader.keys(after: id, limit: limit)
            let found = try keys.filter { try reader.db.firstInteger(sql, $0.key, stamp, DeviceID.reader.text) == 1 }
            return (found.map(\.id), keys.count < limit ? nil : keys.last?.id)
        }
    }
}
