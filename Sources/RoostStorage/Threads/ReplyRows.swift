import GRDB
internal import RoostChat
internal import RoostCore
import RoostModel

/// The replies of one conversation.
struct ReplyRows: StoredExtension {
    /// A live reply, as the index `thread_replies_by_root` has it.
    struct Reply {
        var seq: UInt64
        var sender: UserID
        var sentAt: Int64
        var isAside: Bool

        /// - Parameter row: begins with these four columns, in this order.
        init(_ row: Row) throws {
            seq = try row.bits(0)
            sender = UserID(try row.uuid(1))
            sentAt = try row.integer(2)
            isAside = try row.integer(3) != 0
        }
    }

    /// A reply that may be gone.
    struct StoredReply {
        var reply: Reply
        var goneAt: Int64
        /// The seq of its deletion, or else its own.
        var lastChange: UInt64

        /// The columns that `init` reads, for a row `r` of `thread_replies`.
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
    /// A count of a thread's replies stops here.
    static let maxCounted: Int = 10_000

    let db: Database
    let partition: PartitionID
    let key: Int64

    /// The seq of the last reply, or 0 if there is none.
    func lastSeq() throws -> UInt64 {
        let sql = "SELECT seq FROM thread_replies WHERE conversation = ? ORDER BY seq DESC LIMIT 1"
        return UInt64(clamping: try db.firstInteger(sql, key) ?? 0)
    }

    // MARK: One thread

    /// Visits the replies above `after` that the query's reader can read, newest first, until `body` returns false.
    func visit(_ root: UInt64, after: UInt64 = 0, _ query: MessageQuery, _ body: (Reply) throws -> Bool) throws {
        let sql: String = """
            SELECT seq, sender, sent_at, is_aside FROM thread_replies INDEXED BY thread_replies_by_root
            WHERE conversation = ? AND root = ? AND seq > ? AND seq <= ? AND gone_at > ? ORDER BY seq DESC LIMIT ?
            """
        let first: UInt64 = max(after, query.readable.first?.after ?? 0)
        let rows: RowCursor = try db.rows(sql, key, root, first, Self.end(of: query), query.time, Self.maxCounted)
        while let row = try rows.next() {
            guard Self.isReadable(try row.bits(0), query) else { continue }
            guard try body(Reply(row)) else { return }
        }
    }

    private static func isReadable(_ seq: UInt64, _ query: MessageQuery) -> Bool {
        (query.readable.isEmpty || query.readable.contains { $0.contains(seq) }) && !query.hidden.contains(seq)
    }

    /// The tables may be ahead of the state that the query was made from. A root's replies and its revision must both stop
    /// here, or two different copies would have the same revision.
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

    /// - Parameter replies: all replies of a thread, newest first.
    private static func summary(of replies: [StoredReply], _ query: MessageQuery) -> ThreadSummary? {
        var found: ThreadSummary?
        for stored in replies where stored.goneAt > query.time && stored.reply.seq <= end(of: query) {
            if isReadable(stored.reply.seq, query) { count(stored.reply, in: &found) }
        }
        return found
    }

    /// Adds a reply that is older than those in the summary.
    private static func count(_ reply: Reply, in found: inout ThreadSummary?) {
        var summary = found.take() ?? ThreadSummary(count: 0, lastSeq: reply.seq, lastAt: reply.sentAt, users: [])
        summary.count += 1
        if summary.users.count < ThreadSummary.maxUsers, !summary.users.contains(reply.sender) {
            summary.users.append(reply.sender)
        }
        found = summary
    }

    /// Counts the replies up to the end of what the query's reader can read, including those that are gone.
    func countEver(of root: UInt64, _ query: MessageQuery) throws -> Int {
        let sql: String = """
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
        var details: MessageDetails = message.details ?? MessageDetails()
        details.replies = summary
        message.details = details
    }

    /// An SQL expression for `StoredReply.lastChange` of the row `r`.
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
            WHERE conversation = ?1 AND root = ?2 AND seq > ?3 AND seq <= ?4 ORDER BY seq DESC LIMIT ?5) r
        HAVING count(*) > 0
        """

    /// The seq of the last event that has added a reply to the thread, or has deleted one for the query's reader.
    /// - Parameter known: all replies of the thread, if they were read ahead.
    private func lastChange(ofThread root: UInt64, _ query: MessageQuery, _ known: [StoredReply]?) throws -> UInt64 {
        // A reader is not told of changes to the replies that came while they were away.
        var shared: Int64 = 0
        for range in query.readable.isEmpty ? [SeqRange(after: 0, through: nil)] : query.readable {
            let end: UInt64 = min(range.through ?? .max, Self.end(of: query))
            guard end > root else { continue }
            let newest: Int64? =
                if let known {
                    known.filter { $0.reply.seq > range.after && $0.reply.seq <= end }.map {
                        Int64(clamping: $0.lastChange)
                    }.max()
                } else {
                    try db.firstInteger(Self.selectLastChange, key, root, range.after, end, Self.maxCounted)
                }
            shared = max(shared, newest ?? 0)
        }
        guard shared > 0 else { return 0 }
        guard let user = query.wanted.reader, !query.hidden.isEmpty else { return UInt64(clamping: shared) }
        let own = "SELECT hid_at FROM thread_sightings WHERE conversation = ? AND user = ? AND root = ?"
        return UInt64(clamping: max(shared, try db.firstInteger(own, key, user, root) ?? 0))
    }

    // MARK: The main line

    /// An SQL expression for `asides` in the conversation ?1, from the seq ?2 through ?3. It is NULL without replies.
    private static let asidesInRange: String = """
        (SELECT asides FROM thread_replies WHERE conversation = ?1 AND seq BETWEEN ?2 AND ?3 ORDER BY seq DESC LIMIT 1)
        - (SELECT asides - is_aside FROM thread_replies WHERE conversation = ?1 AND seq BETWEEN ?2 AND ?3 ORDER BY seq LIMIT 1)
        """
    private static let selectAsides: String = "SELECT " + asidesInRange

    /// A reply that is in the main line too does not count for its sender, or for those who have seen it in its thread.
    static let uncountedForAll: String = """
        iif(EXISTS (
            SELECT 1 FROM thread_replies INDEXED BY thread_replies_in_main
            WHERE conversation = ?1 AND seq BETWEEN ?2 AND ?3 AND NOT is_aside), NULL, max(0, coalesce(\(asidesInRange), 0)))
        """

    /// How many replies in the range are missing from the main line, deleted ones included.
    func asides(in range: ClosedRange<UInt64>) throws -> UInt64 {
        guard let row = try db.rows(Self.selectAsides, key, range.lowerBound, range.upperBound).next(), !row.isNull(0)
        else {
            return 0
        }
        return UInt64(clamping: try row.integer(0))
    }

    func isCounted(_ seq: UInt64, for user: UserID) throws -> Bool { try uncounted(in: seq...seq, for: user) == 0 }

    /// Besides the replies that are aside, these are the user's own, and those that they have seen in their thread.
    func uncounted(in range: ClosedRange<UInt64>, for user: UserID) throws -> UInt64 {
        let sql: String = """
            SELECT r.seq, r.sender, \(Self.seen(by: "?2", in: "r.root"))
            FROM thread_replies r INDEXED BY thread_replies_in_main
            WHERE r.conversation = ?1 AND r.seq BETWEEN ?3 AND ?4 AND NOT r.is_aside ORDER BY r.seq DESC LIMIT ?5
            """
        var count: UInt64 = try asides(in: range)
        var member = Attention.Member(user)
        let rows: RowCursor = try db.rows(sql, key, user, range.lowerBound, range.upperBound, Self.maxCounted)
        while let row = try rows.next() {
            member.thread.seen = try row.bits(2)
            let reply = try Attention.Subject(seq: row.bits(0), sender: UserID(row.uuid(1)))
            if Attention(to: reply, of: member) == .nothing { count += 1 }
        }
        return count
    }

    /// An SQL expression for `Attention.ThreadPart.seen` in the conversation ?1. The mark for all threads counts only in
    /// those that the user follows.
    static func seen(by user: String, in root: String) -> String {
        """
        max(\(sighted(by: user, in: root)), coalesce((
            SELECT every.read FROM thread_follows every, thread_follows one
            WHERE every.conversation = ?1 AND every.user = \(user) AND every.root = \(ThreadFollow.allThreads)
            AND one.conversation = ?1 AND one.user = \(user) AND one.root = \(root) AND one.is_following), 0))
        """
    }

    /// An SQL expression for the last seq that the user has read or written in the thread itself.
    static func sighted(by user: String, in root: String) -> String {
        "coalesce((SELECT seen FROM thread_sightings WHERE conversation = ?1 AND user = \(user) AND root = \(root)), 0)"
    }

    /// A thread's followers are forgotten once its root and all its replies are gone.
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
