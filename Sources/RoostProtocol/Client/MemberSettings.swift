package import RoostModel

/// What a member has set for themselves in a conversation.
package struct MemberSettings: Sendable, Hashable {
    /// It causes no notification until then, microseconds since 1970; 0: it is not muted.
    package var mutedUntil: Int64
    package var isArchived: Bool
    package var isPinned: Bool
    /// The member has cleared the messages up to this seq from their view.
    package var clearedTo: UInt64
    /// They have the other of a direct conversation blocked: messages above this seq are not shown to them.
    package var hiddenAbove: UInt64?
    /// Seqs of the messages that they have deleted for themselves; sorted.
    package var hidden: [UInt64]
    /// Their account is deleted. Nobody leaves a direct conversation, so this closes it instead. In a group, it says that the
    /// group is deleted.
    package var isGone: Bool
    /// Nil leaves it to their account.
    package var notify: NotifyLevel?
    package init(
        mutedUntil: Int64 = 0, isArchived: Bool = false, isPinned: Bool = false, clearedTo: UInt64 = 0,
        hiddenAbove: UInt64? = nil, hidden: [UInt64] = [], isGone: Bool = false, notify: NotifyLevel? = nil
    ) {
        self.mutedUntil = mutedUntil
        self.isArchived = isArchived
        self.isPinned = isPinned
        self.clearedTo = clearedTo
        self.hiddenAbove = hiddenAbove
        self.hidden = hidden
        self.isGone = isGone
        self.notify = notify
    }

}

extension MemberSettings {
    package func writeFields(to json: inout JSONText) {
        json.field("muted_until", microseconds: mutedUntil > 0 ? mutedUntil : nil)
        json.field("notify", notify?.name)
        json.field("archived", isArchived)
        json.field("pinned", isPinned)
        json.field("cleared_to", clearedTo)
    }
}
