internal import DequeModule

/// The current and recent digests of a node's subscribers to a partition. A leader's digest may lag while changes are
/// in flight, so only one that matches no recent value shows a real difference.
package struct DigestHistory: Sendable {
    /// Nanoseconds for which a former digest still counts.
    package static let memory: UInt64 = 3_000_000_000
    /// Former digests kept. Above it, which takes thousands of changes a second, the oldest go early: at worst streams
    /// are opened again for nothing.
    package static let limit = 16_384

    package private(set) var current: UInt64 = 0
    /// Each with the time until which it was current, oldest first.
    private var former: Deque<(digest: UInt64, until: UInt64)> = []

    package init() {}

    /// A session came or went.
    package mutating func toggle(_ digest: UInt64, now: UInt64) {
        if former.count >= Self.limit { former.removeFirst() }
        former.append((current, now))
        current ^= digest
    }

    /// Whether the digest is right, or was so lately.
    package mutating func matches(_ digest: UInt64, now: UInt64) -> Bool {
        while let first = former.first, first.until + Self.memory < now { former.removeFirst() }
        return digest == current || former.contains { $0.digest == digest }
    }
}
