import GRDB
internal import RoostChat
internal import RoostCore
import RoostModel

/// The table `mentions` lists the messages that mention a user. Only the log says who sent them and in which line, so
/// there is a limit to how many are looked at.
extension MessageReader {
    /// Counts those of the main line, among the first that the query reaches.
    func mentions(of user: UserID, _ query: MessageQuery, blocked: Set<UserID>) throws -> UInt64 {
        let rows: RowCursor = try seqs(mentioning: user, query, limit: SQLiteStore.maxMentions)
        var count: UInt64 = 0
        var member = Attention.Member(user)
        member.blocked = Array(blocked)
        while let seq = try rows.next()?.bits(0) {
            guard let message = try undeleted(seq, query)?.message else { continue }
            guard Attention(to: Attention.Subject(message, for: user), of: member) == .mention else { continue }
            if try extensions.allSatisfy({ try $0.isCounted(seq, for: user) }) { count += 1 }
        }
        return count
    }

    /// The page ends early if it has to pass over too many.
    func page(_ query: MessageQuery, mentioning user: UserID, where isWanted: (Message) -> Bool) throws -> MessagePage {
        let rows: RowCursor = try seqs(mentioning: user, query, limit: query.limit + SQLiteStore.maxMentions)
        var page = MessagePage()
        var bytes = 0
        while page.isWhole, let seq = try rows.next()?.bits(0) {
            guard let found = try undeleted(seq, query), isWanted(found.message) else { continue }
            bytes += found.message.payloadBytes
            let fits = bytes <= query.maxBytes || page.messages.isEmpty
            if fits { page.messages.append(found) }
            page.isWhole = fits && page.messages.count < query.limit
        }
        return page
    }

    /// A message that mentions both the user and everybody is listed once.
    private func seqs(mentioning user: UserID, _ query: MessageQuery, limit: Int) throws -> RowCursor {
        let sql: String = """
            SELECT seq FROM mentions WHERE conversation = ?1 AND user = ?2 AND seq > ?4 AND seq < ?5
            UNION SELECT seq FROM mentions WHERE conversation = ?1 AND user = ?3 AND seq > ?4 AND seq < ?5
            ORDER BY 1 \(query.descending ? "DESC" : "ASC") LIMIT ?6
            """
        return try db.rows(sql, key, user, UserID.everybody, query.after, query.before, limit)
    }

    private func undeleted(_ seq: UInt64, _ query: MessageQuery) throws -> LoggedMessage? {
        var page = MessagePage()
        var bytes = 0
        try read(query, seq, seq, &bytes, into: &page)
        return page.messages.first { $0.message.state?.isDeleted != true }
    }
}
