internal import NIOCore
public import RoostModel

/// A conversation with some of its members, as it is exported. Proposing it imports it: the conversation and the members
/// are added if they are unknown, and nothing that exists is changed.
public struct ArchivedConversation: Sendable, Equatable, StoredCommand, WireRecord {
    public var id: ConversationID
    public var type: ConversationType
    public var name: String?
    public var avatar: String?
    public var ttl: UInt32
    /// Microseconds since 1970.
    public var createdAt: Int64
    public var creator: UserID
    public var members: [ArchivedMember]
    public init(
        id: ConversationID, type: ConversationType, name: String?, avatar: String?, ttl: UInt32, createdAt: Int64,
        creator: UserID, members: [ArchivedMember]
    ) {
        self.id = id
        self.type = type
        self.name = name
        self.avatar = avatar
        self.ttl = ttl
        self.createdAt = createdAt
        self.creator = creator
        self.members = members
    }

    public var isDirect: Bool { type == .direct || type == .self }

    static var tag: CommandTag { .importConversation }
    var home: HomePartition { .of(id) }
    static var fields: some WireFields<Self> {
        FieldList({ ($0.id, $0.type, $0.name, $0.avatar, $0.ttl, $0.createdAt, $0.creator, $0.members) }, Self.init)
    }
}

/// A current or former member, with everything that decides which messages they can read.
public struct ArchivedMember: Sendable, Equatable, WireRecord {
    /// Covers `after` < seq <= `through`. The current one has no end.
    public struct Membership: Sendable, Equatable, Codable, WireRecord {
        public var after: UInt64
        public var through: UInt64?
        public init(after: UInt64, through: UInt64?) {
            self.after = after
            self.through = through
        }

        static var fields: some WireFields<Self> { FieldList({ ($0.after, $0.through) }, Self.init(after:through:)) }
    }

    public var user: UserID
    public var role: MemberRole
    /// The oldest first.
    public var memberships: [Membership]
    public var hasWritten: Bool
    public var readSeq: UInt64
    public var settings: MemberSettings
    public init(
        user: UserID, role: MemberRole, memberships: [Membership], hasWritten: Bool, readSeq: UInt64,
        settings: MemberSettings
    ) {
        self.user = user
        self.role = role
        self.memberships = memberships
        self.hasWritten = hasWritten
        self.readSeq = readSeq
        self.settings = settings
    }

    public var isCurrent: Bool { memberships.contains { $0.through == nil } }

    static var fields: some WireFields<Self> {
        FieldList({ ($0.user, $0.role, $0.memberships, $0.hasWritten, $0.readSeq, $0.settings) }, Self.init)
    }
}
