import GRDB
internal import RoostChat
internal import RoostCore
import RoostModel

/// Pages of a `MessageSelection`. Each has an index, so its cost does not grow with the messages that it passes over.
extension MessageReader {
    /// - Parameter messages: reads the messages that `.events` puts between the conversation's own changes.
    func page(
        _ query: MessageQuery, of selection: MessageSelection, messages: (MessageQuery) throws -> MessagePage
    ) throws -> MessagePage {
        var page = try listed(query, of: selection)
        guard selection == .events else { return page }
        var plain = query
        plain.selection = nil
        let parts = [page, try messages(plain)]
        func precedes(_ a: UInt64, _ b: UInt64) -> Bool { query.descending ? a > b : a < b }
        // Beyond the end of a part that was cut short, the other would have gaps.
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

    /// Imported pins are left out, because an export does not say who made them.
    func pinChanges(_ query: MessageQuery) throws -> MessagePage {
        let sql: String = """
            SELECT seq, target FROM message_changes INDEXED BY pin_changes
            WHERE \(Schema.isPinChange) AND conversation = ? AND seq > ? AND seq < ?
            ORDER BY seq \(query.descending ? "DESC" : "ASC")
            """
        var single: MessageQuery = query
        single.wanted = .everything
        var page = MessagePage()
        var bytes = 0
        let rows: RowCursor = try db.rows(sql, key, query.after, query.before)
        while page.isWhole, let row = try rows.next() {
            let (seq, target): (UInt64, UInt64) = try (row.bits(0), row.bits(1))
            guard query.readable.contains(where: { $0.contains(target) }), !query.hidden.contains(target),
                try command(seq).0.importedTime == nil
            else { continue }
            try read(single, seq, seq, &bytes, into: &page)
        }
        return page
    }

    /// Version 1.0 had no table `attachments`. What is damaged is left to the scrubber, whose repair fills the gap.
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
    /// Where its seqs are listed: a table with the beginning of a condition, and a column.
    fileprivate var index: (source: String, column: String) {
        switch self {
        case .pinned: ("message_changes INDEXED BY pins WHERE \(Schema.isPin)", "target")
        case .withAttachments: ("attachments WHERE 1", "seq")
        case .events: ("message_changes INDEXED BY announcements WHERE \(Schema.isAnnouncement)", "target")
        }
    }

    /// A listed message may have expired, or have been pinned after the reader left.
    fileprivate func includes(_ message: Message) -> Bool {
        switch self {
        case .pinned: message.state?.isPinned == true
        case .withAttachments: !message.attachments.isEmpty
        case .events: true
        }
    }
}
