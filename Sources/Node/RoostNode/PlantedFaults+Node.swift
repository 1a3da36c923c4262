package import RoostCore

/// Deliberate bugs in the node, which only a simulation can enable. They prove that the simulator notices such bugs.
/// Each comment describes the wrong behaviour.
extension PlantedFaults {
    // MARK: The log

    /// A leader accepts a message as soon as it is appended to the log, before it is committed.
    package static let acceptBeforeCommit = Self(bit: 0)
    /// A node that believes it leads refuses commands on the basis of its applied state, without confirming its
    /// leadership.
    package static let refusesUnproven = Self(bit: 9)
    /// A leader confirms changes of members and accounts as soon as they are appended, before they are committed.
    package static let answersUncommitted = Self(bit: 32)
    /// A failed sync to disk is treated as a successful one.
    package static let ignoresFailedSync = Self(bit: 10)
    /// The index of the last applied entry is stored one too high.
    package static let appliedAhead = Self(bit: 11)
    /// Later entries are applied while an earlier one waits for its conversation to be loaded.
    package static let overtakesLoad = Self(bit: 80)

    // MARK: Compaction and snapshots

    /// The log is compacted up to the state in memory, which is ahead of the tables on disk.
    package static let compactsUnwritten = Self(bit: 65)
    /// When the transfer of a snapshot is resumed, one piece is skipped.
    package static let pieceSkipped = Self(bit: 66)
    /// After a restart, a partly installed snapshot counts as complete.
    package static let halfSnapshotServed = Self(bit: 67)

    // MARK: Changes of messages, and read marks

    /// Read marks are not written to disk, so a restart loses them.
    package static let marksNotStored = Self(bit: 35)
    /// A user's new reactions are added to their previous ones, instead of replacing them.
    package static let reactionsAdded = Self(bit: 36)

    // MARK: Deliveries

    /// A leader subscribes a session to deliveries only some time after it has replied to the session's `open`.
    package static let subscribesLate = Self(bit: 19)
    /// A node ignores the position that a leader reports for its stream of deliveries once a second.
    package static let statusIgnored = Self(bit: 22)

    // MARK: Nodes

    /// A node that has lost its disk keeps the id of its old database, and votes.
    package static let wipedVotes = Self(bit: 23)
    /// Replicas are placed by the `replication` with which the cluster was founded, whatever an operator has set since.
    package static let replicationAsFounded = Self(bit: 78)
    /// A node ignores the Raft configurations that other nodes have committed, which would reveal that it runs on an
    /// old copy of its data.
    package static let oldCopyTrusted = Self(bit: 69)
    /// A new member gets no link to a node whose member list still lacks it.
    package static let newMembersRefused = Self(bit: 70)
    /// A node that restarts leads at once, without first listening for peers that could reveal that its data is an old
    /// copy.
    package static let leadsAtOnce = Self(bit: 71)
    /// A node without data joins the first cluster that it meets.
    package static let joinsFirstCluster = Self(bit: 76)
    /// A node that restarts keeps its epoch, the number that should rise with each start.
    package static let epochIgnored = Self(bit: 24)
    /// A session that ended is not withdrawn from the presence table.
    package static let presenceNotWithdrawn = Self(bit: 27)
    /// A call to another node that gets no result is not sent again.
    package static let callsNeverRetried = Self(bit: 28)
}
