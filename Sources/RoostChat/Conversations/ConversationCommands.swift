internal import NIOCore
package import RoostCore
package import RoostModel

package struct CreateConversationCommand: Sendable, Equatable, StoredCommand, WireRecord {
    package var id: ConversationID
    package var type: ConversationType
    package var name: String?
    package var creator: UserID
    /// Without the creator; sorted, each once.
    package var members: [UserID]
    package init(id: ConversationID, type: ConversationType, name: String?, creator: UserID, members: [UserID]) {
        self.id = id
        self.type = type
        self.name = name
        self.creator = creator
        self.members = members
    }

    static var tag: CommandTag { .createConversation }
    static var needsIdentity: Bool { true }
    var home: HomePartition { .of(id) }
    var isLimited: Bool { true }
    package static var fields: some WireFields<Self> {
        FieldList({ ($0.id, $0.type, $0.name, $0.creator, $0.members) }, Self.init)
    }
}

package struct ChangeMembersCommand: Sendable, Equatable, RevisedCommand, WireRecord {
    package var conversation: ConversationID
    package var actor: UserID
    package var users: [UserID]
    package var action: MembershipAction
    /// Only admins inherit a channel, and the actor may be an operator.
    package var isRevised = true
    package init(conversation: ConversationID, actor: UserID, users: [UserID], action: MembershipAction) {
        self.conversation = conversation
        self.actor = actor
        self.users = users
        self.action = action
    }

    /// The actor of what an operator changes. No account has this id.
    package static var theOperator: UserID { UserID(.zero) }
    package var isByOperator: Bool { isRevised && actor == Self.theOperator }

    static var tag: CommandTag { .changeMembers }
    static var revisedTag: CommandTag { .changeMembers2 }
    static var needsIdentity: Bool { true }
    var home: HomePartition { .of(conversation) }
    var isLimited: Bool { true }
    package static var fields: some WireFields<Self> {
        FieldList({ ($0.conversation, $0.actor, $0.users, $0.action) }, Self.init)
    }
}

/// A nil field is kept. An inner nil removes the value.
package struct ChangeConversationCommand: Sendable, Equatable, StoredCommand, WireRecord {
    package var conversation: ConversationID
    package var actor: UserID
    package var name: String??
    package var avatar: String??
    /// The lifetime of new messages, in seconds. 0 keeps them.
    package var ttl: UInt32?
    package init(
        _ conversation: ConversationID, by actor: UserID, name: String?? = nil, avatar: String?? = nil,
        ttl: UInt32? = nil
    ) {
        self.conversation = conversation
        self.actor = actor
        self.name = name
        self.avatar = avatar
        self.ttl = ttl
    }

    static var tag: CommandTag { .changeConversation }
    static var needsIdentity: Bool { true }
    var home: HomePartition { .of(conversation) }
    package static var fields: some WireFields<Self> {
        FieldList({ ($0.conversation, $0.actor, $0.name, $0.avatar, $0.ttl) }) {
            Self($0, by: $1, name: $2, avatar: $3, ttl: $4)
        }
    }
}

/// What a member sets for themselves; what is nil stays.
package struct SetMemberSettingsCommand: Sendable, Equatable, RevisedCommand, WireRecord {
    package var conversation: ConversationID
    package var user: UserID
    package var mutedUntil: Int64?
    package var isArchived: Bool?
    package var isPinned: Bool?
    /// It only rises.
    package var clearedTo: UInt64?
    /// It cannot be undone.
    package var isGone: Bool
    /// Former members have settings too.
    package var isRevised = true
    package init(
        _ conversation: ConversationID, of user: UserID, mutedUntil: Int64? = nil, isArchived: Bool? = nil,
        isPinned: Bool? = nil, clearedTo: UInt64? = nil, isGone: Bool = false
    ) {
        self.conversation = conversation
        self.user = user
        self.mutedUntil = mutedUntil
        self.isArchived = isArchived
        self.isPinned = isPinned
        self.clearedTo = clearedTo
        self.isGone = isGone
    }

    static var tag: CommandTag { .setMemberSettings }
    static var revisedTag: CommandTag { .setMemberSettings2 }
    static var needsIdentity: Bool { true }
    var home: HomePartition { .of(conversation) }
    package static var fields: some WireFields<Self> {
        FieldList(
            { ($0.conversation, $0.user, $0.mutedUntil, $0.isArchived, $0.isPinned, $0.clearedTo, $0.isGone) },
            Self.init)
    }
}

/// Blocks or unblocks the other member of a direct conversation. Messages sent during a block are never shown.
package struct SetBlockedCommand: Sendable, Equatable, StoredCommand, WireRecord {
    package var user: UserID
    package var other: UserID
    package var isBlocked: Bool
    /// Creates the conversation if needed, so that the blocked user's first message is accepted but hidden.
    package var opens: Bool
    package init(_ other: UserID, by user: UserID, _ isBlocked: Bool, opens: Bool = false) {
        self.user = user
        self.other = other
        self.isBlocked = isBlocked
        self.opens = opens
    }
    package var conversation: ConversationID { ConversationID(direct: user, other) }

    static var tag: CommandTag { .setBlocked }
    static var needsIdentity: Bool { true }
    var home: HomePartition { .of(conversation) }
    var isLimited: Bool { opens }
    package static var fields: some WireFields<Self> {
        FieldList({ ($0.other, $0.user, $0.isBlocked, $0.opens) }) { Self($0, by: $1, $2, opens: $3) }
    }
}
