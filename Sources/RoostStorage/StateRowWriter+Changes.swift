import GRDB
import NIOCore
import RoostConsensus
import RoostModel
import RoostProtocol

/// What changes make of messages. What a change replaces goes from the log in the same transaction.
extension StateRowWriter {
    mutating func write(_ row: ChangeRow, _ partition: PartitionID) throws {
        let key = try known(row.conversation, partition).key
        let target = row.change.target
        var value = ByteBuffer()
        switch row.change.kind {
        case .edit:
            try stripText(of: target, in: row.conversation, key, partition)
            try forget("mentions", "seq", through: target, from: target, key)
            try write(mentions: row.mentions, key, seq: target)
        case .delete:
            try stripText(of: target, in: row.conversation, key, partition)
            try forgetChanges(through: target, from: target, key)
        case .pin(let isPinned):
            if isPinned { value.writeInteger(1, as: UInt8.self) }
        case .reactions(let change):
            for set in change.users { try write(set, target: target, key) }
            value = ReactionCount.encode(change.counts)
        case .members, .conversation: value = row.change.encoded
        // Stored in the member's settings.
        case .hide: return
        }
        var statement = try BoundStatement(db, CheckedTable.messageChanges.insert)
        statement.reset(.messageChanges)
        try statement.bind(key)
        try statement.bind(bits: target)
        try statement.bind(ChangeKind(row.change).rawValue)
        try statement.bind(bits: row.seq)
        try statement.bind(value)
        try statement.bindChecksum()
        try statement.run()
    }

    /// Of the message itself, and of the edit that has replaced it so far.
    private mutating func stripText(
        of target: UInt64, in conversation: ConversationID, _ key: Int64, _ partition: PartitionID
    ) throws {
        try strip(SeqRange(after: target - 1, through: target), of: conversation, partition)
        var statement = try BoundStatement(
            db, "SELECT seq FROM message_changes WHERE conversation = ? AND target = ? AND kind = ?")
        statement.reset()
        try statement.bind(key)
        try statement.bind(bits: target)
        try statement.bind(ChangeKind.edit.rawValue)
        guard let edit = try statement.firstInteger().map({ UInt64(bitPattern: $0) }), edit > 0 else { return }
        try strip(SeqRange(after: edit - 1, through: edit), of: conversation, partition)
    }

    private func write(_ set: UserReactions, target: UInt64, _ key: Int64) throws {
        guard !set.emoji.isEmpty else {
            var statement = try BoundStatement(
                db, "DELETE FROM reactions WHERE conversation = ? AND target = ? AND user = ?")
            statement.reset()
            try statement.bind(key)
            try statement.bind(bits: target)
            try statement.bind(set.user.uuid)
            return try statement.run()
        }
        var statement = try BoundStatement(db, CheckedTable.reactions.insert)
        statement.reset(.reactions)
        try statement.bind(key)
        try statement.bind(bits: target)
        try statement.bind(set.user.uuid)
        try statement.bind(ReactionText.join(set.emoji))
        try statement.bindChecksum()
        try statement.run()
    }

    /// Of messages that are no more.
    func forgetChanges(through last: UInt64, from first: UInt64, _ key: Int64) throws {
        try forget("message_changes", "target", through: last, from: first, key)
        try forget("reactions", "target", through: last, from: first, key)
        try forget("mentions", "seq", through: last, from: first, key)
        try forget("expiring", "seq", through: last, from: first, key)
    }

    private func forget(
        _ table: String, _ column: String, through last: UInt64, from first: UInt64, _ key: Int64
    ) throws {
        var statement = try BoundStatement(
            db, "DELETE FROM \(table) WHERE conversation = ? AND \(column) BETWEEN ? AND ?")
        statement.reset()
        try statement.bind(key)
        try statement.bind(bits: first)
        try statement.bind(bits: last)
        try statement.run()
    }

    func write(mentions: [UserID], _ key: Int64, seq: UInt64) throws {
        for user in mentions {
            var statement = try BoundStatement(db, CheckedTable.mentions.insert)
            statement.reset(.mentions)
            try statement.bind(key)
            try statement.bind(user.uuid)
            try statement.bind(bits: seq)
            try statement.bindChecksum()
            try statement.run()
        }
    }
}
