public import RoostModel

/// A newly registered account.
public struct Registration: Sendable, Equatable, Decodable {
    public let userID: UserID
    /// RFC 3339.
    public let createdAt: String

    private enum CodingKeys: String, CodingKey { case userID = "user_id", createdAt = "created_at" }
}

/// The result of a login. It identifies the user until it expires or is revoked.
public struct AccessToken: Sendable, Equatable, Decodable {
    public let token: String
    public let userID: UserID
    /// Seconds from when it was issued.
    public let expiresIn: Double
    /// Whether it is good only for adding the second factor that the team requires.
    @OrEmpty public var mustEnrol: Bool

    public init(token: String, userID: UserID, expiresIn: Double) {
        self.token = token
        self.userID = userID
        self.expiresIn = expiresIn
        _mustEnrol = OrEmpty(wrappedValue: false)
    }

    private enum CodingKeys: String, CodingKey {
        case token = "access_token", userID = "user_id", expiresIn = "expires_in", mustEnrol = "totp_required"
    }
}

public struct User: Sendable, Equatable, Decodable {
    public let userID: UserID
    public let username: String
    /// The name to show, if the user has chosen one.
    public let name: String?
    public let avatar: String?
    public let about: String?
    @OrEmpty public var isBot: Bool
    @OrEmpty public var isDisabled: Bool
    @OrEmpty public var isGuest: Bool
    public let status: UserStatus?

    private enum CodingKeys: String, CodingKey {
        case userID = "user_id", username, name, avatar, about, isBot = "bot", isDisabled = "disabled", status
        case isGuest = "guest"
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
        public let about: String?
        @OrEmpty public var isBot: Bool
        @OrEmpty public var isGuest: Bool
        @OrEmpty public var readSeq: UInt64

        private enum CodingKeys: String, CodingKey {
            case userID = "user_id", username, role, name, avatar, about, isBot = "bot", readSeq = "read_seq"
            case isGuest = "guest"
        }
    }
    public let id: ConversationID
    /// `direct`, `group`, `channel` or `self`.
    @OrEmpty public var type: String
    public let name: String?
    @OrEmpty public var memberCount: Int
    /// At most 100, including the caller.
    @OrEmpty public var members: [Member]
    @OrEmpty public var lastSeq: UInt64
    public let avatar: String?
    /// What a group or channel is about.
    public let description: String?
    /// Seconds after which its messages disappear.
    public let ttl: UInt32?
    /// Until when the user may not send, edit, react or pin, in UNIX seconds. It may be past.
    public let silencedUntil: Double?
    @OrEmpty public var readSeq: UInt64
    /// Without deleted and expired messages. No notice tells that it has fallen: fetch the conversation again.
    @OrEmpty public var unread: Int
    /// Unread messages that mention the user.
    @OrEmpty public var mentions: Int
    /// Unread replies in the threads that the user follows. `unread` and `mentions` count only the main line.
    @OrEmpty public var threadUnread: Int
    /// How many of the unread replies in followed threads mention the user or everybody.
    @OrEmpty public var threadMentions: Int
    /// The unread messages of the main line and of the followed threads, each counted once.
    @OrEmpty public var totalUnread: Int
    /// In a group or channel, the part of `totalUnread` that counts under the level `mentions`.
    @OrEmpty public var priorityUnread: Int
    /// Nil unless the user has scheduled messages here.
    public let scheduled: ScheduledSummary?
    /// Of two copies, the one with the higher revision is newer.
    @OrEmpty public var revision: UInt64
    public let lastMessage: StoredMessage?
    /// UNIX seconds.
    public let mutedUntil: Double?
    @OrEmpty public var isArchived: Bool
    @OrEmpty public var isPinned: Bool
    /// The user has cleared the messages up to this seq. Remove those that you have kept.
    @OrEmpty public var clearedTo: UInt64
    /// From `changeSettings`: the user is no longer a member, so all but `id` and their own settings is empty.
    @OrEmpty public var hasLeft: Bool
    /// Whether it is a private group of at most nine people without a name, which notifies as a direct chat does.
    @OrEmpty public var isGroupChat: Bool
    @OrEmpty private var visibility: String
    @OrEmpty private var history: String
    private let slowSeconds: UInt32?
    private let membersAdd: Bool?
    @OrEmpty private var isClosed: Bool
    @OrEmpty private var level: String

    /// Nil if it follows the account's level.
    public var notify: NotifyLevel? { NotifyLevel(name: level) }

    public var rules: ConversationRules {
        ConversationRules(
            visibility: .init(name: visibility) ?? .private, history: .init(name: history) ?? .joined,
            slowSeconds: slowSeconds ?? 0, membersAdd: membersAdd == true, isClosed: isClosed)
    }

    private enum CodingKeys: String, CodingKey {
        case id, type, name, members, memberCount = "member_count", lastSeq = "last_seq"
        case avatar, description, ttl, unread, mentions, isArchived = "archived", isPinned = "pinned"
        case readSeq = "read_seq", lastMessage = "last_message", mutedUntil = "muted_until"
        case clearedTo = "cleared_to", hasLeft = "left", threadUnread = "thread_unread"
        case threadMentions = "thread_mentions", totalUnread = "total_unread", revision
        case priorityUnread = "priority_unread", level = "notify", scheduled, isClosed = "closed", isGroupChat =
            "group_chat"
        case visibility, history, slowSeconds = "slow_seconds", membersAdd = "members_add", silencedUntil =
            "silenced_until"
    }
}

/// The user's own settings for a conversation. They remain when the user leaves it.
public struct ConversationSettings: Sendable, Equatable, Decodable {
    public let id: ConversationID
    @OrEmpty public var hasLeft: Bool
    /// Whether the group is deleted.
    @OrEmpty public var isDeleted: Bool
    /// UNIX seconds.
    public let mutedUntil: Double?
    @OrEmpty public var isArchived: Bool
    @OrEmpty public var isPinned: Bool
    @OrEmpty public var clearedTo: UInt64
    @OrEmpty private var level: String

    /// Nil if it follows the account's level.
    public var notify: NotifyLevel? { NotifyLevel(name: level) }

    private enum CodingKeys: String, CodingKey {
        case id, hasLeft = "left", mutedUntil = "muted_until", isArchived = "archived", isPinned = "pinned"
        case clearedTo = "cleared_to", isDeleted = "deleted", level = "notify"
    }
}

/// A page of conversations. `nextCursor` fetches the next page, and is nil on the last.
public struct ConversationPage: Sendable, Equatable, Decodable {
    public let conversations: [Conversation]
    public let nextCursor: String?
    /// What to pass as `since` next time, once you have all pages. Only the first page has it.
    public let state: String?
    private let removedIDs: [ConversationID]?
    private let reset: Bool?
    private let incomplete: Bool?

    /// The conversations that have left the list since the given state.
    public var removed: [ConversationID] { removedIDs ?? [] }
    /// The nodes cannot tell what has changed, so this is the first page of the whole list.
    public var isReset: Bool { reset == true }
    /// Some conversations could not be read just now.
    public var isIncomplete: Bool { incomplete == true }

    private enum CodingKeys: String, CodingKey {
        case conversations, state, reset, incomplete, nextCursor = "next_cursor", removedIDs = "removed"
    }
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
    @OrEmpty public var attachments: [Attachment]
    /// UNIX seconds.
    public let sentAt: Double
    /// The seq of the message that it answers.
    public let replyTo: UInt64?
    /// User ids, or `all`.
    @OrEmpty public var mentions: [String]
    public let meta: JSONValue?
    /// UNIX seconds.
    public let expiresAt: Double?
    /// UNIX seconds.
    public let editedAt: Double?
    /// A deleted message has null content.
    @OrEmpty public var isDeleted: Bool
    @OrEmpty public var isPinned: Bool
    @OrEmpty public var isForwarded: Bool
    /// How often each emoji was chosen.
    @OrEmpty public var reactions: [String: Int]
    /// From `search`: the passage around the first match, in pieces. Those at odd indexes are the matches.
    @OrEmpty public var excerpt: [String]
    /// The seq of its thread's root, if it is a reply.
    public let thread: UInt64?
    @OrEmpty public var isAlsoInMain: Bool
    public let preview: LinkPreview?
    /// Nil unless it is the message of a voice or video call.
    public let call: CallSummary?
    public let buttons: Buttons?
    /// The name of the agent that has sent it for its sender.
    public let agent: String?
    /// Its sender has scheduled it.
    @OrEmpty public var isScheduled: Bool
    /// Of two copies, the one with the higher revision is newer.
    @OrEmpty public var revision: UInt64
    private let repliesRecord: RepliesRecord?
    private let pollRecord: PollRecord?
    @OrEmpty private var myVotes: [Int]
    @OrEmpty private var streaming: Bool
    @OrEmpty private var done: Bool
    @OrEmpty private var interrupted: Bool

    /// Nil unless it is a streamed answer. While that is open, its content is empty.
    public var stream: StreamStage? { streaming ? .open : interrupted ? .interrupted : done ? .done : nil }
    /// Nil unless it is the root of a thread.
    public var replies: ThreadSummary? { repliesRecord?.summary }
    public var poll: Poll? { pollRecord?.shown(mine: myVotes) }

    private enum CodingKeys: String, CodingKey {
        case id, seq, type, content, attachments, reactions, isDeleted = "deleted", isPinned = "pinned"
        case replyTo = "reply_to", editedAt = "edited_at", isForwarded = "forwarded"
        case conversation = "conversation_id", sender = "sender_id", originDevice = "origin_device_id"
        case sentAt = "sent_at", expiresAt = "expires_at", mentions, meta, excerpt, streaming, done, interrupted
        case thread, isAlsoInMain = "also_in_main", repliesRecord = "replies", pollRecord = "poll"
        case myVotes = "my_votes", preview, call, revision, buttons, agent, isScheduled = "scheduled"
    }
}

/// A page of missed messages. `nextCursor` continues from here, now or at any later time.
public struct SyncPage: Sendable, Equatable, Decodable {
    public struct Part: Sendable, Equatable, Decodable {
        public let conversation: ConversationID
        public let messages: [StoredMessage]

        private enum CodingKeys: String, CodingKey { case conversation = "conversation_id", messages }
    }
    public let synced: [Part]
    public let nextCursor: String?
    public let more: Bool
    private let incomplete: Bool?

    /// Some conversations could not be read just now. `nextCursor` still leads to their messages.
    public var isIncomplete: Bool { incomplete == true }

    private enum CodingKeys: String, CodingKey { case synced, more, incomplete, nextCursor = "next_cursor" }
}

/// A user's account settings.
public struct AccountSettings: Sendable, Equatable, Decodable {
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
    /// False once it has signed out, or its token has ended.
    public var isSignedIn: Bool { signedIn ?? true }
    private let signedIn: Bool?

    private enum CodingKeys: String, CodingKey {
        case status, device = "device_id", node = "node_id", createdAt = "created_at", lastOnline = "last_online"
        case signedIn = "signed_in"
    }
}

/// A field that the server leaves out when it is false, zero or empty.
@propertyWrapper
public struct OrEmpty<Value: Sendable & Equatable & Decodable>: Sendable, Equatable, Decodable {
    public let wrappedValue: Value
    public init(wrappedValue: Value) { self.wrappedValue = wrappedValue }
}

extension OrEmpty: Encodable where Value: Encodable {
    public func encode(to encoder: any Encoder) throws { try wrappedValue.encode(to: encoder) }
}

protocol HasEmptyValue { init() }
extension Bool: HasEmptyValue {}
extension Int: HasEmptyValue {}
extension UInt64: HasEmptyValue {}
extension String: HasEmptyValue {}
extension Array: HasEmptyValue {}
extension Dictionary: HasEmptyValue {}

extension KeyedDecodingContainer {
    /// Synthesised initialisers prefer this overload.
    func decode<Value: HasEmptyValue>(_ type: OrEmpty<Value>.Type, forKey key: Key) throws -> OrEmpty<Value> {
        OrEmpty(wrappedValue: try decodeIfPresent(Value.self, forKey: key) ?? Value())
    }
}
