/// Decides how soon one commit may follow another, so that the messages of a busy node share syncs
/// ([0059](../../docs/internals/decisions/0059-messages-share-their-work.md)). Times are monotonic, in nanoseconds.
///
/// A quiet node does not wait. Neither does one with a single sender, who would only be slowed down by it.
struct CommitPacer: Sendable {
    /// The time between the beginnings of two commits on a busy node.
    static let interval: UInt64 = 2_000_000
    /// A node is busy if its commits are closer than this on average.
    private static let busyGap: UInt64 = 4_000_000
    /// A longer gap counts as this one, so that the average soon forgets a quiet night.
    private static let maxGap: UInt64 = 40_000_000
    /// After this many commits in a row that shared nothing, pacing pauses.
    private static let maxUnshared: Int = 8
    private static let pause: UInt64 = 1_000_000_000

    private var lastAt: UInt64 = 0
    private var averageGap: UInt64 = maxGap
    private var unshared: Int = 0
    private var pausedUntil: UInt64 = 0

    /// The earliest time for the next commit, or nil if it need not wait.
    var nextAt: UInt64? { averageGap < Self.busyGap && lastAt >= pausedUntil ? lastAt + Self.interval : nil }

    /// Call it when a commit with urgent writes begins.
    /// - Parameter isShared: whether those writes belong to more than one partition.
    mutating func began(at now: UInt64, isShared: Bool) {
        unshared = isShared || nextAt == nil ? 0 : unshared + 1
        if isShared { pausedUntil = 0 }
        if unshared == Self.maxUnshared { pausedUntil = now + Self.pause }
        averageGap = (7 * averageGap + min(now - lastAt, Self.maxGap)) / 8
        lastAt = now
    }
}
