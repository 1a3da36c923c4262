/// A change to a message's reactions: the new reactions of some users, together with the resulting totals.
public struct ReactionChange: Sendable, Equatable {
    public var users: [UserReactions]
    public var counts: [ReactionCount]
    public init(users: [UserReactions], counts: [ReactionCount] = []) {
        self.users = users
        self.counts = counts
    }
}

/// All of one user's reactions to a message. The list is empty if the user has taken them back.
public struct UserReactions: Sendable, Equatable {
    public var user: UserID
    public var emoji: [String]
    public init(user: UserID, emoji: [String]) {
        self.user = user
        self.emoji = emoji
    }
}

public struct ReactionCount: Sendable, Equatable {
    public var emoji: String
    public var count: UInt32
    public init(emoji: String, count: UInt32) {
        self.emoji = emoji
        self.count = count
    }

    /// Counts the users for each emoji, and returns the most frequent emoji first.
    package static func of(_ sets: [UserReactions]) -> [ReactionCount] {
        merged(sets.flatMap { Emoji.distinct($0.emoji) }.map { ReactionCount(emoji: $0, count: 1) })
    }

    /// Adds up the counts of different Unicode spellings of the same emoji, and returns the most frequent emoji first.
    package static func merged(_ parts: [ReactionCount]) -> [ReactionCount] {
        var counts: [String: UInt32] = [:]
        for part in parts { counts[Emoji.qualified(part.emoji), default: 0] &+= part.count }
        return counts.map { ReactionCount(emoji: $0.key, count: $0.value) }
            .sorted { ($1.count, $0.emoji) < ($0.count, $1.emoji) }
    }
}
