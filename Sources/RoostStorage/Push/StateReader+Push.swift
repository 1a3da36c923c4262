import GRDB
internal import RoostChat
internal import RoostCore
package import RoostModel

extension StateReader {
    /// Of a page of conversations, those with a message since `stamp` or a notification to take back.
    package func conversationsToPush(
        activeSince stamp: Int64, after id: ConversationID?, limit: Int
    ) throws -> (ids: [ConversationID], next: ConversationID?) {
        let keys = try keys(after: id, limit: limit)
        let sql = """
            SELECT (SELECT sent_at FROM messages WHERE conversation = ?1 ORDER BY seq DESC LIMIT 1) >= ?2 OR EXISTS (
                SELECT 1 FROM push_marks p CROSS JOIN cursors c USING (conversation, user)
                WHERE p.conversation = ?1 AND c.device = ?3 AND p.cleared < p.shown AND p.shown <= c.seq)
            """
        let found = try keys.filter { try db.firstInteger(sql, $0.key, stamp, DeviceID.reader.text) == 1 }
        return (found.map(\.id), keys.count < limit ? nil : keys.last?.id)
    }
}
