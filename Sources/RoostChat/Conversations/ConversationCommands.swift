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

    package static let tag = CommandTag(5, "createConversation")
    package static var needsIdentity: Bool { true }
    package var home: HomePartition { .of(id) }
    package var isLimited: Bool { true }
    package var loads: (conversation: ConversationID, user: UserID)? { (id, creator) }
    package static var fields: some WireFields<Self> {
        FieldList({ ($0.id, $0.type, $0.name, $0.creator, $0.members) }, Self.init)
    }

    package func apply(to state: inout PartitionState, at stamp: Int64, into output: inout ApplyOutput) -> CommandResult
    {
        state.createConversation(self, stamp: stamp, into: &output)
    }

    package func earlyAnswer(in state: PartitionState, at now: Int64) -> CommandResult? {
        state.answer(toCreating: self)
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

    package static let tag = CommandTag(6, "changeMembers")
    static let revisedTag = CommandTag(58, "changeMembers2")
    package static var needsIdentity: Bool { true }
    package var home: HomePartition { .of(conversation) }
    package var isLimited: Bool { true }
    package var loads: (conversation: ConversationID, user: UserID)? { (conversation, actor) }
    package var extendedConversation: ConversationID? { conversation }
    var needsRevision: Bool { isByOperator }
    package static var fields: some WireFields<Self> {
        FieldList({ ($0.conversation, $0.actor, $0.users, $0.action) }, Self.init)
    }

    package func apply(to state: inout PartitionState, at stamp: Int64, into output: inout ApplyOutput) -> CommandResult
    {
        state.changeMembers(self, at: stamp, into: &output)
    }

    package func earlyAnswer(in state: PartitionState, at now: Int64) -> CommandResult? {
        state.answer(to: self)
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

    package static let tag = CommandTag(21, "changeConversation")
    package static var needsIdentity: Bool { true }
    package var home: HomePartition { .of(conversation) }
    package var loads: (conversation: ConversationID, user: UserID)? { (conversation, actor) }
    package var extendedConversation: ConversationID? { conversation }
    package static var fields: some WireFields<Self> {
        FieldList({ ($0.conversation, $0.actor, $0.name, $0.avatar, $0.ttl) }) {
            Self($0, by: $1, name: $2, avatar: $3, ttl: $4)
        }
    }

    package func apply(to state: inout PartitionState, at stamp: Int64, into output: inout ApplyOutput) -> CommandResult
    {
        state.changeConversation(self, at: stamp, into: &output)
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

    package static let tag = CommandTag(22, "setMemberSettings")
    static let revisedTag = CommandTag(59, "setMemberSettings2")
    package static var needsIdentity: Bool { true }
    package var home: HomePartition { .of(conversation) }
    package var loads: (conversation: ConversationID, user: UserID)? { (conversation, user) }
    package static var fields: some WireFields<Self> {
        FieldList(
            { ($0.conversation, $0.user, $0.mutedUntil, $0.isArchived, $0.isPinned, $0.clearedTo, $0.isGone) },
            Self.init)
    }

    package func apply(to state: inout PartitionState, at stamp: Int64, into output: inout ApplyOutput) -> CommandResult
    {
        state.setMemberSettings(self, into: &output)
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

    package static let tag = CommandTag(23, "setBlocked")
    package static var needsIdentity: Bool { true }
    package var home: HomePartition { .of(conversation) }
    package var isLimited: Bool { opens }
    package static var fields: some WireFields<Self> {
        FieldList({ ($0.other, $0.user, $0.isBlocked, $0.opens) }) { Self($0, by: $1, $2, opens: $3) }
    }

    package func apply(to state: inout PartitionState, at stamp: Int64, into output: inout ApplyOutput) -> CommandResult
    {
        state.setBlocked(self, at: stamp, into: &output)
    }
}
