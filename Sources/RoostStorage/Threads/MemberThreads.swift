import GRDB
internal import RoostChat
internal import RoostCore
import RoostModel

/// The threads of one conversation, as one member sees them.
struct MemberThreads {
    /// Counts and lists cover so many of the threads that the member follows here, those with the newest roots.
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

    func followed() throws -> [(root: UInt64, read: UInt64)] {
        let table: CheckedTable = ThreadFollow.table
        let sql: String = table.select("conversation = ? AND user = ? AND is_following ORDER BY root DESC LIMIT ?")
        let rows: RowCursor = try replies.db.rows(sql, replies.key, reader.user, Self.maxFollowed)
        return try StateReader(replies.db, replies.partition).all(table, rows) { try ($0.bits(2), $0.bits(4)) }
    }

    func lastReply(to root: UInt64) throws -> ReplyRows.Reply? {
        var last: ReplyRows.Reply?
        try visit(root, after: 0) {
            last = $0
            return false
        }
        return last
    }

    /// A reply that was read in the main line is not unread in its thread either.
    func visitUnread(_ root: UInt64, read: UInt64, _ body: (ReplyRows.Reply) throws -> Bool) throws {
        try visit(root, after: max(read, floor)) { try $0.isAside || $0.seq > reader.read ? body($0) : true }
    }

    /// To `ReplyRows`, a query without ranges means all replies, but a member without any can read none.
    private func visit(_ root: UInt64, after: UInt64, _ body: (ReplyRows.Reply) throws -> Bool) throws {
        if !reader.history.isEmpty { try replies.visit(root, after: after, query, body) }
    }

    func thread(_ root: UInt64, blocked: [UserID]) throws -> MemberThread {
        var thread: MemberThread = MemberThread(conversation: reader.conversation, seq: root)
        if !reader.history.isEmpty { thread.replies = try replies.summary(of: root, query) }
        guard let follow = try Self.follow(root, reader, replies) else { return thread }
        (thread.isFollowing, thread.readSeq) = (follow.isFollowing, max(follow.read, floor))
        guard follow.isFollowing else { return thread }
        let sql: String = "SELECT 1 FROM mentions WHERE conversation = ? AND user IN (?, ?) AND seq = ?"
        try visitUnread(root, read: follow.read) { reply in
            thread.unread += 1
            let isMention: Bool =
                try replies.db.firstInteger(sql, replies.key, reader.user, UserID.everybody, reply.seq) != nil
            if isMention, !blocked.contains(reply.sender) { thread.mentions += 1 }
            return true
        }
        return thread
    }
}
