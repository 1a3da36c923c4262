import GRDB
internal import RoostChat
internal import RoostCore
import RoostModel

/// Reads a user's *views* of all their conversations in a partition with one statement. A view is a conversation's
/// state without the members and cursors of other users.
extension StateReader {
    /// Returns the views sorted by id, or nil if the user has more than `limit` conversations in the partition.
    func views(of user: UserID, atMost limit: Int, cost: inout Int) throws -> [ConversationState]? {
        let rows = try db.rows(Self.selectViews, partition, user, limit)
        var views: [ConversationState] = []
        var lastViewed: ConversationID?
        while let row = try rows.next() {
            guard row.isNull(0) else { return nil }
            var joined = JoinedRow(row.columns(from: 2), of: partition)
            guard let membership = try joined.next(.memberships) else { continue }
            let id = ConversationID(try membership.uuid(2))
            let cursor = try joined.next(.cursors)
            let groupRows = try Self.rowsInViews.compactMap { kind in
                try joined.next(kind.table).map { try kind.init(columns: $0, in: id) }
            }
            if id != lastViewed {
                cost += Self.seekCost + 1 + groupRows.count
                guard var view = try view(of: id, from: &joined) else { continue }
                view.lastReplySeq = row.isNull(1) ? 0 : UInt64(clamping: try row.integer(1))
                views.append(view)
                lastViewed = id
            }
            let last = views.count - 1
            if let cursor {
                views[last].restore(try CursorAdvance(cursor, in: id))
                cost += 1
            }
            for groupRow in groupRows where !views[last].isDirect { groupRow.restore(into: &views[last]) }
        }
        return views
    }

    /// Builds a view from the remaining columns of a joined row. Returns nil if the tables lack the conversation, as
    /// they do while they are being rebuilt.
    private func view(of id: ConversationID, from joined: inout JoinedRow) throws -> ConversationState? {
        guard try joined.next(.conversationKeys) != nil else {
            try checkMissingKey(of: id)
            return nil
        }
        guard var conversation = try joined.next(.conversations).map({ try ConversationRow($0, id: id) }) else {
            return nil
        }
        if let newest = try joined.next(.messages) { try conversation.setNewestMessage(newest) }
        var view = ConversationState(conversation)
        if let member = try joined.next(.members) { view.restore(try MemberRow(member)) }
        return view
    }

    private static let rowsInViews: [any GroupRow.Type] = Features.rows.compactMap { $0 as? any GroupRow.Type }
        .filter { $0.isInViews }

    /// Selects a row for each cursor of the user ?2 in the partition ?1, and one row for each conversation in which the
    /// user has no cursor. The first column is NULL unless the user has more than ?3 conversations. The second column
    /// is the seq of the conversation's last reply in any thread.
    private static let selectViews: String = {
        let groupTables = rowsInViews.map { $0.table }
        let tables: [CheckedTable] =
            [.memberships, .cursors] + groupTables + [.conversationKeys, .conversations, .messages, .members]
        let key = "conversation_keys.key"
        let groupJoins = groupTables.map { "LEFT JOIN \($0.name) ON \($0.name).conversation = \(key)" }
        return """
            SELECT (SELECT 1 FROM memberships other WHERE other.partition = ?1 AND other.user = ?2 LIMIT 1 OFFSET ?3),
            (SELECT max(r.seq) FROM thread_replies r WHERE r.conversation = \(key)),
            \(tables.map { $0.selected(as: $0.name) }.joined(separator: ", "))
            FROM memberships
            LEFT JOIN conversation_keys ON conversation_keys.partition = ?1 AND conversation_keys.id = memberships.id
            LEFT JOIN conversations ON conversations.conversation = \(key)
            LEFT JOIN messages ON messages.conversation = \(key)
                AND messages.seq = (SELECT max(m.seq) FROM messages m WHERE m.conversation = \(key))
            LEFT JOIN members ON members.conversation = \(key) AND members.user = ?2
            \(groupJoins.joined(separator: " "))
            LEFT JOIN cursors ON cursors.conversation = \(key) AND cursors.user = ?2
            WHERE memberships.partition = ?1 AND memberships.user = ?2 ORDER BY memberships.id
            """
    }()
}
