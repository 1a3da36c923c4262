internal import NIOCore
public import RoostModel

public struct MemberSnapshot: Sendable, Equatable, WireRecord {
    public var user: UserID
    public var role: MemberRole
    /// False for one who left or was removed.
    public var current: Bool
    /// The highest seq that any of their devices has acknowledged, and the highest that they have read.
    public var delivered: UInt64
    public var read: UInt64
    public init(user: UserID, role: MemberRole, current: Bool, delivered: UInt64 = 0, read: UInt64 = 0) {
        self.user = user
        self.role = role
        self.current = current
        self.delivered = delivered
        self.read = read
    }

    static var fields: some WireFields<Self> {
        FieldList({ ($0.user, $0.role, $0.current, $0.delivered, $0.read) }, Self.init)
    }
}

/// What a member has set for themselves in a conversation.
public struct MemberSettings: Sendable, Hashable, WireRecord, BinaryCodable {
    /// Nothing of it is pushed until then, microseconds since 1970; 0: it is not muted.
    public var mutedUntil: Int64
    public var isArchived: Bool
    public var isPinned: Bool
    /// The member has cleared the messages up to this seq from their view.
    public var clearedTo: UInt64
    /// They have the other of a direct conversation blocked: messages above this seq are not shown to them.
    public var hiddenAbove: UInt64?
    /// Seqs of the messages that they have deleted for themselves; sorted.
    public var hidden: [UInt64]
    /// Their account is deleted. Nobody leaves a direct conversation, so this closes it instead.
    public var isGone: Bool
    public init(
        mutedUntil: Int64 = 0, isArchived: Bool = false, isPinned: Bool = false, clearedTo: UInt64 = 0,
        hiddenAbove: UInt64? = nil, hidden: [UInt64] = [], isGone: Bool = false
    ) {
        self.mutedUntil = mutedUntil
        self.isArchived = isArchived
        self.isPinned = isPinned
        self.clearedTo = clearedTo
        self.hiddenAbove = hiddenAbove
        self.hidden = hidden
        self.isGone = isGone
    }

    static var fields: some WireFields<Self> {
        FieldList(
            { ($0.mutedUntil, $0.isArchived, $0.isPinned, $0.clearedTo, $0.hiddenAbove, $0.hidden, $0.isGone) },
            Self.init)
    }
}

/// A conversation as its leader knows it.
public struct ConversationSnapshot: Sendable, Equatable, WireRecord {
    public var id: ConversationID
    public var type: ConversationType
    public var name: String?
    public var avatar: String?
    /// The default lifetime of messages, in seconds. 0 keeps them.
    public var ttl: UInt32
    /// Microseconds since 1970.
    public var createdAt: Int64
    public var lastSeq: UInt64
    /// How many are members now.
    public var memberCount: UInt32
    /// Some of them, sorted by user.
    public var members: [MemberSnapshot]
    /// The viewer's own settings.
    public var settings: MemberSettings
    public var reading: ReadingState?
    public init(
        id: ConversationID, type: ConversationType, name: String?, avatar: String? = nil, ttl: UInt32 = 0,
        createdAt: Int64, lastSeq: UInt64, memberCount: UInt32, members: [MemberSnapshot],
        settings: MemberSettings = .init(),
        reading: ReadingState? = nil
    ) {
        self.id = id
        self.type = type
        self.name = name
        self.avatar = avatar
        self.ttl = ttl
        self.createdAt = createdAt
        self.lastSeq = lastSeq
        self.memberCount = memberCount
        self.members = members
        self.settings = settings
        self.reading = reading
    }

    static var fields: some WireFields<Self> {
        FieldList(
            {
                (
                    $0.id, $0.type, $0.name, $0.avatar, $0.ttl, $0.createdAt, $0.lastSeq, $0.memberCount, $0.members,
                    $0.settings, $0.reading
                )
            }, Self.init)
    }
}

/// How far a member has read a conversation, and what is left.
public struct ReadingState: Sendable, Equatable, WireRecord {
    public var readSeq: UInt64
    /// Messages, changes not counted.
    public var unread: UInt64
    /// Of these, those that mention the member.
    public var mentions: UInt64
    public var lastMessage: Message?
    public init(readSeq: UInt64, unread: UInt64, mentions: UInt64, lastMessage: Message?) {
        self.readSeq = readSeq
        self.unread = unread
        self.mentions = mentions
        self.lastMessage = lastMessage
    }

    static var fields: some WireFields<Self> {
        FieldList({ ($0.readSeq, $0.unread, $0.mentions, $0.lastMessage) }, Self.init)
    }
}
