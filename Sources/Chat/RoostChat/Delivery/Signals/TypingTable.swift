package import RoostModel

/// Who is typing in which conversation, as their leader knows it. Nothing of it is stored, and all of it may be lost.
package struct TypingTable: Sendable {
    /// How long a signal is valid, in nanoseconds. A client that keeps typing repeats it after half this time.
    package static let lifetime: UInt64 = 8_000_000_000
    /// Conversations at once, and users in one of them; beyond either a signal is dropped.
    private static let maxConversations = 10_000
    private static let maxUsers = 100

    private var until: [ConversationID: [UserID: UInt64]] = [:]

    package init() {}

    /// - Returns: everybody who is typing there now, sorted; nil if the signal was dropped.
    package mutating func note(
        _ user: UserID, isTyping: Bool, in conversation: ConversationID, now: UInt64
    ) -> [UserID]? {
        if until.count >= Self.maxConversations, until[conversation] == nil { removeOver(now) }
        guard until.count < Self.maxConversations || until[conversation] != nil else { return nil }
        var users = (until[conversation] ?? [:]).filter { $0.value > now }
        guard users.count < Self.maxUsers || users[user] != nil || !isTyping else { return nil }
        users[user] = isTyping ? now + Self.lifetime : nil
        until[conversation] = users.isEmpty ? nil : users
        return users.keys.sorted()
    }

    /// Sorted.
    package func users(in conversation: ConversationID, now: UInt64) -> [UserID] {
        until[conversation]?.filter { $0.value > now }.keys.sorted() ?? []
    }

    /// A message ends its sender's typing. Clients infer that, but the next list must not name the sender again.
    package mutating func remove(_ user: UserID, in conversation: ConversationID) {
        guard !until.isEmpty, until[conversation]?.removeValue(forKey: user) != nil else { return }
        if until[conversation]?.isEmpty == true { until[conversation] = nil }
    }

    private mutating func removeOver(_ now: UInt64) {
        until = until.filter { $0.value.contains { $0.value > now } }
    }
}
