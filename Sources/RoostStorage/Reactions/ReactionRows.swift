import GRDB
package import RoostChat
package import RoostCore
package import RoostModel

/// Each user's latest reactions to the messages of one conversation.
struct ReactionRows {
    let db: Database
    let partition: PartitionID
    let key: Int64

    func write(_ sets: [UserReactions], to target: UInt64) throws {
        for set in sets {
            if set.emoji.isEmpty {
                try db.run(CheckedTable.reactions.delete, key, target, set.user)
            } else {
                // No emoji has a space in it.
                try db.insert(.reactions, key, target, set.user, set.emoji.joined(separator: " "))
            }
        }
    }

    /// Sorted by user.
    func all(to target: UInt64) throws -> [UserReactions] { try sets(db.rows(Self.ofMessage, key, target)) }

    func emoji(of user: UserID, to target: UInt64) throws -> [String] {
        try sets(db.rows(CheckedTable.reactions.lookup, key, target, user)).first?.emoji ?? []
    }

    private func sets(_ rows: RowCursor) throws -> [UserReactions] {
        try StateReader(db, partition).all(.reactions, rows) { row in
            let emoji = try row.text(3).split(separator: " ").map(String.init)
            return UserReactions(user: UserID(try row.uuid(2)), emoji: Emoji.distinct(emoji))
        }
    }

    private static let ofMessage = CheckedTable.reactions.select("conversation = ? AND target = ? ORDER BY user")
}

extension SQLiteStore {
    package func reactions(
        partition: PartitionID, conversation: ConversationID, target: UInt64
    ) throws(StoreError) -> [UserReactions] {
        try readSnapshot { db in
            guard let key = try keys.key(ConversationKey(partition: partition, id: conversation), db) else { return [] }
            return try ReactionRows(db: db, partition: partition, key: key).all(to: target)
        }
    }
}
