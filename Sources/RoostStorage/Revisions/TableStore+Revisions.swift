import GRDB
package import RoostChat
internal import RoostCore
package import RoostModel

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
        let sql: String = """
            SELECT 1 WHERE EXISTS (SELECT 1 FROM mentions WHERE conversation = ?1 AND user = ?2 AND seq > ?3)
            OR EXISTS (SELECT 1 FROM thread_follows WHERE conversation = ?1 AND user = ?2)
            OR EXISTS (SELECT 1 FROM thread_sightings WHERE conversation = ?1 AND user = ?2)
            """
        return try users(among: readers) { messages in
            { try messages.db.firstInteger(sql, messages.key, $0.user, $0.read) != nil }
        }
    }

    /// Tests the readers of one conversation in one transaction.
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
