/// Decides how soon one commit may follow another, so that the messages of a busy node share disk syncs
/// (docs/internals/decisions/0049-the-cost-of-a-message.md). Times are monotonic, in nanoseconds.
///
/// A quiet node does not wait between commits. Neither does a node with a single sender, whom waiting would only slow
/// down.
struct CommitPacer: Sendable {
    /// The time between the beginnings of two commits on a busy node.
    static let interval: UInt64 = 2_000_000
    /// A node counts as busy if the average time between its commits is shorter than this gap.
    private static let busyGap: UInt64 = 4_000_000
    /// The longest gap between commits that enters the average. Longer gaps are clamped, so that the average recovers
    /// quickly after a quiet night.
    private static let maxGap: UInt64 = 40_000_000
    /// After this many paced commits in a row that each served only one partition, pacing stops for the time `pause`.
    private static let maxUnshared: Int = 8
    private static let pause: UInt64 = 1_000_000_000

    private var lastAt: UInt64 = 0
    private var averageGap: UInt64 = maxGap
    private var unshared: Int = 0
    private var pausedUntil: UInt64 = 0

    /// The earliest time for the next commit, or nil if it need not wait.
    var nextAt: UInt64? { averageGap < Self.busyGap && lastAt >= pausedUntil ? lastAt + Self.interval : nil }

    /// Records that a commit with urgent writes begins.
    /// - Parameter isShared: whether those writes belong to more than one partition.
    mutating func began(at now: UInt64, isShared: Bool) {
        unshared = isShared || nextAt == nil ? 0 : unshared + 1
        if isShared { pausedUntil = 0 }
        if unshared == Self.maxUnshared { pausedUntil = now + Self.pause }
        averageGap = (7 * averageGap + min(now - lastAt, Self.maxGap)) / 8
        lastAt = now
    }
}
