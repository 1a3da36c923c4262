public import RoostModel

/// An invite to a group or channel. Times are UNIX seconds.
public struct ConversationInvite: Sendable, Equatable, Decodable {
    public let id: String
    public let createdAt: Double
    public let expiresAt: Double?
    public let maxUses: Int?
    public let uses: Int

    private enum CodingKeys: String, CodingKey {
        case id, uses, createdAt = "created_at", expiresAt = "expires_at", maxUses = "max_uses"
    }
}

/// A conversation as it appears to users who are not members.
public struct ConversationListing: Sendable, Equatable, Decodable {
    public let id: ConversationID
    /// The conversation's type, which is `group` or `channel`.
    public let type: String
    public let name: String?
    public let avatar: String?
    public let description: String?
    public let memberCount: Int

    private enum CodingKeys: String, CodingKey {
        case id, type, name, avatar, description, memberCount = "member_count"
    }
}

/// A page of the directory of open conversations. `nextCursor` fetches the next page, and is nil on the last page.
public struct DirectoryPage: Sendable, Equatable, Decodable {
    public let conversations: [ConversationListing]
    public let nextCursor: String?
    /// Whether some conversations are missing because the server could not read them just now.
    @OrEmpty public var isIncomplete: Bool

    private enum CodingKeys: String, CodingKey {
        case conversations, nextCursor = "next_cursor", isIncomplete = "incomplete"
    }
}

/// Somebody who is banned from a conversation, or silenced in it.
public struct RestrictedUser: Sendable, Equatable, Decodable {
    public let user: User
    public let isBanned: Bool
    /// When the user may post again, in UNIX seconds.
    public let silencedUntil: Double?

    private enum Keys: String, CodingKey { case banned, silencedUntil = "silenced_until" }
    public init(from decoder: any Decoder) throws {
        let values = try decoder.container(keyedBy: Keys.self)
        user = try User(from: decoder)
        isBanned = try values.decode(Bool.self, forKey: .banned)
        silencedUntil = try values.decodeIfPresent(Double.self, forKey: .silencedUntil)
    }
}

/// A page of banned or silenced users. `nextCursor` fetches the next page, and is nil on the last page.
public struct RestrictionPage: Sendable, Equatable, Decodable {
    public let restrictions: [RestrictedUser]
    public let nextCursor: String?

    private enum CodingKeys: String, CodingKey { case restrictions, nextCursor = "next_cursor" }
}
