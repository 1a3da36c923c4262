public import RoostModel

/// A newly registered account.
public struct Registration: Sendable, Equatable, Decodable {
    public let userID: UserID
    /// RFC 3339.
    public let createdAt: String

    private enum Keys: String, CodingKey { case userID = "user_id", createdAt = "created_at" }
    public init(from decoder: any Decoder) throws {
        let values = try decoder.container(keyedBy: Keys.self)
        userID = try values.identifier(.userID)
        createdAt = try values.decode(String.self, forKey: .createdAt)
    }
}

/// The result of a login. It identifies the user until it expires or is revoked.
public struct AccessToken: Sendable, Equatable, Decodable {
    public let token: String
    public let userID: UserID
    /// Seconds from when it was issued.
    public let expiresIn: Double

    public init(token: String, userID: UserID, expiresIn: Double) {
        self.token = token
        self.userID = userID
        self.expiresIn = expiresIn
    }

    private enum Keys: String, CodingKey { case token = "access_token", userID = "user_id", expiresIn = "expires_in" }
    public init(from decoder: any Decoder) throws {
        let values = try decoder.container(keyedBy: Keys.self)
        userID = try values.identifier(.userID)
        token = try values.decode(String.self, forKey: .token)
        expiresIn = try values.decode(Double.self, forKey: .expiresIn)
    }
}

public struct User: Sendable, Equatable, Decodable {
    public let userID: UserID
    public let username: String
    /// The name to show, if the user has chosen one.
    public let name: String?
    public let avatar: String?

    private enum Keys: String, CodingKey { case userID = "user_id", username, name, avatar }
    public init(from decoder: any Decoder) throws {
        let values = try decoder.container(keyedBy: Keys.self)
        userID = try values.identifier(.userID)
        username = try values.decode(String.self, forKey: .username)
        name = try values.decodeIfPresent(String.self, forKey: .name)
        avatar = try values.decodeIfPresent(String.self, forKey: .avatar)
    }
}

public struct Conversation: Sendable, Equatable, Decodable {
    public struct Member: Sendable, Equatable, Decodable {
        public let userID: UserID
        public let username: String
        /// `member`, `admin` or `owner`.
        public let role: String
        public let name: String?
        public let avatar: String?
        public let readSeq: UInt64

        private enum Keys: String, CodingKey {
            case userID = "user_id", username, role, name, avatar, readSeq = "read_seq"
        }
        public init(from decoder: any Decoder) throws {
            let values = try decoder.container(keyedBy: Keys.self)
            userID = try values.identifier(.userID)
            username = try values.decode(String.self, forKey: .username)
            role = try values.decode(String.self, forKey: .role)
            name = try values.decodeIfPresent(String.self, forKey: .name)
            avatar = try values.decodeIfPresent(String.self, forKey: .avatar)
            readSeq = try values.decodeIfPresent(UInt64.self, forKey: .readSeq) ?? 0
        }
    }
    public let id: ConversationID
    /// `direct`, `group`, `channel` or `self`.
    public let type: String
    public let name: String?
    public let memberCount: Int
    /// At most 100, including the caller.
    public let members: [Member]
    public let lastSeq: UInt64
    public let avatar: String?
    /// Seconds after which its messages disappear.
    public let ttl: UInt32?
    public let readSeq: UInt64
    public let unread: Int
    /// Unread messages that mention the user.
    public let mentions: Int
    public let lastMessage: StoredMessage?
    /// UNIX seconds.
    public let mutedUntil: Double?
    public let isArchived: Bool
    public let isPinned: Bool

    private enum Keys: String, CodingKey {
        case id, type, name, members, memberCount = "member_count", lastSeq = "last_seq"
        case avatar, ttl, unread, mentions, archived, pinned
        case readSeq = "read_seq", lastMessage = "last_message", mutedUntil = "muted_until"
    }
    public init(from decoder: any Decoder) throws {
        let values = try decoder.container(keyedBy: Keys.self)
        id = try values.identifier(.id)
        type = try values.decode(String.self, forKey: .type)
        name = try values.decodeIfPresent(String.self, forKey: .name)
        memberCount = try values.decode(Int.self, forKey: .memberCount)
        members = try values.decode([Member].self, forKey: .members)
        lastSeq = try values.decode(UInt64.self, forKey: .lastSeq)
        avatar = try values.decodeIfPresent(String.self, forKey: .avatar)
        ttl = try values.decodeIfPresent(UInt32.self, forKey: .ttl)
        readSeq = try values.decodeIfPresent(UInt64.self, forKey: .readSeq) ?? 0
        unread = try values.decodeIfPresent(Int.self, forKey: .unread) ?? 0
        mentions = try values.decodeIfPresent(Int.self, forKey: .mentions) ?? 0
        lastMessage = try values.decodeIfPresent(StoredMessage.self, forKey: .lastMessage)
        mutedUntil = try values.decodeIfPresent(Double.self, forKey: .mutedUntil)
        isArchived = try values.decodeIfPresent(Bool.self, forKey: .archived) ?? false
        isPinned = try values.decodeIfPresent(Bool.self, forKey: .pinned) ?? false
    }
}

/// A page of conversations. `nextCursor` fetches the next page, and is nil on the last.
public struct ConversationPage: Sendable, Equatable, Decodable {
    public let conversations: [Conversation]
    public let nextCursor: String?

    private enum CodingKeys: String, CodingKey { case conversations, nextCursor = "next_cursor" }
}

/// A page of members. `nextCursor` fetches the next page, and is nil on the last.
public struct MemberPage: Sendable, Equatable, Decodable {
    public let members: [Conversation.Member]
    public let nextCursor: String?

    private enum CodingKeys: String, CodingKey { case members, nextCursor = "next_cursor" }
}

/// A message as history and sync give it. `content` is any JSON value.
public struct StoredMessage: Sendable, Equatable, Decodable {
    public let id: MessageID
    public let conversation: ConversationID
    public let seq: UInt64
    public let sender: UserID
    public let originDevice: String
    public let type: String
    public let content: JSONValue
    public let attachments: [Attachment]
    /// UNIX seconds.
    public let sentAt: Double
    /// The seq of the message that it answers.
    public let replyTo: UInt64?
    /// User ids, or `all`.
    public let mentions: [String]
    public let meta: JSONValue?
    /// UNIX seconds.
    public let expiresAt: Double?
    /// UNIX seconds.
    public let editedAt: Double?
    /// A deleted message has null content.
    public let isDeleted: Bool
    public let isPinned: Bool
    /// How often each emoji was chosen.
    public let reactions: [String: Int]

    private enum Keys: String, CodingKey {
        case id, seq, type, content, attachments, deleted, pinned, reactions, replyTo = "reply_to", editedAt =
            "edited_at"
        case conversation = "conversation_id", sender = "sender_id", originDevice = "origin_device_id"
        case sentAt = "sent_at", expiresAt = "expires_at", mentions, meta
    }
    public init(from decoder: any Decoder) throws {
        let values = try decoder.container(keyedBy: Keys.self)
        id = try values.identifier(.id)
        conversation = try values.identifier(.conversation)
        seq = try values.decode(UInt64.self, forKey: .seq)
        sender = try values.identifier(.sender)
        originDevice = try values.decode(String.self, forKey: .originDevice)
        type = try values.decode(String.self, forKey: .type)
        content = try values.decode(JSONValue.self, forKey: .content)
        attachments = try values.decodeIfPresent([DecodedAttachment].self, forKey: .attachments)?.map(\.value) ?? []
        sentAt = try values.decode(Double.self, forKey: .sentAt)
        replyTo = try values.decodeIfPresent(UInt64.self, forKey: .replyTo)
        mentions = try values.decodeIfPresent([String].self, forKey: .mentions) ?? []
        meta = try values.decodeIfPresent(JSONValue.self, forKey: .meta)
        expiresAt = try values.decodeIfPresent(Double.self, forKey: .expiresAt)
        editedAt = try values.decodeIfPresent(Double.self, forKey: .editedAt)
        isDeleted = try values.decodeIfPresent(Bool.self, forKey: .deleted) ?? false
        isPinned = try values.decodeIfPresent(Bool.self, forKey: .pinned) ?? false
        reactions = try values.decodeIfPresent([String: Int].self, forKey: .reactions) ?? [:]
    }
}

/// A page of missed messages. `nextCursor` continues from here, now or at any later time.
public struct SyncPage: Sendable, Equatable, Decodable {
    public struct Part: Sendable, Equatable, Decodable {
        public let conversation: ConversationID
        public let messages: [StoredMessage]

        private enum Keys: String, CodingKey { case conversation = "conversation_id", messages }
        public init(from decoder: any Decoder) throws {
            let values = try decoder.container(keyedBy: Keys.self)
            conversation = try values.identifier(.conversation)
            messages = try values.decode([StoredMessage].self, forKey: .messages)
        }
    }
    public let synced: [Part]
    public let nextCursor: String?
    public let more: Bool

    private enum CodingKeys: String, CodingKey { case synced, more, nextCursor = "next_cursor" }
}

/// A user's account settings.
public struct AccountSettings: Sendable, Equatable, Codable {
    /// Hides from others when the user was last online.
    public var hideLastSeen: Bool
    /// Who may write first or add the user to groups: `everyone`, `contacts` or `nobody`. Nil leaves it as it is.
    public var reachableBy: String?
    public init(hideLastSeen: Bool, reachableBy: String? = nil) {
        self.hideLastSeen = hideLastSeen
        self.reachableBy = reachableBy
    }

    private enum CodingKeys: String, CodingKey { case hideLastSeen = "hide_last_seen", reachableBy = "reachable_by" }
}

/// The presence of one of the caller's devices. For other users, only whether they are online.
public struct DevicePresence: Sendable, Equatable, Decodable {
    public let device: String?
    public let node: String?
    public let status: String
    /// RFC 3339; nil if the user hides it.
    public let lastOnline: String?

    private enum CodingKeys: String, CodingKey {
        case status, device = "device_id", node = "node_id", lastOnline = "last_online"
    }
}

/// One of the caller's devices.
public struct OwnDevice: Sendable, Equatable, Decodable {
    public let device: String
    /// Where it is connected.
    public let node: String?
    public let status: String
    /// RFC 3339.
    public let createdAt: String
    /// RFC 3339.
    public let lastOnline: String?

    private enum CodingKeys: String, CodingKey {
        case status, device = "device_id", node = "node_id", createdAt = "created_at", lastOnline = "last_online"
    }
}

extension KeyedDecodingContainer {
    func identifier<Kind>(_ key: Key) throws -> Identifier<Kind> {
        let text = try decode(String.self, forKey: key)
        guard let id = Identifier<Kind>(text) else {
            throw DecodingError.dataCorruptedError(forKey: key, in: self, debugDescription: "not a UUID")
        }
        return id
    }
}
