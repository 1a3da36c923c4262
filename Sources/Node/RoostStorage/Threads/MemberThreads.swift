import GRDB
internal import RoostChat
internal import RoostCore
import RoostModel

/// Lists and counts the threads of one conversation, as one member sees them.
///
/// A thread's *root* is the message that starts it, and a *mark* is the seq up to which the member has read. The *main
/// line* is the conversation outside of its threads. A reply is an *aside* if it appears only in its thread, and not in
/// the main line too.
struct MemberThreads {
    private let reader: ConversationReader
    private let replies: ReplyRows
    private let tails: ThreadTails
    private let query: MessageQuery
    /// The member's mark that applies to all threads of the conversation.
    private let allRead: UInt64
    /// No reply up to this seq is unread in any thread.
    private let floor: UInt64

    init(_ reader: ConversationReader, _ replies: ReplyRows, tails: ThreadTails) throws {
        self.tails = tails
        self.reader = reader
        self.replies = replies
        query = reader.newest(in: reader.received)
        allRead = try Self.follow(ThreadFollow.allThreads, reader, replies)?.read ?? 0
        floor = max(reader.received.after, allRead)
    }

    private static func follow(_ root: UInt64, _ reader: ConversationReader, _ replies: ReplyRows) throws
        -> ThreadFollow?
    {
        try replies.db.row(ThreadFollow.table, of: replies.partition, key: replies.key, reader.user, root)
            .map { try ThreadFollow(columns: $0, in: reader.conversation) }
    }

    // MARK: Which threads

    /// Returns the roots of the threads that the member follows.
    func followed() throws -> [UInt64] {
        let sql = "SELECT root FROM thread_follows WHERE conversation = ?1 AND user = ?2 AND is_following"
        let rows = try replies.db.rows(sql, replies.key, reader.user)
        var roots: [UInt64] = []
        while let row = try rows.next() { roots.append(try row.bits(0)) }
        return roots
    }

    func lastReply(to root: UInt64) throws -> ReplyRows.Reply? {
        var last: ReplyRows.Reply?
        // `ReplyRows` treats a query without readable ranges as allowing all replies, but a member without such ranges
        // can read nothing.
        guard !reader.history.isEmpty else { return nil }
        try replies.visit(root, query) {
            last = $0
            return false
        }
        return last
    }

    // MARK: Counting

    /// SQL that joins the rows `f` by which the user ?2 follows threads with the replies `r` in those threads.
    private static let followedReplies: String = """
        thread_follows f CROSS JOIN thread_replies r INDEXED BY thread_replies_by_root
        ON f.conversation = ?1 AND f.user = ?2 AND f.is_following AND r.conversation = ?1 AND r.root = f.root
        """

    private static func selectUnread(from join: String, and condition: String = "1") -> String {
        """
        SELECT r.root, r.seq, r.sender, r.is_aside, max(f.read, \(ReplyRows.sighted(by: "?2", in: "r.root"))),
        EXISTS (SELECT 1 FROM mentions WHERE conversation = ?1 AND user IN (?2, ?6) AND seq = r.seq)
        FROM \(join) WHERE r.seq > max(f.read, ?3) AND r.seq <= ?4 AND r.gone_at > ?5 AND \(condition)
        """
    }

    /// SQL that joins `r` and `f` like `followedReplies`, but only for the replies that are also in the main line.
    private static let repliesInMain: String = """
        thread_replies r INDEXED BY thread_replies_in_main CROSS JOIN thread_follows f
        ON r.conversation = ?1 AND NOT r.is_aside AND r.seq > ?3
        AND f.conversation = ?1 AND f.user = ?2 AND f.root = r.root AND f.is_following
        """
    /// SQL that joins `r` and `f` like `followedReplies`, but only for the asides that mention the user or everybody.
    private static let mentioningReplies: String = """
        (SELECT DISTINCT seq FROM mentions WHERE conversation = ?1 AND user IN (?2, ?6) AND seq > ?3) m
        CROSS JOIN thread_replies r ON r.conversation = ?1 AND r.seq = m.seq AND r.is_aside
        CROSS JOIN thread_follows f ON f.conversation = ?1 AND f.user = ?2 AND f.root = r.root AND f.is_following
        """

    private static let selectUnreadOfAll: String = selectUnread(from: followedReplies, and: "?7 = 0")
    private static let selectUnreadOfOne: String = selectUnread(from: followedReplies, and: "f.root = ?7")
    private static let selectUnreadInMain: String = selectUnread(from: repliesInMain, and: "?7 IN (0, f.root)")
    private static let selectUnreadMentions: String = selectUnread(from: mentioningReplies, and: "?7 IN (0, f.root)")

    /// Returns the SQL condition that the reply `r` is an unread aside in the followed thread `f`: it lies above the
    /// mark, is neither deleted nor expired, and was sent by somebody else.
    private static func isUnreadAside(floor: String) -> String {
        """
        r.conversation = ?1 AND r.root = f.root AND r.seq <= ?4
        AND r.seq > max(f.read, \(floor), \(ReplyRows.sighted(by: "?2", in: "f.root")))
        AND r.gone_at > ?5 AND r.sender != ?2 AND r.is_aside
        """
    }

    /// Selects the number of unread asides in all followed threads. The remaining columns are the row with the member's
    /// mark for all threads.
    private static let selectUnreadAsides: String = """
        SELECT (
            SELECT count(*) FROM thread_follows f CROSS JOIN thread_replies r INDEXED BY thread_replies_by_root
            WHERE f.conversation = ?1 AND f.user = ?2 AND f.is_following
            AND \(isUnreadAside(floor: "?3, coalesce(every.read, 0)"))),
        \(ThreadFollow.table.selected(as: "every")) FROM (SELECT 1) LEFT JOIN thread_follows every
        ON every.conversation = ?1 AND every.user = ?2 AND every.root = \(ThreadFollow.allThreads)
        """

    /// Returns the number of unread asides in all threads that the member follows, or nil if one statement cannot tell.
    static func unreadAsides(of reader: ConversationReader, key: Int64, _ db: Database) throws -> UInt64? {
        let rows = try db.rows(
            selectUnreadAsides, key, reader.user, reader.received.after, reader.received.through ?? 0, reader.time)
        guard let row = try rows.next() else { return nil }
        var joined = JoinedRow(row.columns(from: 1), of: reader.partition)
        _ = try joined.next(ThreadFollow.table)
        let count = try row.bits(0)
        return count == 0 || reader.hidden.isEmpty ? count : nil
    }

    /// Returns SQL that selects a row for each followed thread with a reply above its mark. The columns are the root,
    /// the mark, the number of unread asides up to `ThreadTails.shortBacklog`, and the seq above which they lie.
    private static func selectBehind(_ condition: String) -> String {
        """
        SELECT f.root, f.read, (
            SELECT count(*) FROM (
                SELECT 1 FROM thread_replies r INDEXED BY thread_replies_by_root WHERE \(isUnreadAside(floor: "?3"))
                LIMIT \(ThreadTails.shortBacklog))),
        max(f.read, ?3, \(ReplyRows.sighted(by: "?2", in: "f.root")))
        FROM thread_follows f WHERE f.conversation = ?1 AND f.user = ?2 AND f.is_following AND \(condition) AND EXISTS (
            SELECT 1 FROM thread_replies INDEXED BY thread_replies_by_root
            WHERE conversation = ?1 AND root = f.root AND seq > max(f.read, ?3))
        """
    }

    private static let selectAllBehind: String = selectBehind("?6 = 0")
    private static let selectOneBehind: String = selectBehind("f.root = ?6")

    /// Returns the unread counts of threads, keyed by root. Threads with nothing unread are left out.
    /// - Parameter root: the only thread to count, or nil for all threads that the member follows.
    func counts(of root: UInt64? = nil, blocked: [UserID]) throws -> [UInt64: ThreadCounts] {
        try countInIndex(of: root, blocked: blocked)
            ?? judge(root == nil ? Self.selectUnreadOfAll : Self.selectUnreadOfOne, after: floor, root, blocked)
    }

    /// Computes `counts` the fast way. Most replies are unread simply because they lie above the mark, so SQLite counts
    /// them without returning their rows. Returns nil if the member has hidden a message above a mark.
    private func countInIndex(of root: UInt64?, blocked: [UserID]) throws -> [UInt64: ThreadCounts]? {
        let rows = try replies.db.rows(
            root == nil ? Self.selectAllBehind : Self.selectOneBehind, replies.key, reader.user, floor,
            reader.received.through ?? 0, reader.time, root ?? 0)
        var asides: [UInt64: UInt64] = [:]
        var total: UInt64 = 0
        var start: UInt64 = .max
        while let row = try rows.next() {
            let thread = try row.bits(0)
            var count = try row.bits(2)
            if count == ThreadTails.shortBacklog {
                count = try tails.countAsides(of: thread, after: row.bits(3), for: reader, in: replies)
            }
            asides[thread] = count
            total += count
            start = min(start, max(floor, try row.bits(1)))
        }
        guard !asides.isEmpty else { return [:] }
        guard reader.hidden.allSatisfy({ $0 <= start }) else { return nil }
        var counts = try judge(Self.selectUnreadInMain, after: max(start, reader.read), root, blocked)
        let mentioning = try total > 0 ? judge(Self.selectUnreadMentions, after: start, root, blocked) : [:]
        for (root, count) in asides where count > 0 {
            counts[root, default: ThreadCounts()].unread.messages += count
            counts[root]?.unread.mentions += mentioning[root]?.unread.mentions ?? 0
        }
        return counts
    }

    /// Counts the replies that the statement selects one by one, keyed by root. `Attention` decides whether each reply
    /// is unread or a mention for the member.
    private func judge(_ sql: String, after start: UInt64, _ root: UInt64?, _ blocked: [UserID]) throws
        -> [UInt64: ThreadCounts]
    {
        let rows = try replies.db.rows(
            sql, replies.key, reader.user, start, reader.received.through ?? 0, reader.time, UserID.everybody, root ?? 0
        )
        var counts: [UInt64: ThreadCounts] = [:]
        var member: Attention.Member = .init(reader, blocked: blocked)
        while let row = try rows.next() {
            var reply = try Attention.Subject(seq: row.bits(1), sender: UserID(row.uuid(2)))
            reply.isInMainLine = try row.integer(3) == 0
            reply.mentionsMember = try row.integer(5) != 0
            member.thread = Attention.ThreadPart(isFollowing: true, read: max(floor, try row.bits(4)))
            let attention = Attention(to: reply, of: member)
            guard attention != .nothing else { continue }
            let root = try row.bits(0)
            counts[root, default: ThreadCounts()].unread.add(attention)
            if reply.isInMainLine { counts[root]?.alsoInMain += 1 }
            if reply.isInMainLine, attention == .mention { counts[root]?.mentionsAlsoInMain += 1 }
        }
        return counts
    }

    func thread(_ root: UInt64, blocked: [UserID]) throws -> MemberThread {
        var thread = MemberThread(conversation: reader.conversation, seq: root)
        if !reader.history.isEmpty { thread.replies = try replies.summary(of: root, query) }
        // How far the member has read a thread without following it is recorded only in the table `thread_sightings`.
        let sql = "SELECT " + ReplyRows.sighted(by: "?2", in: "?3")
        thread.readSeq = try max(allRead, replies.db.rows(sql, replies.key, reader.user, root).next()?.bits(0) ?? 0)
        guard let follow = try Self.follow(root, reader, replies) else { return thread }
        thread.isFollowing = follow.isFollowing
        thread.readSeq = max(follow.read, floor, thread.readSeq)
        let unread: UnreadCount = try counts(of: root, blocked: blocked)[root]?.unread ?? UnreadCount()
        thread.unread = unread.messages
        thread.mentions = unread.mentions
        return thread
    }
}
