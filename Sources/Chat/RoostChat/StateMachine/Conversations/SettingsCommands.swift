package import RoostCore
package import RoostModel
internal import RoostProtocol

/// Changes a member's own settings for a conversation. A setting whose field is nil stays as it is.
package struct SetMemberSettingsCommand: Sendable, Equatable, RevisedCommand, WireRecord {
    package var conversation: ConversationID
    package var user: UserID
    package var mutedUntil: Int64?
    package var isArchived: Bool?
    package var isPinned: Bool?
    /// The seq up to which the member clears the messages from their view. The stored value only rises.
    package var clearedTo: UInt64?
    /// Whether to mark the member as gone, which closes a direct conversation. This command cannot undo that.
    package var isGone: Bool
    /// The protocol version whose rules apply. From version 2 on, former members have settings too.
    package var revision: UInt16 = 2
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
    static let revisions: [(version: UInt16, tag: CommandTag)] = [(2, CommandTag(59, "setMemberSettings2"))]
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
            revision >= 2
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
        if settings.unreadFrom ?? .max <= settings.clearedTo { settings.unreadFrom = nil }
        state.set(settings, of: user, at: position, into: &output)
        return .done
    }
}

/// Blocks or unblocks the other member of a direct conversation. Messages sent during a block are never shown.
package struct SetBlockedCommand: Sendable, Equatable, StoredCommand, WireRecord {
    package var user: UserID
    package var other: UserID
    package var isBlocked: Bool
    /// Whether to create the conversation if it does not exist, so that the blocked user's first message is accepted
    /// but hidden.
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
            // Only the blocked user is told of the new conversation, as usual, because they must not notice the block.
            output.news.removeLast()
            output.news.append((conversation, [other]))
        }
        let head = state.conversations[position].lastSeq
        var settings = state.conversations[position].members.settings(of: user)
        let missed = state.conversations[position].missed(by: user)
        if isBlocked {
            settings.hiddenAbove = settings.hiddenAbove ?? head
        } else if let hidden = settings.hiddenAbove {
            state.conversations[position].members.skip(for: user, from: hidden, to: head)
            settings.hiddenAbove = nil
        }
        let wasBlocked = state.conversations[position].members.settings(of: user).hiddenAbove != nil
        state.set(settings, of: user, at: position, into: &output)
        if wasBlocked != isBlocked, head > 0 { output.outdated.append((conversation, user, .messages)) }
        if missed != state.conversations[position].missed(by: user) { state.journal.note(conversation) }
        return .done
    }

    package func remains(of entry: AppliedEntry, in tables: some RowLookup) throws -> Remains {
        try opening?.remains(of: entry, in: tables) ?? .nothing
    }
}
