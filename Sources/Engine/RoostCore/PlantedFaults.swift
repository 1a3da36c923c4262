/// Deliberate bugs, which prove that the simulator notices them. Only a simulation can enable them, never a
/// configuration file or a peer. Other modules and features add theirs in extensions, each with a bit of its own.
@usableFromInline package struct PlantedFaults: OptionSet, Sendable, Hashable {
    @usableFromInline package let rawValue: UInt128
    @inlinable package init(rawValue: UInt128) { self.rawValue = rawValue }
    @inlinable package init(bit: UInt64) { self.init(rawValue: 1 << bit) }

    /// Whether a fault is enabled, which it never is outside development builds. This is inlinable so that the compiler
    /// removes the faulty code from every module of a packaged `roost`.
    @inlinable package func contains(_ fault: Self) -> Bool {
        #if Development
        rawValue & fault.rawValue == fault.rawValue
        #else
        false
        #endif
    }

    // The following faults are in Raft.

    /// A majority is counted with one voter too few.
    package static let majorityOffByOne = Self(bit: 1)
    /// A vote is sent before it is synced to disk.
    package static let voteNotSynced = Self(bit: 2)
    /// A follower confirms entries before it has synced them.
    package static let confirmNotSynced = Self(bit: 3)
    /// A leader counts itself towards a commit before it has synced the entry.
    package static let leaderCountsUnsynced = Self(bit: 4)
    /// A vote is given twice in a term. Terms also lose their random part, so that two candidates meet in the same
    /// term.
    package static let votesTwice = Self(bit: 5)
    /// A vote is given to a candidate whose log is behind.
    package static let votesForStaleLog = Self(bit: 6)
    /// Entries of former terms are committed by counting their replicas, which Raft forbids.
    package static let commitsOldTerms = Self(bit: 7)
    /// Reads return results without a proof of leadership.
    package static let readsUnproven = Self(bit: 8)
    /// A witness, which is a voter that vouches for the leader during a read, does so whatever term it is in.
    package static let witnessTermIgnored = Self(bit: 118)
    /// A peer that was removed may come back.
    package static let tombstonesForgotten = Self(bit: 30)
    /// A follower of an idle, hibernating group does not wake up when its link to the leader breaks.
    package static let sleepsOn = Self(bit: 26)
    /// A follower that waits for a snapshot counts towards a commit.
    package static let countsWithoutState = Self(bit: 64)
    /// Logs are compacted past a replica that is catching up.
    package static let baseNotKept = Self(bit: 68)
    /// A voter is assumed to be able to commit merely because its node can be reached.
    package static let votersUntried = Self(bit: 77)
    /// Terms have no random part, and a peer whose committed entries contradict this replica's goes unnoticed.
    package static let historiesNotCompared = Self(bit: 98)
    /// A follower takes the commit index of a heartbeat even if that is lower than its own.
    package static let commitGoesBack = Self(bit: 99)
    /// When a follower gets the first entry of a term, it removes the committed entry before that one from its disk.
    package static let overwritesCommitted = Self(bit: 102)

    // The following faults are in the gossip protocol (SWIM) that tells which nodes are alive.

    /// A node refutes a rumour of its death without raising its incarnation number.
    package static let denialNotRaised = Self(bit: 40)
    /// A rumour with an older incarnation number overrides what is known of a newer one.
    package static let incarnationIgnored = Self(bit: 41)
    /// No node is told which nodes are suspect or dead.
    package static let deathsNotSpread = Self(bit: 42)
    /// A node's announcement that it is leaving is ignored.
    package static let leftForgotten = Self(bit: 43)
    /// A rumour of a death is believed at once.
    package static let deathOnTrust = Self(bit: 44)
    /// A node that is cut off from the others still declares them dead.
    package static let deafJudges = Self(bit: 45)
    /// A restarted node's new epoch, which identifies its run, is mistaken for the old one.
    package static let lifeIgnored = Self(bit: 46)

    // The following faults are in the presence table, which tells which devices are online.

    /// A batch of changes is applied even if earlier changes are missing.
    package static let presenceGapIgnored = Self(bit: 48)
    /// A snapshot counts as complete after its first chunk.
    package static let snapshotTorn = Self(bit: 49)
    /// Nodes do not compare the digests that would reveal differences between their tables.
    package static let digestsIgnored = Self(bit: 50)
    /// Devices at a dead node are shown as online.
    package static let deadShown = Self(bit: 51)
    /// A node's presence entries survive its restart.
    package static let partOutlivesLife = Self(bit: 52)
}
