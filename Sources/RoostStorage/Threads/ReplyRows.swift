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
    }

    static var table: CheckedTable { ThreadReplyRow.table }
    static let losses: [String: String] = [
        table.name: "a reply's place in the list and the count of a thread",
        ThreadFollow.table.name: "a member's read mark and their choice to follow a thread",
    ]
    /// A count of a thread's replies stops here.
    static let maxCounted: Int = 10_000

    let db: Database
    let partition: PartitionID
    let key: Int64

    // MARK: One thread

    /// Visits the replies above `after` that the query's reader can read, newest first, until `body` returns false.
    func visit(_ root: UInt64, after: UInt64 = 0, _ query: MessageQuery, _ body: (Reply) throws -> Bool) throws {
        let sql: String = """
            SELECT seq, sender, sent_at, is_aside FROM thread_replies INDEXED BY thread_replies_by_root
            WHERE conversation = ? AND root = ? AND seq > ? AND seq <= ? AND gone_at > ? ORDER BY seq DESC LIMIT ?
            """
        let first: UInt64 = max(after, query.readable.first?.after ?? 0)
        let last: UInt64 = min(query.changesEnd, query.readable.last?.through ?? .max, UInt64(Int64.max))
        let rows: RowCursor = try db.rows(sql, key, root, first, last, query.time, Self.maxCounted)
        while let row = try rows.next() {
            let seq: UInt64 = try row.bits(0)
            guard query.readable.isEmpty || query.readable.contains(where: { $0.contains(seq) }),
                !query.hidden.contains(seq)
            else { continue }
            let reply: Reply = try Reply(
                seq: seq, sender: UserID(row.uuid(1)), sentAt: row.integer(2), isAside: row.integer(3) != 0)
            guard try body(reply) else { return }
        }
    }

    func summary(of root: UInt64, _ query: MessageQuery) throws -> ThreadSummary? {
        var found: ThreadSummary?
        try visit(root, query) { reply in
            var summary: ThreadSummary =
                found.take() ?? ThreadSummary(count: 0, lastSeq: reply.seq, lastAt: reply.sentAt, users: [])
            summary.count += 1
            if summary.users.count < ThreadSummary.maxUsers, !summary.users.contains(reply.sender) {
                summary.users.append(reply.sender)
            }
            found = summary
            return true
        }
        return found
    }

    func add(to message: inout Message, _ query: MessageQuery) throws {
        guard message.details?.thread == nil, let summary = try summary(of: message.seq, query) else { return }
        var details: MessageDetails = message.details ?? MessageDetails()
        details.replies = summary
        message.details = details
    }

    // MARK: The main line

    /// How many replies in the range are missing from the main line, deleted ones included.
    func asides(in range: ClosedRange<UInt64>) throws -> UInt64 {
        let sql: String = """
            SELECT (SELECT asides FROM thread_replies WHERE conversation = ?1 AND seq BETWEEN ?2 AND ?3 ORDER BY seq DESC LIMIT 1)
            - (SELECT asides - is_aside FROM thread_replies WHERE conversation = ?1 AND seq BETWEEN ?2 AND ?3 ORDER BY seq LIMIT 1)
            """
        guard let row = try db.rows(sql, key, range.lowerBound, range.upperBound).next(), !row.isNull(0) else {
            return 0
        }
        return UInt64(clamping: try row.integer(0))
    }

    /// A user's own reply does not move their mark in the main line, so it must be left out even if it is shown there.
    func isCounted(_ seq: UInt64, for user: UserID) throws -> Bool {
        let sql: String = "SELECT 1 FROM thread_replies WHERE conversation = ? AND seq = ? AND (is_aside OR sender = ?)"
        return try db.firstInteger(sql, key, seq, user) == nil
    }

    func uncounted(in range: ClosedRange<UInt64>, for user: UserID) throws -> UInt64 {
        let sql: String = """
            SELECT count(*) FROM thread_replies INDEXED BY thread_replies_in_main
            WHERE conversation = ? AND sender = ? AND seq BETWEEN ? AND ? AND NOT is_aside
            """
        let own: Int64 = try db.firstInteger(sql, key, user, range.lowerBound, range.upperBound) ?? 0
        return try asides(in: range) + UInt64(clamping: own)
    }

    /// A thread's followers are forgotten once its root and all its replies are gone.
    func forget(_ range: ClosedRange<UInt64>) throws {
        try db.run(
            """
            DELETE FROM thread_follows WHERE conversation = ?1 AND root IN (
                SELECT root FROM thread_replies WHERE conversation = ?1 AND seq BETWEEN ?2 AND ?3
                UNION SELECT root FROM thread_follows WHERE conversation = ?1 AND root BETWEEN ?2 AND ?3)
            AND NOT EXISTS (
                SELECT 1 FROM thread_replies r WHERE r.conversation = ?1 AND r.root = thread_follows.root
                AND r.seq NOT BETWEEN ?2 AND ?3)
            """, key, range.lowerBound, range.upperBound)
        try db.run(
            "DELETE FROM thread_replies WHERE conversation = ? AND seq BETWEEN ? AND ?", key, range.lowerBound,
            range.upperBound)
    }
}
