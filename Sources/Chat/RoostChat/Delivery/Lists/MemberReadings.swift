internal import RoostCore
internal import RoostModel

/// Caches the unread counts and the last message that were looked up for single members of a conversation. They differ
/// between members if the conversation has threads, mentions or reactions.
///
/// The cache is part of the leader's `ConversationSummary`. Any event other than a change of members discards it.
struct MemberReadings: Sendable, Equatable {
    /// The most members and distinct messages that are cached. Beyond these limits, the values of further members are
    /// looked up each time.
    static let maxMembers = 1_024
    static let maxMessages = 32

    private struct Entry: Sendable, Equatable {
        let user: UserID
        let version: UInt64
        let unread: UInt64
        let mentions: UInt64
        let activeAt: Int64
        /// The unread counts in threads. It is nil if they are all zero, as they are for most members.
        @OutOfLine var threads: ThreadCounts?
        /// The position of the member's last message in `messages`.
        let message: UInt8?
    }

    /// The members' cached values, sorted by user.
    private var entries: [Entry] = []
    /// The distinct versions of the last message that members are shown. Most members share the same version.
    private var messages: [Message] = []

    var heapBytes: Int {
        messages.reduce(entries.capacity * MemoryLayout<Entry>.stride) {
            $0 + MemoryLayout<Message>.stride + ConversationSummary.heapBytes(of: $1)
        }
    }

    /// Returns `blank` filled in with the user's cached values, or nil if none were cached under `version`.
    /// - Parameter version: a hash of everything that the values depend on, apart from the conversation's events.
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

    /// Adds the message to `messages` unless it is there already. Returns its position, or nil if there is no room for
    /// it.
    private mutating func keep(_ message: Message) -> UInt8? {
        if let position = messages.firstIndex(of: message) { return UInt8(position) }
        guard messages.count < Self.maxMessages, let copy = ConversationSummary.compact(message) else { return nil }
        messages.append(copy)
        return UInt8(messages.count - 1)
    }
}
