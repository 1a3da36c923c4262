import GRDB
package import RoostChat
package import RoostCore
package import RoostModel

/// Counts unread messages. Each row of `messages` carries a running number, so counting a range takes one subtraction.
/// Mentions, and deleted or expired messages, must be counted row by row. Other users decide how many of those there
/// are, so both counts have a limit.
extension SQLiteStore {
    static let maxMentions = 1_000
    /// The most deleted or expired messages that a count examines, newest first. Messages before the last one examined
    /// do not count as unread.
    static let maxGone = 10_000

    package func unread(
        partition: PartitionID, conversation: ConversationID, by user: UserID, in range: SeqRange, hidden: [UInt64],
        at time: Int64
    ) throws(StoreError) -> (messages: UInt64, mentions: UInt64) {
        guard range.after < range.through ?? .max else { return (0, 0) }
        return try readSnapshot { db in
            guard let key = try keys.key(ConversationKey(partition: partition, id: conversation), db) else {
                return (0, 0)
            }
            let search = SeqSearch(db, partition, key)
            guard let bounds = try search.bounds() else { return (0, 0) }
            // Messages below the conversation's first stored row were removed, and do not count as unread.
            var after = max(range.after, bounds.lowerBound - 1)
            let end = min(range.through ?? .max, bounds.upperBound)
            guard end > after else { return (0, 0) }
            let removed = try Self.removed(after: after, through: end, key, at: time, db)
            if removed.count == Self.maxGone, let oldest = removed.last { after = oldest - 1 }
            let extensions: [any StoredExtension] = try StoredExtensions.present(db: db, partition: partition, key: key)
            func isCounted(_ seq: UInt64) throws -> Bool {
                try extensions.allSatisfy { try $0.isCounted(seq, for: user) }
            }
            let gone = Set(removed + hidden.filter { $0 > after && $0 <= end })
            let all = try search.row(end).number - search.before(after + 1)
            let uncounted: UInt64 = try extensions.reduce(UInt64(gone.count(where: isCounted))) {
                try $0 + $1.uncounted(in: after + 1...end, for: user)
            }
            let messages = all - min(all, uncounted)
            guard messages > 0 else { return (0, 0) }
            let mentions = try Self.mentions(of: user, after: after, through: end, key, db) {
                try !gone.contains($0) && isCounted($0)
            }
            return (messages, min(UInt64(mentions), messages))
        }
    }

    /// Returns the seqs of up to `maxGone` messages in the range that are deleted, or have expired and are about to be
    /// deleted. The highest seq comes first.
    private static func removed(
        after: UInt64, through end: UInt64, _ key: Int64, at time: Int64, _ db: Database
    ) throws -> [UInt64] {
        let rows = try db.rows(
            """
            SELECT target FROM message_changes INDEXED BY deleted_messages
            WHERE conversation = ?1 AND kind = \(ChangeKind.delete.rawValue) AND target > ?2 AND target <= ?3
            UNION SELECT seq FROM expiring WHERE conversation = ?1 AND seq > ?2 AND seq <= ?3 AND expires_at <= ?4
            ORDER BY 1 DESC LIMIT ?5
            """, key, after, end, time, maxGone)
        var seqs: [UInt64] = []
        while let row = try rows.next() { seqs.append(try row.bits(0)) }
        return seqs
    }

    /// Counts the messages in the range that mention the user or everybody, up to `maxMentions`. A message that
    /// mentions both counts once.
    private static func mentions(
        of user: UserID, after: UInt64, through end: UInt64, _ key: Int64, _ db: Database,
        where counts: (UInt64) throws -> Bool
    ) throws -> Int {
        var seqs: Set<UInt64> = []
        for name in [user, .everybody] {
            let rows = try db.rows(
                "SELECT seq FROM mentions WHERE conversation = ? AND user = ? AND seq > ? AND seq <= ?", key, name,
                after, end)
            while seqs.count < maxMentions, let seq = try rows.next()?.bits(0) {
                if try counts(seq) { seqs.insert(seq) }
            }
        }
        return seqs.count
    }
}
