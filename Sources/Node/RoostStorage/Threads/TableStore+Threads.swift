import GRDB
package import RoostChat
package import RoostCore
package import RoostModel

/// The store's reads for threads: their unread counts, their followers, and pages of their replies.
extension TableStore {
    package func threadCounts(for reader: ConversationReader, blocked: [UserID]) throws(StoreError) -> ThreadCounts {
        try withReplies(for: reader) { threads in
            try threads.counts(blocked: blocked).values.reduce(into: ThreadCounts()) { sum, thread in
                sum.unread.messages += thread.unread.messages
                sum.unread.mentions += thread.unread.mentions
                sum.alsoInMain += thread.alsoInMain
                sum.mentionsAlsoInMain += thread.mentionsAlsoInMain
            }
        } ?? ThreadCounts()
    }

    package func followedThreads(of reader: ConversationReader, onlyUnread: Bool) throws(StoreError) -> [ThreadPlace] {
        try withReplies(for: reader) { threads in
            try (onlyUnread ? Array(threads.counts(blocked: []).keys) : threads.followed()).compactMap { root in
                try threads.lastReply(to: root).map {
                    ThreadPlace(lastAt: $0.sentAt, conversation: reader.conversation, root: root)
                }
            }
        } ?? []
    }

    package func hasReplies(to root: UInt64, for reader: ConversationReader) throws(StoreError) -> Bool {
        try withReplies(for: reader) { try $0.lastReply(to: root) != nil } ?? false
    }

    package func thread(_ root: UInt64, for reader: ConversationReader, blocked: [UserID]) throws(StoreError)
        -> MemberThread
    {
        try withReplies(for: reader) { try $0.thread(root, blocked: blocked) }
            ?? MemberThread(conversation: reader.conversation, seq: root)
    }

    package func participants(
        in root: UInt64, of conversation: ConversationID, partition: PartitionID
    ) throws(StoreError) -> [UserID: Attention.ThreadPart] {
        let sql = """
            SELECT p.user, coalesce(f.is_following, 0), coalesce(f.read, 0), \(ReplyRows.seen(by: "p.user", in: "?2"))
            FROM (
                SELECT user FROM thread_follows INDEXED BY thread_follows_by_root
                WHERE conversation = ?1 AND root = ?2 AND is_following
                UNION SELECT user FROM thread_sightings INDEXED BY thread_sightings_by_root
                WHERE conversation = ?1 AND root = ?2) p
            LEFT JOIN thread_follows f ON f.conversation = ?1 AND f.user = p.user AND f.root = ?2
            """
        return try withRows(of: conversation, partition) { replies in
            let rows = try replies.db.rows(sql, replies.key, root)
            var found: [UserID: Attention.ThreadPart] = [:]
            while let row = try rows.next() {
                let seen = try row.bits(3)
                found[UserID(try row.uuid(0))] = try Attention.ThreadPart(
                    isFollowing: row.integer(1) != 0, read: max(row.bits(2), seen), seen: seen)
            }
            return found
        } ?? [:]
    }

    package func follows(_ read: ArchivedFollowsRead, partition: PartitionID) throws(StoreError) -> [ArchivedFollow] {
        let after = read.after.map { ($0.user, $0.root) }
        return try page(of: ThreadFollow.table, in: read.conversation, partition, for: read.user, after: after) {
            try ArchivedFollow(
                user: UserID($0.uuid(1)), root: $0.bits(2), isFollowing: $0.integer(3) != 0, read: $0.bits(4))
        }
    }

    package func sightings(_ read: ArchivedSightingsRead, partition: PartitionID) throws(StoreError) -> [ThreadMark] {
        let after = read.after.map { ($0.user, $0.root) }
        return try page(of: ThreadSighting.table, in: read.conversation, partition, for: read.user, after: after) {
            try ThreadMark(user: UserID($0.uuid(1)), conversation: read.conversation, root: $0.bits(2), seq: $0.bits(3))
        }
    }

    /// Reads a page of a table whose key is a conversation, a user and the seq of a thread's root.
    private func page<Value>(
        of table: CheckedTable, in conversation: ConversationID, _ partition: PartitionID, for user: UserID?,
        after: (user: UserID, root: UInt64)?, _ value: (Row) throws -> Value
    ) throws(StoreError) -> [Value] {
        let sql = table.select(
            """
            conversation = ?1 AND (user, root) > (coalesce(?2, x''), ?3) AND user <= coalesce(?4, ?5)
            ORDER BY user, root LIMIT ?6
            """)
        let root = after.map { Int64(clamping: $0.root) } ?? -1
        let lastUser = UserID(UUID128(high: .max, low: .max))
        return try withRows(of: conversation, partition) { replies in
            let rows = try replies.db.rows(
                sql, replies.key, after?.user ?? user, root, user, lastUser, ArchivedFollowsRead.limit)
            return try StateReader(replies.db, partition).all(table, rows, value)
        } ?? []
    }

    package func page(_ query: MessageQuery, inThread root: UInt64?) throws(StoreError) -> MessagePage {
        guard query.limit > 0, query.after < query.before else { return MessagePage() }
        return try withRows(of: query.conversation, query.partition) { replies in
            let reader = try MessageReader(replies.db, query.partition, query.conversation, replies.key)
            if let root { return try reader.page(query, ofThread: root) }
            guard reader.hasReplies else { return try reader.page(query) }
            guard let selection = query.selection else { return try reader.mainLine(query, replies) }
            return try reader.page(query, of: selection) { try reader.mainLine($0, replies) }
        } ?? MessagePage()
    }

    /// Runs `body` on the threads of the reader's conversation. Returns nil if the tables lack the conversation.
    private func withReplies<Value>(
        for reader: ConversationReader, _ body: (MemberThreads) throws -> Value
    ) throws(StoreError) -> Value? {
        try readState(of: reader.partition) { state in
            guard let key = try state.key(of: reader.conversation) else { return nil }
            let replies = ReplyRows(db: state.db, partition: reader.partition, key: key)
            return try body(MemberThreads(reader, replies, tails: state.threadTails ?? ThreadTails()))
        }
    }

    private func withRows<Value>(
        of conversation: ConversationID, _ partition: PartitionID, _ body: (ReplyRows) throws -> Value
    ) throws(StoreError) -> Value? {
        try readState(of: partition) { reader in
            try reader.key(of: conversation).map {
                try body(ReplyRows(db: reader.db, partition: partition, key: $0))
            }
        }
    }
}
