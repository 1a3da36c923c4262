import GRDB
internal import RoostChat
internal import RoostCore
import RoostModel

/// Reads one conversation's rows of `thread_replies`, which say in which thread each reply is.
///
/// A thread's *root* is the message that starts it, and the *main line* is the conversation outside of its threads. A
/// reply is an *aside* if it appears only in its thread, and not in the main line too.
struct ReplyRows: StoredExtension {
    /// A reply that is neither deleted nor expired, with the columns that the index `thread_replies_by_root` holds.
    struct Reply {
        var seq: UInt64
        var sender: UserID
        var sentAt: Int64
        var isAside: Bool

        /// Reads a row that begins with the columns `seq`, `sender`, `sent_at` and `is_aside`, in this order.
        init(_ row: Row) throws {
            seq = try row.bits(0)
            sender = UserID(try row.uuid(1))
            sentAt = try row.integer(2)
            isAside = try row.integer(3) != 0
        }
    }

    /// A reply that may have been deleted or have expired.
    struct StoredReply {
        var reply: Reply
        var goneAt: Int64
        /// The seq of the reply's deletion, or the reply's own seq if it is not deleted.
        var lastChange: UInt64

        /// Returns the columns that `init` reads, for a row `r` of `thread_replies`.
        static func columns(conversation: String) -> [String] {
            [
                "r.seq", "r.sender", "r.sent_at", "r.is_aside", "r.gone_at",
                lastChangeOfReply(conversation: conversation),
            ]
        }

        init(_ row: Row) throws {
            reply = try Reply(row)
            goneAt = try row.integer(4)
            lastChange = UInt64(clamping: try row.integer(5))
        }
    }

    static var table: CheckedTable { ThreadReplyRow.table }
    static let losses: [String: String] = [
        table.name: "a reply's place in the list and the count of a thread",
        ThreadFollow.table.name: "a member's read mark and their choice to follow a thread",
        ThreadSighting.table.name: "the note of which replies a member has seen in a thread",
    ]
    /// The most replies that `countEver`, `uncounted` and the search for a last message examine. Older replies that are
    /// also in the main line count as unread, and the search falls back to the main line's last message.
    static let maxCounted: Int = 10_000

    let db: Database
    let partition: PartitionID
    let key: Int64

    /// Returns the seq of the conversation's last reply, or 0 if there is none.
    func lastSeq() throws -> UInt64 {
        let sql = "SELECT seq FROM thread_replies WHERE conversation = ? ORDER BY seq DESC LIMIT 1"
        return UInt64(clamping: try db.firstInteger(sql, key) ?? 0)
    }

    // MARK: One thread

    /// Visits a thread's replies above the seq `after` that the query's reader can read, newest first, until `body`
    /// returns false.
    func visit(_ root: UInt64, after: UInt64 = 0, _ query: MessageQuery, _ body: (Reply) throws -> Bool) throws {
        let sql = """
            SELECT seq, sender, sent_at, is_aside FROM thread_replies INDEXED BY thread_replies_by_root
            WHERE conversation = ? AND root = ? AND seq > ? AND seq <= ? AND gone_at > ? ORDER BY seq DESC
            """
        let first = max(after, query.readable.first?.after ?? 0)
        let rows = try db.rows(sql, key, root, first, Self.end(of: query), query.time)
        while let row = try rows.next() {
            guard Self.isReadable(try row.bits(0), query) else { continue }
            guard try body(Reply(row)) else { return }
        }
    }

    private static func isReadable(_ seq: UInt64, _ query: MessageQuery) -> Bool {
        (query.readable.isEmpty || query.readable.contains { $0.contains(seq) }) && !query.hidden.contains(seq)
    }

    /// Returns the highest seq that the query may see. The tables may be ahead of the state from which the query was
    /// made. A root's summary of replies and its revision must both stop at this seq, or two different copies of the
    /// root would have the same revision.
    private static func end(of query: MessageQuery) -> UInt64 {
        min(query.changesEnd, query.readable.last?.through ?? .max, UInt64(Int64.max))
    }

    func summary(of root: UInt64, _ query: MessageQuery) throws -> ThreadSummary? {
        var found: ThreadSummary?
        try visit(root, query) { reply in
            Self.count(reply, in: &found)
            return true
        }
        return found
    }

    /// Summarises a thread from its replies that were read ahead. `replies` must hold all of them, newest first.
    private static func summary(of replies: [StoredReply], _ query: MessageQuery) -> ThreadSummary? {
        var found: ThreadSummary?
        for stored in replies where stored.goneAt > query.time && stored.reply.seq <= end(of: query) {
            if isReadable(stored.reply.seq, query) { count(stored.reply, in: &found) }
        }
        return found
    }

    /// Adds a reply to a summary. The reply must be older than those that the summary already has.
    private static func count(_ reply: Reply, in found: inout ThreadSummary?) {
        var summary = found.take() ?? ThreadSummary(count: 0, lastSeq: reply.seq, lastAt: reply.sentAt, users: [])
        summary.count += 1
        if summary.users.count < ThreadSummary.maxUsers, !summary.users.contains(reply.sender) {
            summary.users.append(reply.sender)
        }
        found = summary
    }

    /// Counts a thread's replies up to the last seq that the query's reader can read, including deleted and expired
    /// replies.
    func countEver(of root: UInt64, _ query: MessageQuery) throws -> Int {
        let sql = """
            SELECT count(*) FROM (
                SELECT 1 FROM thread_replies INDEXED BY thread_replies_by_root
                WHERE conversation = ? AND root = ? AND seq <= ? LIMIT ?)
            """
        return Int(try db.firstInteger(sql, key, root, Self.end(of: query), Self.maxCounted) ?? 0)
    }

    func add(to message: inout Message, _ query: MessageQuery, _ related: RelatedRows?) throws {
        guard message.details?.thread == nil else { return }
        let known = related?.replies(to: message.seq)
        if known?.isEmpty == true { return }
        let summary: ThreadSummary? = try known.map { Self.summary(of: $0, query) } ?? summary(of: message.seq, query)
        if query.maxRevision > 0 { message.revisedAt = try lastChange(ofThread: message.seq, query, known) }
        guard let summary else { return }
        var details = message.details ?? MessageDetails()
        details.replies = summary
        message.details = details
    }

    /// Returns an SQL expression for `StoredReply.lastChange` of the row `r`.
    private static func lastChangeOfReply(conversation: String) -> String {
        """
        iif(r.gone_at > 0, r.seq, coalesce((
            SELECT seq FROM message_changes
            WHERE conversation = \(conversation) AND target = r.seq AND kind = \(ChangeKind.delete.rawValue)), r.seq))
        """
    }

    private static let selectLastChange: String = """
        SELECT max(\(lastChangeOfReply(conversation: "?1")))
        FROM (
            SELECT seq, gone_at FROM thread_replies INDEXED BY thread_replies_by_root
            WHERE conversation = ?1 AND root = ?2 AND seq > ?3 AND seq <= ?4) r
        HAVING count(*) > 0
        """

    /// Returns the seq of the last event that has added a reply to the thread, or has deleted a reply for the query's
    /// reader.
    /// - Parameter known: all replies of the thread, if they were read ahead.
    private func lastChange(ofThread root: UInt64, _ query: MessageQuery, _ known: [StoredReply]?) throws -> UInt64 {
        // Only the reader's readable ranges count, because a reader is not told of changes to replies that were sent
        // while they were not a member.
        var shared: Int64 = 0
        for range in query.readable.isEmpty ? [SeqRange(after: 0, through: nil)] : query.readable {
            let end = min(range.through ?? .max, Self.end(of: query))
            guard end > root else { continue }
            let newest: Int64? =
                if let known {
                    known.filter { $0.reply.seq > range.after && $0.reply.seq <= end }.map {
                        Int64(clamping: $0.lastChange)
                    }.max()
                } else {
                    try db.firstInteger(Self.selectLastChange, key, root, range.after, end)
                }
            shared = max(shared, newest ?? 0)
        }
        guard shared > 0 else { return 0 }
        guard let user = query.wanted.reader, !query.hidden.isEmpty else { return UInt64(clamping: shared) }
        let own = "SELECT hid_at FROM thread_sightings WHERE conversation = ? AND user = ? AND root = ?"
        return UInt64(clamping: max(shared, try db.firstInteger(own, key, user, root) ?? 0))
    }

    // MARK: The main line

    /// An SQL expression for the result of `asides(in:)` in the conversation ?1, from the seq ?2 through ?3. It is NULL
    /// if that range has no replies.
    private static let asidesInRange: String = """
        (SELECT asides FROM thread_replies WHERE conversation = ?1 AND seq BETWEEN ?2 AND ?3 ORDER BY seq DESC LIMIT 1)
        - (SELECT asides - is_aside FROM thread_replies WHERE conversation = ?1 AND seq BETWEEN ?2 AND ?3 ORDER BY seq LIMIT 1)
        """
    private static let selectAsides: String = "SELECT " + asidesInRange

    /// An SQL expression for the number of asides in the conversation ?1, from the seq ?2 through ?3. It is NULL if a
    /// reply there is also in the main line. Unread counts then differ between users, because such a reply is not
    /// unread for its sender, or for those who have seen it in its thread.
    static let uncountedForAll: String = """
        iif(EXISTS (
            SELECT 1 FROM thread_replies INDEXED BY thread_replies_in_main
            WHERE conversation = ?1 AND seq BETWEEN ?2 AND ?3 AND NOT is_aside), NULL, max(0, coalesce(\(asidesInRange), 0)))
        """

    /// Returns the number of asides in the range, including deleted asides.
    func asides(in range: ClosedRange<UInt64>) throws -> UInt64 {
        guard let row = try db.rows(Self.selectAsides, key, range.lowerBound, range.upperBound).next(), !row.isNull(0)
        else {
            return 0
        }
        return UInt64(clamping: try row.integer(0))
    }

    func isCounted(_ seq: UInt64, for user: UserID) throws -> Bool { try uncounted(in: seq...seq, for: user) == 0 }

    /// Returns how many replies in the range do not count as unread in the user's main line. These are the asides, the
    /// user's own replies, and the replies that the user has seen in their threads.
    func uncounted(in range: ClosedRange<UInt64>, for user: UserID) throws -> UInt64 {
        let sql = """
            SELECT r.seq, r.sender, \(Self.seen(by: "?2", in: "r.root"))
            FROM thread_replies r INDEXED BY thread_replies_in_main
            WHERE r.conversation = ?1 AND r.seq BETWEEN ?3 AND ?4 AND NOT r.is_aside ORDER BY r.seq DESC LIMIT ?5
            """
        var count = try asides(in: range)
        var member = Attention.Member(user)
        let rows = try db.rows(sql, key, user, range.lowerBound, range.upperBound, Self.maxCounted)
        while let row = try rows.next() {
            member.thread.seen = try row.bits(2)
            let reply = try Attention.Subject(seq: row.bits(0), sender: UserID(row.uuid(1)))
            if Attention(to: reply, of: member) == .nothing { count += 1 }
        }
        return count
    }

    /// Returns an SQL expression for the seq up to which the user has seen a thread of the conversation ?1
    /// (`Attention.ThreadPart.seen`). The user's read mark for all threads counts only if the user follows this thread.
    static func seen(by user: String, in root: String) -> String {
        """
        max(\(sighted(by: user, in: root)), coalesce((
            SELECT every.read FROM thread_follows every, thread_follows one
            WHERE every.conversation = ?1 AND every.user = \(user) AND every.root = \(ThreadFollow.allThreads)
            AND one.conversation = ?1 AND one.user = \(user) AND one.root = \(root) AND one.is_following), 0))
        """
    }

    /// Returns an SQL expression for the last seq that the user has read or written in the thread itself.
    static func sighted(by user: String, in root: String) -> String {
        "coalesce((SELECT seen FROM thread_sightings WHERE conversation = ?1 AND user = \(user) AND root = \(root)), 0)"
    }

    /// Deletes the rows of the messages in the range. A thread's followers and read marks are deleted once its root and
    /// all its replies are gone.
    func forget(_ range: ClosedRange<UInt64>) throws {
        for table in [ThreadFollow.table.name, ThreadSighting.table.name] {
            try db.run(
                """
                DELETE FROM \(table) WHERE conversation = ?1 AND root IN (
                    SELECT root FROM thread_replies WHERE conversation = ?1 AND seq BETWEEN ?2 AND ?3
                    UNION SELECT root FROM \(table) WHERE conversation = ?1 AND root BETWEEN ?2 AND ?3)
                AND NOT EXISTS (
                    SELECT 1 FROM thread_replies r WHERE r.conversation = ?1 AND r.root = \(table).root
                    AND r.seq NOT BETWEEN ?2 AND ?3)
                """, key, range.lowerBound, range.upperBound)
        }
        try db.run(
            "DELETE FROM thread_replies WHERE conversation = ? AND seq BETWEEN ? AND ?", key, range.lowerBound,
            range.upperBound)
    }
}
