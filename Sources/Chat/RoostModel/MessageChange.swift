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
        /// A message has such changes from one extension at most, because only the latest is stored.
        case extended(ExtensionChange)
    }
    /// The seq of the message. A change of the conversation has its own seq here.
    public var target: UInt64
    /// The target's sender. The leader looks it up, so that applying needs no database read.
    public var author: UserID
    public var kind: Kind
    /// The rest of a `.conversation` change. Nil if version 1.0 stored it.
    public var update: ConversationUpdate?
    public init(target: UInt64, author: UserID, kind: Kind, update: ConversationUpdate? = nil) {
        self.target = target
        self.author = author
        self.kind = kind
        self.update = update
    }
}

extension MessageChange.Kind {
    /// Whether a member may make this change to a message that they can read.
    package func isAllowed(for role: MemberRole, in type: ConversationType, isAuthor: Bool) -> Bool {
        switch self {
        case .edit: isAuthor
        case .delete: isAuthor || (type == .group || type == .channel) && role != .member
        case .pin: type != .channel || role != .member
        case .reactions, .hide, .extended: true
        // These follow from commands of their own.
        case .members, .conversation: false
        }
    }

    /// Annotates a message. Only the latest change of each kind is stored, so it must not depend on earlier ones.
    package func apply(to state: inout MessageState) {
        switch self {
        case .pin(let isPinned): state.isPinned = isPinned
        case .reactions(let change): state.reactions = ReactionCount.merged(change.counts)
        // These replace the content or the details, or are not about a message.
        case .edit, .delete, .hide, .members, .conversation, .extended: break
        }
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
