internal import RoostModel

/// The summary of a thread's replies, in the JSON form that nodes send as the `replies` of the thread's root message.
struct RepliesRecord: Codable, Equatable, Sendable {
    var count: UInt64
    var lastSeq: UInt64
    var lastAt: Double
    var users: [UserID]

    private enum CodingKeys: String, CodingKey {
        case count, lastSeq = "last_seq", lastAt = "last_at", users = "user_ids"
    }

    var summary: ThreadSummary {
        ThreadSummary(
            count: count, lastSeq: lastSeq, lastAt: Int64(exactly: (lastAt * 1e6).rounded()) ?? 0, users: users)
    }
}

extension MessageRecord {
    /// The sender of the message, and the senders of the latest replies in its thread.
    var people: [UserID] { [sender] + (replies?.users ?? []) }

    /// Whether the message is shown at the top of its thread, if only as a placeholder. An expired root is shown, but a
    /// root that the user has deleted for themselves is not.
    var isShownAsRoot: Bool { hidden != true }
}
