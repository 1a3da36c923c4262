import GRDB
internal import RoostChat
internal import RoostCore
import RoostModel

/// Reads pages of history that hold a `MessageSelection`: only pinned messages, only messages with attachments, or all
/// messages together with the changes of the conversation itself. Each selection has an index, so a page's cost does
/// not grow with the messages that it skips.
extension MessageReader {
    /// Returns a page of the selection.
    /// - Parameter messages: reads the ordinary messages, which the selection `.events` merges with the changes of the
    ///   conversation itself.
    func page(
        _ query: MessageQuery, of selection: MessageSelection, messages: (MessageQuery) throws -> MessagePage
    ) throws -> MessagePage {
        var page = try listed(query, of: selection)
        guard selection == .events else { return page }
        var plain = query
        plain.selection = nil
        let parts = [page, try messages(plain)]
        func precedes(_ a: UInt64, _ b: UInt64) -> Bool { query.descending ? a > b : a < b }
        // If either part was cut short, the merged page must end there too, or it would have gaps.
        let end = parts.filter { !$0.isWhole }.map(\.reached).min(by: precedes)
        let all = parts.flatMap(\.messages).sorted { precedes($0.message.seq, $1.message.seq) }
        page.messages = Array(all.prefix { found in end.map { !precedes($0, found.message.seq) } ?? true })
        page.isWhole = end == nil && page.messages.count <= query.limit
        page.messages = Array(page.messages.prefix(query.limit))
        return page
    }

    private func listed(_ query: MessageQuery, of selection: MessageSelection) throws -> MessagePage {
        let (source, column) = selection.index
        let sql = """
            SELECT \(column) FROM \(source) AND conversation = ? AND \(column) > ? AND \(column) < ?
            ORDER BY \(column) \(query.descending ? "DESC" : "ASC")
            """
        var single = query
        if selection == .events { single.wanted = .everything }
        var page = MessagePage()
        var bytes = 0
        let rows = try db.rows(sql, key, query.after, query.before)
        while page.isWhole, let seq = try rows.next()?.bits(0) {
            try read(single, seq, seq, &bytes, into: &page)
            if let last = page.messages.last?.message, !selection.includes(last) { page.messages.removeLast() }
        }
        return page
    }

    /// Returns a page of the events that have pinned or unpinned a message. Imported pins are left out, because the
    /// export that they came from does not say who made them.
    func pinChanges(_ query: MessageQuery) throws -> MessagePage {
        let sql = """
            SELECT seq, target FROM message_changes INDEXED BY pin_changes
            WHERE \(Schema.isPinChange) AND conversation = ? AND seq > ? AND seq < ?
            ORDER BY seq \(query.descending ? "DESC" : "ASC")
            """
        var single = query
        single.wanted = .everything
        var page = MessagePage()
        var bytes = 0
        let rows = try db.rows(sql, key, query.after, query.before)
        while page.isWhole, let row = try rows.next() {
            let seq = try row.bits(0)
            let target = try row.bits(1)
            guard query.readable.contains(where: { $0.contains(target) }), !query.hidden.contains(target),
                try command(seq).0.importedTime == nil
            else { continue }
            try read(single, seq, seq, &bytes, into: &page)
        }
        return page
    }

    /// Fills the table `attachments` from the log, for a database of version 1.0, which had no such table. Damaged rows
    /// are skipped: the scrubber (the periodic check of the database) finds them, and their repair fills the gap.
    static func indexAttachments(_ db: Database) throws {
        let keys = try db.rows("SELECT key, partition FROM conversation_keys")
        while let conversation = try keys.next() {
            guard let key = try? conversation.integer(0), let number = try? conversation.integer(1) else { continue }
            let partition = PartitionID(UInt16(clamping: number))
            let rows = try db.rows(LogRow.selectMessages + " AND m.target != m.seq", LogPosition(partition, 0), key)
            while let row = try rows.next() {
                guard let seq = try? row.bits(1), let index = try? row.bits(2),
                    let send = try? SendCommand(row, position: LogPosition(partition, index), first: logColumn),
                    let target = AttachmentRow.target(of: send, seq: seq)
                else { continue }
                try db.insert(AttachmentRow.table, key, target)
            }
        }
    }
}

extension MessageSelection {
    /// The SQL that lists the selection's seqs: a table with the beginning of a WHERE clause, and the column that holds
    /// the seq.
    fileprivate var index: (source: String, column: String) {
        switch self {
        case .pinned: ("message_changes INDEXED BY pins WHERE \(Schema.isPin)", "target")
        case .withAttachments: ("attachments WHERE 1", "seq")
        case .events: ("message_changes INDEXED BY announcements WHERE \(Schema.isAnnouncement)", "target")
        }
    }

    /// Returns whether a message from the index really belongs to the selection. The message may have expired, or have
    /// been pinned only after the reader left the conversation.
    fileprivate func includes(_ message: Message) -> Bool {
        switch self {
        case .pinned: message.state?.isPinned == true
        case .withAttachments: !message.attachments.isEmpty
        case .events: true
        }
    }
}
