import GRDB
package import RoostChat
package import RoostCore
package import RoostModel

/// Reads single facts and special pages of a conversation, such as its last message, its mentions and its pins.
extension TableStore {
    package func lastMessage(_ query: MessageQuery, isConcerning: Bool) throws(StoreError) -> Message? {
        try read(query) { try $0.lastMessage(query, isConcerning: isConcerning) } ?? nil
    }

    package func lastConcerningTime(_ query: MessageQuery) throws(StoreError) -> Int64? {
        var bare = query
        bare.asksExtensions = false
        return try read(bare) { try $0.lastConcerning(bare)?.sentAt } ?? nil
    }

    package func mentions(of user: UserID, _ query: MessageQuery, blocked: Set<UserID>) throws(StoreError) -> UInt64 {
        try read(query) { try $0.mentions(of: user, query, blocked: blocked) } ?? 0
    }

    package func page(_ query: MessageQuery, mentioning user: UserID, where isWanted: (Message) -> Bool)
        throws(StoreError) -> MessagePage
    {
        try read(query) { try $0.page(query, mentioning: user, where: isWanted) } ?? MessagePage()
    }

    package func pinChanges(_ query: MessageQuery) throws(StoreError) -> MessagePage {
        try read(query) { try $0.pinChanges(query) } ?? MessagePage()
    }

    package func isPlain(_ query: MessageQuery) throws(StoreError) -> Bool {
        let sql = """
            SELECT 1 WHERE EXISTS (SELECT 1 FROM mentions WHERE conversation = ?1)
            OR EXISTS (SELECT 1 FROM expiring WHERE conversation = ?1 AND seq > ?2) OR \(StoredExtensions.presence) != 0
            """
        return try read(query) { try $0.db.firstInteger(sql, $0.key, query.after) == nil } ?? false
    }

    package func hasExpiringMessages(in conversation: ConversationID, partition: PartitionID) throws(StoreError) -> Bool
    {
        let sql = """
            SELECT 1 FROM expiring
            WHERE conversation = (SELECT key FROM conversation_keys WHERE partition = ? AND id = ?) LIMIT 1
            """
        return try readState(of: partition) { try $0.db.firstInteger(sql, partition, conversation) != nil }
    }

    private func read<Value>(_ query: MessageQuery, _ body: (MessageReader) throws -> Value) throws(StoreError)
        -> Value?
    {
        try readState(of: query.partition) { reader in
            let id = ConversationKey(partition: query.partition, id: query.conversation)
            guard query.after < query.before, let key = try ConversationKeys.select(id, reader.db) else { return nil }
            return try body(MessageReader(reader.db, query.partition, query.conversation, key))
        }
    }
}

extension MessageReader {
    /// The most expired messages that the search for a conversation's last message reads. Only the log entry of a
    /// deleted message says whether the message had expired. Beyond this limit, all deleted messages are skipped
    /// without reading their entries.
    private static let maxExpiredReads: Int = 64

    fileprivate func lastMessage(_ whole: MessageQuery, isConcerning: Bool) throws -> Message? {
        var query = whole
        var expired = 0
        while let message = try isConcerning ? lastConcerning(query) : page(query).messages.first?.message {
            guard message.expiresAt ?? .max <= query.time else { return message }
            query.before = message.seq
            expired += 1
            guard expired >= Self.maxExpiredReads else { continue }
            let gone = GoneMessages(db: db, key: key, time: query.time)
            guard query.after + 1 < query.before,
                let seq = try gone.lastKept(in: query.after + 1...query.before - 1, SeqSearch(db, partition, key))
            else { return nil }
            query.before = seq + 1
        }
        return nil
    }
}
