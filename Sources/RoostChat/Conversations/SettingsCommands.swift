package import RoostCore
package import RoostModel
internal import RoostProtocol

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
        (self.conversation, self.actor, self.name, self.avatar, self.ttl) = (conversation, actor, name, avatar, ttl)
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

    package func apply(to state: inout PartitionState, stamp: Int64, into output: inout ApplyOutput) -> CommandResult {
        guard let position = state.position(of: conversation) else { return .rejected(.noConversation(conversation)) }
        let former = state.conversations[position].row
        guard let role = state.conversations[position].members.role(of: actor) else { return .rejected(.notMember) }
        // A direct conversation has no name of its own, and either member may set its message lifetime.
        let isNamed = name != nil || avatar != nil
        guard state.conversations[position].isDirect ? !isNamed : role != .member else { return .rejected(.notAllowed) }
        if state.conversations[position].isDirect, state.conversations[position].members.isShown(0, toWhoBlocked: actor)
        {
            return .rejected(.notAllowed)
        }
        guard ttl.map({ $0 == 0 || MessageDetails.allowedTTL.contains($0) }) ?? true,
            (name.flatMap(\.self)?.utf8.count ?? 0) <= state.limits.nameBytes,
            (avatar.flatMap(\.self)?.utf8.count ?? 0) <= StateLimits.avatarBytes
        else { return .rejected(.invalid) }
        if let name { state.conversations[position].name = name }
        if let avatar { state.conversations[position].avatar = avatar }
        if let ttl { state.conversations[position].ttl = ttl }
        let row = state.conversations[position].row
        if row.name != former.name || row.avatar != former.avatar {
            state.announce(
                .conversation(name: row.name, avatar: row.avatar), by: actor, at: position, stamp: stamp, into: &output)
        }
        if state.conversations[position].row != former {
            output.changes.append(.conversation(state.conversations[position].row))
            let members = state.conversations[position].members
            output.news.append((conversation, members.isLarge ? [actor] : members.receivers))
        }
        return .done
    }

    /// The event is in the tables.
    package func remains(of entry: AppliedEntry, in tables: some RowLookup) -> Remains {
        entry.hasSeq ? .remnant(Command(Self(conversation, by: actor))) : .nothing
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

    package func apply(to state: inout PartitionState, stamp: Int64, into output: inout ApplyOutput) -> CommandResult {
        guard let position = state.position(of: conversation),
            isRevised
                ? state.conversations[position].members.isCurrentOrFormer(user)
                : state.conversations[position].members.isCurrent(user)
        else { return .rejected(.noConversation(conversation)) }
        let conversation = state.conversations[position]
        var settings = conversation.members.settings(of: user)
        settings.mutedUntil = mutedUntil ?? settings.mutedUntil
        settings.isArchived = isArchived ?? settings.isArchived
        settings.isPinned = isPinned ?? settings.isPinned
        settings.isGone = settings.isGone || isGone
        // A former member must not learn how far the conversation has come since.
        let last = conversation.members.ranges(of: user).last?.through ?? conversation.lastSeq
        settings.clearedTo = max(settings.clearedTo, min(clearedTo ?? 0, last))
        settings.hidden = settings.hidden.filter { $0 > settings.clearedTo }
        state.set(settings, of: user, at: position, into: &output)
        return .done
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
        (self.user, self.other, self.isBlocked, self.opens) = (user, other, isBlocked, opens)
    }
    package var conversation: ConversationID { ConversationID(direct: user, other) }

    package static let tag = CommandTag(23, "setBlocked")
    package static var needsIdentity: Bool { true }
    package var home: HomePartition { .of(conversation) }
    package var isLimited: Bool { opens }
    package var entrants: (conversation: ConversationID, users: [UserID])? {
        opens ? (conversation, [user, other]) : nil
    }
    package static var fields: some WireFields<Self> {
        FieldList({ ($0.other, $0.user, $0.isBlocked, $0.opens) }) { Self($0, by: $1, $2, opens: $3) }
    }

    package func apply(to state: inout PartitionState, stamp: Int64, into output: inout ApplyOutput) -> CommandResult {
        let position: Int
        if let found = state.position(of: conversation) {
            position = found
        } else {
            guard opens, user != other else { return .done }
            if state.isAtConversationLimit(other) { return .rejected(.limitExceeded) }
            position = state.openDirect(conversation, other, user, stamp: stamp, into: &output)
            // Notify only the blocked user, who must not notice the block.
            output.news.removeLast()
            output.news.append((conversation, [other]))
        }
        let head = state.conversations[position].lastSeq
        var settings = state.conversations[position].members.settings(of: user)
        if isBlocked {
            settings.hiddenAbove = settings.hiddenAbove ?? head
        } else if let hidden = settings.hiddenAbove {
            state.conversations[position].members.skip(for: user, from: hidden, to: head)
            settings.hiddenAbove = nil
        }
        state.set(settings, of: user, at: position, into: &output)
        return .done
    }

    package func remains(of entry: AppliedEntry, in tables: some RowLookup) throws -> Remains {
        try opening?.remains(of: entry, in: tables) ?? .nothing
    }
}
