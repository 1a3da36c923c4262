import GRDB
internal import RoostChat
internal import RoostCore
import RoostModel
import Synchronization

/// Lets the followers of a long thread share one scan of its replies. After each reply, one read counts the unread
/// replies of every connected follower, and a follower who is far behind would otherwise cost a scan of their own.
///
/// A *tail* holds a thread's newest *asides*, which are the replies that are not in the main line too. It is valid only
/// for one moment, because replies expire.
final class ThreadTails: Sendable {
    /// Up to this many unread asides are counted by SQLite, for each follower alone.
    static let shortBacklog: UInt64 = 64
    /// The most asides that are kept, in all tails together. Further tails are scanned for each follower.
    private static let maxAsides: Int = 250_000

    private struct Key: Hashable {
        var conversation: Int64
        var root: UInt64
        var through: UInt64
    }

    private struct Tail {
        /// The tail has all asides above this seq, newest first.
        var after: UInt64
        var asides: [(seq: UInt64, sender: UserID)] = []
    }

    private struct Moment {
        var time: Int64
        var tails: [Key: Tail] = [:]
    }

    private let latest = Mutex(Moment(time: 0))

    /// Counts the asides of a thread above the seq `start` that others have sent, and that are not deleted or expired.
    func countAsides(of root: UInt64, after start: UInt64, for reader: ConversationReader, in replies: ReplyRows) throws
        -> UInt64
    {
        let key = Key(conversation: replies.key, root: root, through: reader.received.through ?? 0)
        var tail = latest.withLock { $0.time == reader.time ? $0.tails[key] : nil } ?? Tail(after: key.through)
        if start < tail.after {
            let sql = """
                SELECT seq, sender FROM thread_replies INDEXED BY thread_replies_by_root
                WHERE conversation = ? AND root = ? AND seq > ? AND seq <= ? AND gone_at > ? AND is_aside ORDER BY seq DESC
                """
            let rows = try replies.db.rows(sql, replies.key, root, start, tail.after, reader.time)
            while let row = try rows.next() { tail.asides.append((try row.bits(0), UserID(try row.uuid(1)))) }
            tail.after = start
            keep(tail, as: key, at: reader.time)
        }
        let user = reader.user
        return UInt64(tail.asides.lazy.prefix { $0.seq > start }.count { $0.sender != user })
    }

    private func keep(_ tail: Tail, as key: Key, at time: Int64) {
        latest.withLock { moment in
            if moment.time != time { moment = Moment(time: time) }
            let kept = moment.tails.values.reduce(0) { $0 + $1.asides.count }
            if kept + tail.asides.count <= Self.maxAsides { moment.tails[key] = tail }
        }
    }
}
