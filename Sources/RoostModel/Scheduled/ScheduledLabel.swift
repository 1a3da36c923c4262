/// Marks a message that was written earlier, and that the server has sent at the time its sender chose.
package struct ScheduledLabel: ExtensionValue {
    /// The `changedAt` of the waiting message from which it was made. Clients are not shown it.
    package var version: Int64

    package init(version: Int64) { self.version = version }

    package static var tag: UInt8 { 29 }
    package var remnant: Self? { self }
    package var movesReadMark: Bool { false }
}

extension MessageDetails {
    /// Whether the server has sent the message at a time that its sender chose.
    public var isScheduled: Bool { extensions[ScheduledLabel.self] != nil }

    /// A reminder is a scheduled note to oneself. It is the only message that is unread for its sender.
    package func isReminder(from sender: UserID, in conversation: ConversationID) -> Bool {
        isScheduled && thread == nil && conversation == ConversationID(direct: sender, sender)
    }
}
