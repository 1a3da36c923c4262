import GRDB
package import RoostChat
package import RoostCore
package import RoostModel

extension TableStore {
    package func unreadReplies(for reader: ConversationReader) throws(StoreError) -> UInt64? {
        try withReplies(for: reader) { threads in
            try threads.followed().reduce(0) { sum, thread in
                var count: UInt64 = sum
                try threads.visitUnread(thread.root, read: thread.read) { _ in
                    count += 1
                    return true
                }
                return count
            }
        }
    }

    package func followedThreads(of reader: ConversationReader, onlyUnread: Bool) throws(StoreError) -> [ThreadPlace] {
        try withReplies(for: reader) { threads in
            try threads.followed().compactMap { root, read in
                var isWanted: Bool = !onlyUnread
                if onlyUnread {
                    try threads.visitUnread(root, read: read) { _ in
                        isWanted = true
                        return false
                    }
                }
                guard isWanted, let last = try threads.lastReply(to: root) else { return nil }
                return ThreadPlace(lastAt: last.sentAt, conversation: reader.conversation, root: root)
            }
        } ?? []
    }

    package func hasReplies(to root: UInt64, for reader: ConversationReader) throws(StoreError) -> Bool {
        try withReplies(for: reader) { try $0.lastReply(to: root) != nil } ?? false
    }

    package func thread(_ root: UInt64, for reader: ConversationReader, blocked: [UserID]) throws(StoreError)
        -> MemberThread
    {
        try withRows(of: reader.conversation, reader.partition) {
            try MemberThreads(reader, $0).thread(root, blocked: blocked)
        } ?? MemberThread(conversation: reader.conversation, seq: root)
    }

    package func followers(
        of root: UInt64, in conversation: ConversationID, partition: PartitionID
    ) throws(StoreError) -> [(user: UserID, read: UInt64)] {
        let sql: String = """
            SELECT user, max(read, coalesce(
                (SELECT read FROM thread_follows WHERE conversation = ?1 AND user = f.user AND root = ?3), 0))
            FROM thread_follows f INDEXED BY thread_follows_by_root
            WHERE conversation = ?1 AND root = ?2 AND is_following ORDER BY user
            """
        return try withRows(of: conversation, partition) { replies in
            let rows: RowCursor = try replies.db.rows(sql, replies.key, root, ThreadFollow.allThreads)
            var found: [(user: UserID, read: UInt64)] = []
            while let row = try rows.next() { found.append(try (UserID(row.uuid(0)), row.bits(1))) }
            return found
        } ?? []
    }

    package func follows(_ read: ArchivedFollowsRead, partition: PartitionID) throws(StoreError) -> [ArchivedFollow] {
        let table: CheckedTable = ThreadFollow.table
        let sql: String = table.select(
            """
            conversation = ?1 AND (user, root) > (coalesce(?2, x''), ?3) AND user <= coalesce(?4, ?5)
            ORDER BY user, root LIMIT ?6
            """)
        let (user, root): (UserID?, Int64) = (
            read.after?.user ?? read.user, read.after.map { Int64(clamping: $0.root) } ?? -1
        )
        let last: UserID = UserID(UUID128(high: .max, low: .max))
        return try withRows(of: read.conversation, partition) { replies in
            let rows: RowCursor = try replies.db.rows(
                sql, replies.key, user, root, read.user, last, ArchivedFollowsRead.limit)
            return try StateReader(replies.db, partition).all(table, rows) {
                try ArchivedFollow(
                    user: UserID($0.uuid(1)), root: $0.bits(2), isFollowing: $0.integer(3) != 0, read: $0.bits(4))
            }
        } ?? []
    }

    package func page(_ query: MessageQuery, inThread root: UInt64?) throws(StoreError) -> MessagePage {
        guard query.limit > 0, query.after < query.before else { return MessagePage() }
        return try withRows(of: query.conversation, query.partition) { replies in
            let reader: MessageReader = try MessageReader(replies.db, query.partition, query.conversation, replies.key)
            if let root { return try reader.page(query, ofThread: root) }
            guard try replies.exist() else { return try reader.page(query) }
            guard let selection = query.selection else { return try reader.mainLine(query, replies) }
            return try reader.page(query, of: selection) { try reader.mainLine($0, replies) }
        } ?? MessagePage()
    }

    /// Nil if the conversation has no replies.
    private func withReplies<Value>(
        for reader: ConversationReader, _ body: (MemberThreads) throws -> Value
    ) throws(StoreError) -> Value? {
        try withRows(of: reader.conversation, reader.partition) {
            try $0.exist() ? body(MemberThreads(reader, $0)) : nil
        } ?? nil
    }

    private func withRows<Value>(
        of conversation: ConversationID, _ partition: PartitionID, _ body: (ReplyRows) throws -> Value
    ) throws(StoreError) -> Value? {
        try readState(of: partition) { reader in
            try ConversationKeys.select(ConversationKey(partition: partition, id: conversation), reader.db).map {
                try body(ReplyRows(db: reader.db, partition: partition, key: $0))
            }
        }
    }
}

extension ReplyRows {
    fileprivate func exist() throws -> Bool {
        try db.firstInteger("SELECT 1 FROM thread_replies WHERE conversation = ? LIMIT 1", key) != nil
    }
}
