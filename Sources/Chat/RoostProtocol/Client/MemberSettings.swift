package import RoostModel

/// What a member has set for themselves in a conversation.
package struct MemberSettings: Sendable, Hashable {
    /// The time until which the conversation causes no notifications, in microseconds since 1970. It is 0 if the
    /// conversation is not muted.
    package var mutedUntil: Int64
    package var isArchived: Bool
    package var isPinned: Bool
    /// The member has cleared the messages up to this seq (position in the conversation) from their own view.
    package var clearedTo: UInt64
    /// The last seq that the member is shown, if they have blocked the other person of a direct conversation. It is nil
    /// if there is no block.
    package var hiddenAbove: UInt64?
    /// The seqs of the messages that the member has deleted for themselves, sorted.
    package var hidden: [UInt64]
    /// In a direct conversation, whether the member's account is deleted or was replaced by another account. Nobody can
    /// leave a direct conversation, so this flag closes it instead. In a group, the flag says that the group is
    /// deleted.
    package var isGone: Bool
    /// Which messages notify the member. If it is nil, the level of their account applies.
    package var notify: NotifyLevel?
    /// The seq from which the member has marked the conversation as unread, until they next read it.
    package var unreadFrom: UInt64?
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
        json.field("unread_from", ifPresent: unreadFrom)
    }
}
