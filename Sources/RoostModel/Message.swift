public import NIOCore

/// A message, or a change of an earlier one: an event of a conversation's log.
public struct Message: Sendable, Equatable {
    /// Valid seqs. Both neighbours of each must fit SQLite's signed integers.
    public static let seqs: ClosedRange<UInt64> = 1...UInt64(Int64.max) - 1

    public var id: MessageID
    public var conversation: ConversationID
    /// 1, 2, 3 … within the conversation, without gaps.
    public var seq: UInt64
    /// 1, 2, 3 … of its messages alone. A change has that of the message before it.
    public var number: UInt64
    public var sender: UserID
    public var originDevice: DeviceID
    public var type: String
    /// One JSON value, byte for byte as the sender wrote it.
    public var content: ByteBuffer
    /// Hybrid logical clock, microseconds since 1970.
    public var sentAt: Int64
    @OutOfLine public var details: MessageDetails?
    /// The result of later changes. Nil if there were none.
    @OutOfLine public var state: MessageState?
    /// Set if this event changes another message.
    @OutOfLine public var change: MessageChange?

    public init(
        id: MessageID, conversation: ConversationID, seq: UInt64, number: UInt64 = 0, sender: UserID,
        originDevice: DeviceID, type: String, content: ByteBuffer, sentAt: Int64, details: MessageDetails? = nil,
        state: MessageState? = nil, change: MessageChange? = nil
    ) {
        self.id = id
        self.conversation = conversation
        self.seq = seq
        self.number = number
        self.sender = sender
        self.originDevice = originDevice
        self.type = type
        self.content = content
        self.sentAt = sentAt
        self.details = details
        self.state = state
        self.change = change
    }
}

/// What a sender may add to a message.
public struct MessageDetails: Sendable, Equatable {
    /// The seq of the message it answers.
    public var replyTo: UInt64?
    /// Who is mentioned; `UserID.everybody` for all members.
    public var mentions: [UserID]
    /// Nobody is notified of it.
    public var isSilent: Bool
    /// A JSON object for clients to agree upon.
    public var meta: ByteBuffer?
    /// Seconds from when it was sent until nobody can read it any more.
    public var ttl: UInt32?
    public var attachments: [Attachment]
    public init(
        replyTo: UInt64? = nil, mentions: [UserID] = [], isSilent: Bool = false, meta: ByteBuffer? = nil,
        ttl: UInt32? = nil, attachments: [Attachment] = []
    ) {
        self.replyTo = replyTo
        self.mentions = mentions
        self.isSilent = isSilent
        self.meta = meta
        self.ttl = ttl
        self.attachments = attachments
    }

    public var isEmpty: Bool {
        replyTo == nil && mentions.isEmpty && !isSilent && meta == nil && ttl == nil && attachments.isEmpty
    }

    /// What `ttl` may be: a year at most.
    public static let allowedTTL: ClosedRange<UInt32> = 5...31_622_400
}

extension Message {
    /// When nobody can read it any more, microseconds since 1970; nil: it stays.
    public var expiresAt: Int64? { details?.ttl.map { sentAt &+ Int64($0) * 1_000_000 } }

    /// Bytes of the part that can be large, for limiting pages and frames.
    package var payloadBytes: Int {
        if case .members(let members)? = change?.kind { return 17 * members.users.count }
        return attachments.reduce(content.readableBytes) {
            $0 + $1.name.utf8.count + $1.type.utf8.count + ($1.preview?.utf8.count ?? 0)
        }
    }

    /// The event for a change of the conversation itself. No client has chosen an id, so it is derived from the seq.
    package init(_ change: MessageChange, of conversation: ConversationID, number: UInt64, sentAt: Int64) {
        self.init(
            id: MessageID(.version5(namespace: conversation.uuid, name: String(change.target).utf8)),
            conversation: conversation, seq: change.target, number: number, sender: change.author,
            originDevice: .reader, type: "", content: ByteBuffer(), sentAt: sentAt, change: change)
    }
}

extension Identifier where Kind == UserKind {
    /// Stands for all members of a conversation where somebody is mentioned.
    public static var everybody: UserID { UserID(.zero) }
}

/// A change of a message, or of the conversation itself.
public struct MessageChange: Sendable, Equatable {
    public enum Kind: Sendable, Equatable {
        /// Type and content of the event replace the message's.
        case edit
        /// For everybody, and permanently.
        case delete
        case pin(Bool)
        case reactions(ReactionChange)
        /// The sender of the event has deleted the message for themselves. Nobody else is told.
        case hide
        case members(MembersChange)
        /// Both values as they are from now on.
        case conversation(name: String?, avatar: String?)
    }
    /// The seq of the message. A change of the conversation has its own seq here.
    public var target: UInt64
    /// The target's sender. The leader looks it up, so that applying needs no database read.
    public var author: UserID
    public var kind: Kind
    public init(target: UInt64, author: UserID, kind: Kind) {
        self.target = target
        self.author = author
        self.kind = kind
    }
}

/// Who joined, left or got another role in one step. Each list is sorted by user.
public struct MembersChange: Sendable, Equatable {
    public var added: [UserID]
    public var removed: [UserID]
    public var roles: [RoleChange]
    public init(added: [UserID] = [], removed: [UserID] = [], roles: [RoleChange] = []) {
        self.added = added
        self.removed = removed
        self.roles = roles
    }

    public var users: [UserID] { added + removed + roles.map(\.user) }
}

public struct RoleChange: Sendable, Equatable {
    public var user: UserID
    public var role: MemberRole
    public init(user: UserID, role: MemberRole) {
        self.user = user
        self.role = role
    }
}

/// Some users' new reactions to a message, and the resulting totals.
public struct ReactionChange: Sendable, Equatable {
    public var users: [UserReactions]
    public var counts: [ReactionCount]
    public init(users: [UserReactions], counts: [ReactionCount] = []) {
        self.users = users
        self.counts = counts
    }
}

/// All of one user's reactions to a message; none where they took them back.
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

    /// The most frequent first.
    public static func of(_ sets: [UserReactions]) -> [ReactionCount] {
        var counts: [String: UInt32] = [:]
        for set in sets { for emoji in set.emoji { counts[emoji, default: 0] += 1 } }
        return counts.map { ReactionCount(emoji: $0.key, count: $0.value) }
            .sorted { ($1.count, $0.emoji) < ($0.count, $1.emoji) }
    }
}

/// What changes have made of a message.
public struct MessageState: Sendable, Equatable {
    /// Microseconds since 1970.
    public var editedAt: Int64?
    public var isDeleted: Bool
    public var isPinned: Bool
    public var reactions: [ReactionCount]
    /// The reactions of the user who reads the message.
    public var ownReactions: [String]
    public init(
        editedAt: Int64? = nil, isDeleted: Bool = false, isPinned: Bool = false, reactions: [ReactionCount] = [],
        ownReactions: [String] = []
    ) {
        self.editedAt = editedAt
        self.isDeleted = isDeleted
        self.isPinned = isPinned
        self.reactions = reactions
        self.ownReactions = ownReactions
    }
}
