import GRDB
package import RoostChat
internal import RoostCore
package import RoostModel

/// Reads what a leader needs to know when it sends members their own updated copies of messages and conversations.
extension TableStore {
    package func choosers(for seq: UInt64, among readers: [ConversationReader]) throws(StoreError) -> Set<UserID> {
        try users(among: readers) { messages in
            let tables: [CheckedTable] = try messages.tallies(of: messages.changes(of: seq)).map(\.table)
            return { reader in
                try tables.contains { try messages.db.rows($0.lookup, messages.key, seq, reader.user).next() != nil }
            }
        }
    }

    package func usersWithOwnCounts(among readers: [ConversationReader]) throws(StoreError) -> Set<UserID> {
        // The row with a user's read mark for all threads is ignored, because that mark matters only in threads for
        // which the user has a row too.
        let sql = """
            SELECT 1 WHERE EXISTS (SELECT 1 FROM mentions WHERE conversation = ?1 AND user = ?2 AND seq > ?3)
            OR EXISTS (
                SELECT 1 FROM thread_follows WHERE conversation = ?1 AND user = ?2 AND root != \(ThreadFollow.allThreads))
            OR EXISTS (SELECT 1 FROM thread_sightings WHERE conversation = ?1 AND user = ?2)
            OR EXISTS (SELECT 1 FROM messages_above_marks WHERE conversation = ?1 AND seq > ?3 AND sender = ?2)
            """
        return try users(among: readers) { messages in
            { try messages.db.firstInteger(sql, messages.key, $0.user, $0.read) != nil }
        }
    }

    package func changes(withheldFrom reader: ConversationReader, after: UInt64, through: UInt64, limit: Int)
        throws(StoreError) -> [WithheldChange]
    {
        let sql = """
            SELECT m.seq, m.target,
            coalesce((SELECT root FROM thread_replies WHERE conversation = ?1 AND seq = m.target), 0),
            EXISTS (SELECT 1 FROM message_changes WHERE conversation = ?1 AND target = m.target AND seq >= m.seq)
            FROM messages m WHERE m.conversation = ?1 AND m.seq > ?2 AND m.seq <= ?3 AND m.target BETWEEN 1 AND ?4
            ORDER BY m.seq
            """
        return try readState(of: reader.partition) { state in
            let id = ConversationKey(partition: reader.partition, id: reader.conversation)
            guard let key = try ConversationKeys.select(id, state.db), let last = reader.history.last?.through else {
                return []
            }
            var found: [WithheldChange] = []
            let rows = try state.db.rows(sql, key, after, through, last)
            while found.count < limit, let row = try rows.next() {
                let change = try WithheldChange(seq: row.bits(0), target: row.bits(1), root: row.bits(2))
                // An event without a row in `message_changes` is a deletion that a user made only for themselves. It is
                // reported only if this reader has hidden that message.
                guard try row.integer(3) != 0 || reader.hidden.contains(change.target) else { continue }
                if reader.history.contains(where: { $0.contains(change.target) }) { found.append(change) }
            }
            return found
        }
    }

    /// Returns the users of the readers that pass a test. All readers must be of the same conversation, and are tested
    /// in one transaction.
    private func users(
        among readers: [ConversationReader], _ test: (MessageReader) throws -> (ConversationReader) throws -> Bool
    ) throws(StoreError) -> Set<UserID> {
        guard let first = readers.first else { return [] }
        return try readState(of: first.partition) { state in
            let id = ConversationKey(partition: first.partition, id: first.conversation)
            guard let key = try ConversationKeys.select(id, state.db) else { return [] }
            let matches = try test(MessageReader(state.db, first.partition, first.conversation, key))
            return Set(try readers.filter(matches).map(\.user))
        }
    }
}
