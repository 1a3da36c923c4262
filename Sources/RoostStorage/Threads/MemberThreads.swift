import GRDB
internal import RoostChat
internal import RoostCore
import RoostModel

/// The threads of one conversation, as one member sees them.
struct MemberThreads {
    /// If the member follows no more threads than this, all of them count. Otherwise only the conversation's newest
    /// replies do (`ReplyRows.maxCounted`), and a list has the newest so many of their threads.
    private static let maxFollowed: Int = 1_000

    private let reader: ConversationReader
    private let replies: ReplyRows
    private let query: MessageQuery
    /// No reply up to this seq is unread in any thread.
    private let floor: UInt64

    init(_ reader: ConversationReader, _ replies: ReplyRows) throws {
        (self.reader, self.replies, query) = (reader, replies, reader.newest(in: reader.received))
        floor = max(reader.received.after, try Self.follow(ThreadFollow.allThreads, reader, replies)?.read ?? 0)
    }

    private static func follow(_ root: UInt64, _ reader: ConversationReader, _ replies: ReplyRows) throws
        -> ThreadFollow?
    {
        try replies.db.row(ThreadFollow.table, of: replies.partition, key: replies.key, reader.user, root)
            .map { try ThreadFollow(columns: $0, in: reader.conversation) }
    }

    // MARK: Which threads

    private func followsMany() throws -> Bool {
        let sql: String = """
            SELECT 1 FROM thread_follows WHERE conversation = ? AND user = ? AND is_following LIMIT 1 OFFSET ?
            """
        return try replies.db.firstInteger(sql, replies.key, reader.user, Self.maxFollowed) != nil
    }

    /// The roots of the threads that the member follows.
    func followed() throws -> [UInt64] {
        let few: String = "SELECT root FROM thread_follows WHERE conversation = ?1 AND user = ?2 AND is_following"
        let many: String = """
            SELECT r.root FROM \(Self.newestReplies) GROUP BY r.root ORDER BY max(r.seq) DESC LIMIT \(Self.maxFollowed)
            """
        let rows: RowCursor = try replies.db.rows(followsMany() ? many : few, replies.key, reader.user)
        var roots: [UInt64] = []
        while let row = try rows.next() { roots.append(try row.bits(0)) }
        return roots
    }

    func lastReply(to root: UInt64) throws -> ReplyRows.Reply? {
        var last: ReplyRows.Reply?
        // To `ReplyRows`, a query without ranges means all replies, but a member without any can read none.
        guard !reader.history.isEmpty else { return nil }
        try replies.visit(root, query) {
            last = $0
            return false
        }
        return last
    }

    // MARK: Counting

    /// Joins the conversation's newest replies `r` with the rows `f` by which the user ?2 follows them.
    private static let newestReplies: String = """
        (SELECT * FROM thread_replies WHERE conversation = ?1 ORDER BY seq DESC LIMIT \(ReplyRows.maxCounted)) r
        CROSS JOIN thread_follows f ON f.conversation = ?1 AND f.user = ?2 AND f.root = r.root AND f.is_following
        """
    /// The same join, for all replies in the threads that the user follows.
    private static let followedReplies: String = """
        thread_follows f CROSS JOIN thread_replies r INDEXED BY thread_replies_by_root
        ON f.conversation = ?1 AND f.user = ?2 AND f.is_following AND r.conversation = ?1 AND r.root = f.root
        """

    private static func selectUnread(from join: String, and condition: String = "1") -> String {
        """
        SELECT r.root, r.seq, r.sender, r.is_aside, max(f.read, \(ReplyRows.sighted(by: "?2", in: "r.root"))),
        EXISTS (SELECT 1 FROM mentions WHERE conversation = ?1 AND user IN (?2, ?6) AND seq = r.seq)
        FROM \(join) WHERE r.seq > max(f.read, ?3) AND r.seq <= ?4 AND r.gone_at > ?5 AND \(condition)
        ORDER BY r.seq DESC LIMIT \(ReplyRows.maxCounted)
        """
    }

    private static let selectUnreadOfFew: String = selectUnread(from: followedReplies, and: "?7 = 0")
    private static let selectUnreadOfMany: String = selectUnread(from: newestReplies, and: "?7 = 0")
    private static let selectUnreadOfOne: String = selectUnread(from: followedReplies, and: "f.root = ?7")

    /// Counts with one query, by root. Threads with nothing unread are left out.
    /// - Parameter root: nil stands for all threads that the member follows.
    func counts(of root: UInt64? = nil, blocked: [UserID]) throws -> [UInt64: ThreadCounts] {
        let sql: String =
            try root != nil ? Self.selectUnreadOfOne : followsMany() ? Self.selectUnreadOfMany : Self.selectUnreadOfFew
        let rows: RowCursor = try replies.db.rows(
            sql, replies.key, reader.user, floor, reader.received.through ?? 0, reader.time, UserID.everybody, root ?? 0
        )
        var (counts, member): ([UInt64: ThreadCounts], Attention.Member) = ([:], .init(reader, blocked: blocked))
        while let row = try rows.next() {
            var reply = try Attention.Subject(seq: row.bits(1), sender: UserID(row.uuid(2)))
            (reply.isInMainLine, reply.mentionsMember) = try (row.integer(3) == 0, row.integer(5) != 0)
            member.thread = Attention.ThreadPart(isFollowing: true, read: max(floor, try row.bits(4)))
            let attention = Attention(to: reply, of: member)
            guard attention != .nothing else { continue }
            let root: UInt64 = try row.bits(0)
            counts[root, default: ThreadCounts()].unread.add(attention)
            if reply.isInMainLine { counts[root]?.alsoInMain += 1 }
        }
        return counts
    }

    func thread(_ root: UInt64, blocked: [UserID]) throws -> MemberThread {
        var thread = MemberThread(conversation: reader.conversation, seq: root)
        if !reader.history.isEmpty { thread.replies = try replies.summary(of: root, query) }
        // What the member has read without following is only in their sighting.
        let sql: String = "SELECT " + ReplyRows.sighted(by: "?2", in: "?3")
        thread.readSeq = try replies.db.rows(sql, replies.key, reader.user, root).next()?.bits(0) ?? 0
        guard let follow = try Self.follow(root, reader, replies) else { return thread }
        (thread.isFollowing, thread.readSeq) = (follow.isFollowing, max(follow.read, floor, thread.readSeq))
        let unread: UnreadCount = try counts(of: root, blocked: blocked)[root]?.unread ?? UnreadCount()
        (thread.unread, thread.mentions) = (unread.messages, unread.mentions)
        return thread
    }
}
