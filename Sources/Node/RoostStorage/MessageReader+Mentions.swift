import GRDB
internal import RoostChat
internal import RoostCore
import RoostModel

/// Counts and reads the messages that mention a user, which the table `mentions` lists. The table does not say who sent
/// a message or whether it is in a thread, so each message must be read from the log.
extension MessageReader {
    /// Counts the unread mentions of the user in the main line, which is the conversation outside of its threads. The
    /// count stops at `SQLiteStore.maxMentions`.
    func mentions(of user: UserID, _ query: MessageQuery, blocked: Set<UserID>) throws -> UInt64 {
        let rows = try seqs(mentioning: user, query)
        var count: UInt64 = 0
        var member = Attention.Member(user)
        member.blocked = Array(blocked)
        while count < SQLiteStore.maxMentions, let seq = try rows.next()?.bits(0) {
            guard let message = try undeleted(seq, query)?.message else { continue }
            guard Attention(to: Attention.Subject(message, for: user), of: member) == .mention else { continue }
            if try extensions.allSatisfy({ try $0.isCounted(seq, for: user) }) { count += 1 }
        }
        return count
    }

    /// Returns a page of the wanted messages that mention the user.
    func page(_ query: MessageQuery, mentioning user: UserID, where isWanted: (Message) -> Bool) throws -> MessagePage {
        let rows = try seqs(mentioning: user, query)
        var page = MessagePage()
        var bytes = 0
        while page.isWhole, let seq = try rows.next()?.bits(0) {
            guard let found = try undeleted(seq, query), isWanted(found.message) else { continue }
            let fits = page.messages.isEmpty || query.hasRoom(for: found.message, after: bytes)
            bytes += found.message.payloadBytes
            if fits { page.messages.append(found) }
            page.isWhole = fits && page.messages.count < query.limit
        }
        return page
    }

    /// Selects the seqs of the messages that mention the user or everybody. A message that mentions both is listed
    /// once.
    private func seqs(mentioning user: UserID, _ query: MessageQuery) throws -> RowCursor {
        let sql = """
            SELECT seq FROM mentions WHERE conversation = ?1 AND user = ?2 AND seq > ?4 AND seq < ?5
            UNION SELECT seq FROM mentions WHERE conversation = ?1 AND user = ?3 AND seq > ?4 AND seq < ?5
            ORDER BY 1 \(query.descending ? "DESC" : "ASC")
            """
        return try db.rows(sql, key, user, UserID.everybody, query.after, query.before)
    }

    private func undeleted(_ seq: UInt64, _ query: MessageQuery) throws -> LoggedMessage? {
        var page = MessagePage()
        var bytes = 0
        try read(query, seq, seq, &bytes, into: &page)
        return page.messages.first { $0.message.state?.isDeleted != true }
    }
}
