internal import RoostCore
internal import RoostModel

/// What lookups have found for single members of a conversation whose rows differ between members, as they do with
/// threads, mentions and reactions. It is part of the conversation's summary, and ends with the next event that is
/// no change of members.
struct MemberReadings: Sendable, Equatable {
    /// Beyond these limits nothing more is remembered, and the other members' rows are looked up each time.
    static let maxMembers = 1_024
    static let maxMessages = 32

    private struct Entry: Sendable, Equatable {
        let user: UserID
        let version: UInt64
        let unread: UInt64
        let mentions: UInt64
        let activeAt: Int64
        /// Nil if all counts are zero, as they are for most members.
        @OutOfLine var threads: ThreadCounts?
        /// The position of the member's last message in `messages`.
        let message: UInt8?
    }

    /// Sorted by user.
    private var entries: [Entry] = []
    /// The different copies of last messages. Most members are shown the same one.
    private var messages: [Message] = []

    var heapBytes: Int {
        messages.reduce(entries.capacity * MemoryLayout<Entry>.stride) {
            $0 + MemoryLayout<Message>.stride + ConversationSummary.heapBytes(of: $1)
        }
    }

    /// Returns `blank` with what was found for the user, if that has this version.
    /// - Parameter version: a hash of all that a member's row depends on, apart from the conversation's events.
    func completing(_ blank: ReadingState, for user: UserID, version: UInt64) -> ReadingState? {
        let position = entries.lowerBound { $0.user < user }
        guard position < entries.count, entries[position].user == user, entries[position].version == version else {
            return nil
        }
        let entry = entries[position]
        var reading = blank
        reading.unread = entry.unread
        reading.mentions = entry.mentions
        reading.lastMessage = entry.message.map { messages[Int($0)] }
        reading.details?.activeAt = entry.activeAt
        reading.details?.threads = entry.threads ?? ThreadCounts()
        return reading
    }

    mutating func remember(_ reading: ReadingState, for user: UserID, version: UInt64) {
        let position = entries.lowerBound { $0.user < user }
        let isKnown = position < entries.count && entries[position].user == user
        guard isKnown || entries.count < Self.maxMembers, let details = reading.details else { return }
        let message = reading.lastMessage.flatMap { keep($0) }
        guard message != nil || reading.lastMessage == nil else { return }
        var entry = Entry(
            user: user, version: version, unread: reading.unread, mentions: reading.mentions,
            activeAt: details.activeAt, message: message)
        if details.threads != ThreadCounts() { entry.threads = details.threads }
        if isKnown { entries[position] = entry } else { entries.insert(entry, at: position) }
    }

    /// Returns the message's position, or nil if there is no room for it.
    private mutating func keep(_ message: Message) -> UInt8? {
        if let position = messages.firstIndex(of: message) { return UInt8(position) }
        guard messages.count < Self.maxMessages, let copy = ConversationSummary.compact(message) else { return nil }
        messages.append(copy)
        return UInt8(messages.count - 1)
    }
}
