import GRDB
import NIOCore
internal import RoostChat
internal import RoostCore
import RoostModel

/// Stores changes to messages. Replaced text is stripped from the log in the same transaction.
extension StateRowWriter {
    mutating func write(_ row: ChangeRow, _ partition: PartitionID) throws {
        let key = try known(row.conversation, partition).key
        let target = row.change.target
        var stored = row.change
        if let tally = row.change.kind.tally {
            try TallyRows(table: tally.table, db: db, partition: partition, key: key).write(tally.choices, to: target)
            stored.kind = tally.replacing([]).kind
        }
        switch row.change.kind {
        case .edit:
            try stripText(of: target, in: row.conversation, key, partition)
            try forget(.mentions, "seq", through: target, from: target, key)
            try write(mentions: row.mentions, key, seq: target)
        case .delete:
            try stripText(of: target, in: row.conversation, key, partition)
            try forgetChanges(through: target, from: target, key)
        // Stored in the member's settings.
        case .hide: return
        case .conversation where stored.update?.changed.contains(where: { $0 == .name || $0 == .avatar }) ?? true:
            try Self.eraseNames(before: target, key, db)
        default: break
        }
        try db.insert(.messageChanges, key, target, Int64(stored.tag.rawValue), row.seq, stored.encoded)
    }

    /// Takes name and avatar out of the conversation's earlier changes. Only its history still shows those; other
    /// readers skip them, as they do replaced edits.
    static func eraseNames(before seq: UInt64, _ key: Int64, _ db: Database) throws {
        let rows = try db.rows(
            """
            SELECT \(CheckedTable.messageChanges.selected(as: "t")) FROM message_changes t INDEXED BY namings
            WHERE \(Schema.isNaming) AND conversation = ? AND target < ?
            """, key, seq)
        var found: [(seq: UInt64, change: MessageChange?)] = []
        while let row = try rows.next() {
            guard let seq = try? row.bits(1) else { continue }
            found.append((seq, row.isWhole(.messageChanges) ? try? row.decoded(4) : nil))
        }
        for (seq, change) in found {
            try db.run("DELETE FROM message_changes WHERE conversation = ? AND target = ?", key, seq)
            let kind = Int64(ChangeKind.replacedUpdate.rawValue)
            try db.insert(.messageChanges, key, seq, kind, seq, change?.replaced.encoded ?? ByteBuffer())
        }
    }

    /// Version 1.0 kept all names of a conversation.
    static func eraseFormerNames(_ db: Database) throws {
        let rows = try db.rows(
            """
            SELECT conversation, max(target) FROM message_changes WHERE \(Schema.isNaming)
            GROUP BY conversation HAVING count(*) > 1
            """)
        var newest: [(key: Int64, seq: UInt64)] = []
        while let row = try rows.next() {
            // A damaged row must not keep the database from opening.
            if let key = try? row.integer(0), let seq = try? row.bits(1) { newest.append((key, seq)) }
        }
        for (key, seq) in newest { try eraseNames(before: seq, key, db) }
    }

    /// Strips the original message and its latest edit.
    private mutating func stripText(
        of target: UInt64, in conversation: ConversationID, _ key: Int64, _ partition: PartitionID
    ) throws {
        try strip(SeqRange(after: target - 1, through: target), of: conversation, partition)
        guard
            let edit = try db.firstInteger(
                "SELECT seq FROM message_changes WHERE conversation = ? AND target = ? AND kind = ?", key, target,
                Int64(ChangeKind.edit.rawValue)
            ).map({ UInt64(bitPattern: $0) }), edit > 0
        else { return }
        try strip(SeqRange(after: edit - 1, through: edit), of: conversation, partition)
    }

    /// Deletes the rows that belong to messages which are removed without a placeholder.
    func forgetMessages(through last: UInt64, from first: UInt64, _ key: Int64, _ partition: PartitionID) throws {
        guard first <= last else { return }
        try forgetChanges(through: last, from: first, key)
        for rows in try StoredExtensions.present(db: db, partition: partition, key: key) {
            try rows.forget(first...last)
        }
    }

    /// Deletes the rows that belong to deleted or removed messages.
    private func forgetChanges(through last: UInt64, from first: UInt64, _ key: Int64) throws {
        try forget(.messageChanges, "target", through: last, from: first, key)
        try forget(.mentions, "seq", through: last, from: first, key)
        try forget(.expiring, "seq", through: last, from: first, key)
        for (table, column) in Features.extensions.flatMap({ $0.tables }) {
            try forget(table, column, through: last, from: first, key)
        }
    }

    private func forget(
        _ table: CheckedTable, _ column: String, through last: UInt64, from first: UInt64, _ key: Int64
    ) throws {
        try db.run("DELETE FROM \(table.name) WHERE conversation = ? AND \(column) BETWEEN ? AND ?", key, first, last)
    }

    func write(mentions: [UserID], _ key: Int64, seq: UInt64) throws {
        for user in mentions {
            try db.insert(.mentions, key, user, seq)
        }
    }
}
