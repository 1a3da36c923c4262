/// Timing and limits of a Raft group. All times are nanoseconds of the monotonic clock given as `now`.
package struct RaftOptions: Sendable {
    /// A follower that hears nothing from a leader for this long, or up to twice this (drawn again for each attempt),
    /// campaigns; one that has heard a leader within this time takes no part in elections; a leader that has not heard
    /// a quorum within it steps down. Default 600 ms: an outage of the leader that nobody reports ends within 2 s.
    package var electionTimeout: UInt64 = 600_000_000
    /// Default 150 ms: a quarter of the election timeout, so three heartbeats may be lost.
    package var heartbeatInterval: UInt64 = 150_000_000
    /// Without proposals for this long, and with nothing left to replicate, a group stops its timers.
    /// Default 3 s.
    package var hibernateAfter: UInt64 = 3_000_000_000
    /// If enough followers confirm entries in less than this, the others become spares: see `Action.sendSoon`.
    /// Default 0: there are no spares.
    package var quickCommit: UInt64 = 0
    /// A follower takes news of a commit from an append only once it is of this many entries, and otherwise from the next
    /// heartbeat. Entries cost less when they are applied together. Default 1.
    package var followerBatch: UInt64 = 1
    /// Payload bytes of one append; a larger single entry goes alone. Default 512 KiB.
    package var maxAppendBytes = 512 << 10
    /// Payload bytes read from disk at once, to apply here or to send to a lagging peer. Default 64 KiB, because
    /// processing a batch blocks other work.
    package var catchUpBytes = 64 << 10
    /// Appends read from disk on their way to one peer. Default 2: one is taken in while the next is under way.
    package var maxCatchUpAppends = 2
    /// Appends on their way to one peer; further entries wait, and go in larger batches. Default 64.
    package var maxInflightAppends = 64
    /// Payload bytes on their way to one peer. Default 8 MiB.
    package var maxInflightBytes = 8 << 20
    /// Memory of recent entries that are synced and committed; older ones are loaded. Default 4 MiB.
    package var cacheBytes = 4 << 20
    /// The same for entries that only a new leader might still have to send. Default 32 KiB.
    package var settledCacheBytes = 32 << 10
    /// Memory of what is proposed but not committed, at which a leader refuses more. Default 32 MiB.
    package var maxUncommittedBytes = 32 << 20
    /// Reads waiting for a round of heartbeats, at which more fail at once. Default 16,384.
    package var maxPendingReads = 16_384
    /// Voters that take longer than this to confirm a trial entry are tried out again. Default 8 s.
    package var trialTimeout: UInt64 = 8_000_000_000
    /// Tombstones of a configuration, at which no peer can be removed any more. Default 4,096.
    package var maxTombstones = 4_096
    /// Whether a candidate draws a term of its own (see `RaftTerm`), or adds one to the last. Default false.
    package var drawsTerms: Bool = false

    /// Rules broken on purpose, in simulations.
    package var planted: PlantedFaults = []

    package init() {}

    /// Heartbeats fall on multiples of the interval, so that those of all groups of a node share one frame.
    func nextHeartbeat(after now: UInt64) -> UInt64 { now - now % max(1, heartbeatInterval) + heartbeatInterval }

    /// How long an append may stay unanswered before the leader asks again: half an election timeout.
    var retryAfter: UInt64 { electionTimeout / 2 }
}
