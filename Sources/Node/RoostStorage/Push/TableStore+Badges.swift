import GRDB
package import RoostChat
internal import RoostCore
import RoostModel

extension TableStore {
    /// Counts the unread messages of each reader with few statements, for the badge on an app's icon. An element is nil
    /// if its count needs the slower, general method.
    package func quickCounts(for readers: [ConversationReader]) throws(StoreError) -> [QuickCount?] {
        guard let partition = readers.first?.partition else { return [] }
        return try readState(of: partition) { state in
            var shared: [UnreadRange: UInt64?] = [:]
            return try readers.map { reader -> QuickCount? in
                guard let key = try state.key(of: reader.conversation) else { return nil }
                let range = UnreadRange(key: key, after: reader.read, through: reader.received.through ?? .max)
                if reader.hidden.contains(where: { $0 > range.after && $0 <= range.through }) { return nil }
                if shared[range] == nil {
                    shared.updateValue(try range.count(at: reader.time, in: state), forKey: range)
                }
                guard case let messages?? = shared[range] else { return nil }
                let replies = try reader.hasReplies ? MemberThreads.unreadAsides(of: reader, key: key, state.db) : 0
                return replies.map { QuickCount(inMainLine: messages, onlyInThreads: $0) }
            }
        }
    }
}

/// A range of a conversation's seqs that is unread. Members who have the same range share one count.
private struct UnreadRange: Hashable {
    var key: Int64
    var after: UInt64
    var through: UInt64

    /// Selects how many messages from the seq ?2 through ?3 do not count as unread, and the rows of these two seqs. The
    /// number is NULL if any message in the range is deleted or has expired by the time ?4, or if the number differs
    /// between members.
    private static let select: String = """
        SELECT iif(
            EXISTS (
                SELECT 1 FROM message_changes INDEXED BY deleted_messages
                WHERE conversation = ?1 AND kind = \(ChangeKind.delete.rawValue) AND target BETWEEN ?2 AND ?3)
            OR EXISTS (SELECT 1 FROM expiring WHERE conversation = ?1 AND seq BETWEEN ?2 AND ?3 AND expires_at <= ?4),
            NULL, \(StoredExtensions.uncountedForAll)),
        \(CheckedTable.messages.selected(as: "oldest")), \(CheckedTable.messages.selected(as: "newest"))
        FROM messages oldest CROSS JOIN messages newest
        WHERE oldest.conversation = ?1 AND oldest.seq = ?2 AND newest.conversation = ?1 AND newest.seq = ?3
        """

    /// Returns how many messages in the range are unread outside of threads, or nil if the statement `select` cannot
    /// tell.
    func count(at time: Int64, in state: StateReader) throws -> UInt64? {
        guard after < through else { return 0 }
        guard let row = try state.db.rows(Self.select, key, after + 1, through, time).next(), !row.isNull(0) else {
            return nil
        }
        var joined = JoinedRow(row.columns(from: 1), of: state.partition)
        guard let oldest = try joined.next(.messages), let newest = try joined.next(.messages) else { return nil }
        let all = try SeqSearch.Entry(newest).number - SeqSearch.Entry(oldest).messagesBefore
        return all - min(all, UInt64(clamping: try row.integer(0)))
    }
}
