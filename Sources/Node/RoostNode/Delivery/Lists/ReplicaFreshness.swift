/// Proves how recent a replica's state is. The result of a read at the leader names a log index that includes
/// everything that was committed before the read began. So a replica that has applied that index is at least as recent
/// as the read.
///
/// Raft's heartbeats cannot prove this, because a node that was paused finds old heartbeats waiting.
struct ReplicaFreshness: Sendable {
    /// The oldest index from the leader that the replica has not applied yet, and when it was asked for. Newer indexes
    /// are ignored until then, because a busy follower would otherwise never reach any.
    private var awaited: (index: UInt64, askedAt: UInt64)?
    /// The replica has everything that was committed before this time, in nanoseconds on the node's clock.
    private var provenAt: UInt64?

    mutating func note(leaderIndex index: UInt64, askedAt: UInt64, applied: UInt64) {
        advance(to: applied)
        if index <= applied {
            provenAt = max(askedAt, provenAt ?? 0)
        } else if awaited == nil {
            awaited = (index, askedAt)
        }
    }

    /// Returns whether the replica is proven to have everything that was committed more than `age` nanoseconds ago.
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
