internal import RoostModel

/// A root's `replies` as nodes spell them.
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
    /// Its sender, and those of its latest replies.
    var people: [UserID] { [sender] + (replies?.users ?? []) }

    /// Whether it heads its thread, if only as a placeholder. An expired root does, and one that the user has hidden
    /// does not.
    var isShownAsRoot: Bool { hidden != true }
}
