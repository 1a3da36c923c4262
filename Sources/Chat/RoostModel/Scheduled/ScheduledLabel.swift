/// Marks a message that was written earlier, and that the server has sent at the time its sender chose.
package struct ScheduledLabel: ExtensionValue {
    /// The time at which the scheduled message was last changed while it waited (its `changedAt`). It identifies the
    /// version that was sent, and is not shown to clients.
    package var version: Int64

    package init(version: Int64) { self.version = version }

    package static var tag: UInt8 { 29 }
    package var remnant: Self? { self }
    package var movesReadMark: Bool { false }
}

extension MessageDetails {
    /// Whether the server has sent the message at a time that its sender chose.
    public var isScheduled: Bool { extensions[ScheduledLabel.self] != nil }

    /// Returns whether the message is a reminder, which is a scheduled note to oneself. A reminder is the only kind of
    /// message that is unread for its own sender.
    package func isReminder(from sender: UserID, in conversation: ConversationID) -> Bool {
        isScheduled && thread == nil && conversation == ConversationID(direct: sender, sender)
    }
}
