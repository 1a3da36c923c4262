import GRDB
package import RoostChat
package import RoostCore
package import RoostModel

/// Counts unread messages. Each row of `messages` carries a running number, so counting a range takes one subtraction.
/// Mentions, and deleted or expired messages, must be counted row by row.
extension SQLiteStore {
    /// The number at which a count of mentions stops.
    static let maxMentions = 1_000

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
            let after = max(range.after, bounds.lowerBound - 1)
            let end = min(range.through ?? .max, bounds.upperBound)
            guard end > after else { return (0, 0) }
            let gone = GoneMessages(db: db, key: key, time: time)
            let extensions: [any StoredExtension] = try StoredExtensions.present(db: db, partition: partition, key: key)
            func isCounted(_ seq: UInt64) throws -> Bool {
                try extensions.allSatisfy { try $0.isCounted(seq, for: user) }
            }
            // Each message is subtracted once: by an extension, or else as gone, or else as hidden.
            let seqs = after + 1...end
            var uncounted: UInt64 = try extensions.reduce(0) { try $0 + $1.uncounted(in: seqs, for: user) }
            uncounted += try gone.count(in: seqs, except: uncounted > 0 ? extensions : [], for: user)
            uncounted += try UInt64(hidden.count { try seqs.contains($0) && !gone.contains($0) && isCounted($0) })
            let all = try search.row(end).number - search.before(after + 1)
            let messages = all - min(all, uncounted)
            guard messages > 0 else { return (0, 0) }
            let hiddenSeqs = Set(hidden)
            let mentions = try Self.mentions(of: user, in: seqs, gone) {
                try !hiddenSeqs.contains($0) && isCounted($0)
            }
            return (messages, min(UInt64(mentions), messages))
        }
    }

    /// Counts the messages in the range that mention the user or everybody, up to `maxMentions`. A message that
    /// mentions both counts once.
    private static func mentions(
        of user: UserID, in range: ClosedRange<UInt64>, _ gone: GoneMessages, where counts: (UInt64) throws -> Bool
    ) throws -> Int {
        let sql = """
            SELECT seq FROM mentions m WHERE conversation = ?1 AND user = ?5 AND seq BETWEEN ?2 AND ?3
            AND NOT \(GoneMessages.isGone("m.seq"))
            """
        var seqs: Set<UInt64> = []
        for name in [user, .everybody] {
            let rows = try gone.db.rows(sql, gone.key, range.lowerBound, range.upperBound, gone.time, name)
            while seqs.count < maxMentions, let seq = try rows.next()?.bits(0) {
                if try counts(seq) { seqs.insert(seq) }
            }
        }
        return seqs.count
    }
}
