import GRDB
internal import RoostChat
internal import RoostCore
import RoostModel

/// Stores changes to messages. Replaced text is stripped from the log in the same transaction.
extension StateRowWriter {
    mutating func write(_ row: ChangeRow, _ partition: PartitionID) throws {
        let key = try known(row.conversation, partition).key
        let target = row.change.target
        var stored = row.change
        switch row.change.kind {
        case .edit:
            try stripText(of: target, in: row.conversation, key, partition)
            try forget(.mentions, "seq", through: target, from: target, key)
            try write(mentions: row.mentions, key, seq: target)
        case .delete:
            try stripText(of: target, in: row.conversation, key, partition)
            try forgetChanges(through: target, from: target, key)
        case .reactions(let change):
            try ReactionRows(db: db, partition: partition, key: key).write(change.users, to: target)
            stored.kind = .reactions(ReactionChange(users: [], counts: change.counts))
        // Stored in the member's settings.
        case .hide: return
        default: break
        }
        try db.insert(.messageChanges, key, target, Int64(stored.kind.traits.tag.rawValue), row.seq, stored.encoded)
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

    /// Deletes the rows that belong to removed messages.
    func forgetChanges(through last: UInt64, from first: UInt64, _ key: Int64) throws {
        try forget(.messageChanges, "target", through: last, from: first, key)
        try forget(.reactions, "target", through: last, from: first, key)
        try forget(.mentions, "seq", through: last, from: first, key)
        try forget(.expiring, "seq", through: last, from: first, key)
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
