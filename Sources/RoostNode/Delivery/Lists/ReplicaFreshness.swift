/// Proves how recent a replica's state is. A leader's answer to a read names an index that includes everything that was
/// committed before the read began. So a replica that has applied that index is at least as recent as the read.
///
/// Heartbeats prove no such thing, because a node that stood still finds old ones waiting.
struct ReplicaFreshness: Sendable {
    /// The oldest answer that the replica has not reached. Newer ones wait, or a busy follower would never reach any.
    private var awaited: (index: UInt64, askedAt: UInt64)?
    /// The replica has all that was committed before this time, in nanoseconds of the node's clock.
    private var provenAt: UInt64?

    mutating func note(leaderIndex index: UInt64, askedAt: UInt64, applied: UInt64) {
        advance(to: applied)
        if index <= applied {
            provenAt = max(askedAt, provenAt ?? 0)
        } else if awaited == nil {
            awaited = (index, askedAt)
        }
    }

    /// Whether the replica has all that was committed more than `age` nanoseconds ago.
    mutating func isYounger(than age: UInt64, now: UInt64, applied: UInt64) -> Bool {
        advance(to: applied)
        return provenAt.map { now < $0 + age } ?? false
    }

    private mutating func advance(to applied: UInt64) {
        guard let reached = awaited, reached.index <= applied else { return }
        provenAt = max(reached.askedAt, provenAt ?? 0)
        awaited = nil
    }
}
