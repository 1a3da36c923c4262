internal import RoostChat
package import RoostCore
internal import RoostNode
internal import RoostStorage

/// A rule that can be broken on purpose, and the scenario that exposes it.
package struct PlantedRule: Sendable {
    /// As the command line names it.
    package var name: String
    /// What the rule says.
    package var rule: String
    package var fault: PlantedFaults
    package var scenario: Scenario
    package var nodes = "3"
    package var virtualSeconds: UInt64 = 60
    /// Faults that are off by default and without which it does not show.
    package var needs: Set<FaultPlan.Kind> = []

    package func plant(in options: inout SimulationRun.Options) {
        options.planted.insert(fault)
        options.allowed.formUnion(needs)
    }

    init(
        _ name: String, _ fault: PlantedFaults, _ scenario: Scenario, _ rule: String, nodes: String = "3",
        seconds: UInt64 = 60, needs: Set<FaultPlan.Kind> = []
    ) {
        self.name = name
        self.rule = rule
        self.fault = fault
        self.scenario = scenario
        self.nodes = nodes
        virtualSeconds = seconds
        self.needs = needs
    }

    package static let all = general + SimulatedFeatures.watches.flatMap { $0.rules }

    private static let general: [PlantedRule] = [
        PlantedRule("accept-before-commit", .acceptBeforeCommit, .mixed, "accepted means committed"),
        PlantedRule("majority-off-by-one", .majorityOffByOne, .mixed, "committed means synced on a majority"),
        PlantedRule("vote-not-synced", .voteNotSynced, .crashes, "a vote is synced before it is sent"),
        PlantedRule("confirm-not-synced", .confirmNotSynced, .mixed, "an entry is synced before it is confirmed"),
        PlantedRule(
            "leader-counts-unsynced", .leaderCountsUnsynced, .disks, "a leader counts itself only after it has synced"),
        PlantedRule("sweeps-messages", .sweepsMessages, .crashes, "compaction leaves every message"),
        PlantedRule("votes-twice", .votesTwice, .brutal, "one vote per term"),
        PlantedRule(
            "votes-for-stale-log", .votesForStaleLog, .partitions, "vote only for a log at least as new as one's own"),
        PlantedRule("commits-old-terms", .commitsOldTerms, .disks, "only entries of the leader's own term are counted"),
        PlantedRule("reads-unproven", .readsUnproven, .partitions, "a leader proves its leadership before it answers"),
        PlantedRule("refuses-unproven", .refusesUnproven, .partitions, "every refusal comes from a proven leader"),
        PlantedRule("ignores-failed-sync", .ignoresFailedSync, .disks, "a failed sync ends the process"),
        PlantedRule("applied-ahead", .appliedAhead, .crashes, "state tables are never ahead of the log"),
        PlantedRule("evicts-unwritten", .evictsUnwritten, .mixed, "only what is written may leave the cache"),
        PlantedRule("overtakes-load", .overtakesLoad, .mixed, "entries wait for one whose conversation is loading"),
        PlantedRule(
            "order-ignored", .orderIgnored, .handovers, "a leader appends a session's sends in their order",
            nodes: "5"),
        PlantedRule(
            "calls-apply-twice", .callsApplyTwice, .calls, "a call is applied once, however often it is sent"),
        PlantedRule("id-forgotten", .idForgotten, .mixed, "an id that is sent again is the same message"),
        PlantedRule("content-ignored", .contentIgnored, .mixed, "other content under the same id is refused"),
        PlantedRule("account-overwritten", .accountOverwritten, .mixed, "one account per name"),
        PlantedRule("ranges-ignored", .rangesIgnored, .mixed, "members read what was sent while they were members"),
        PlantedRule("changes-forgotten", .changesForgotten, .mixed, "a change takes the place of what was there"),
        PlantedRule("own-unread", .ownUnread, .mixed, "sending a message moves the sender's read mark"),
        PlantedRule("marks-not-stored", .marksNotStored, .crashes, "read marks outlive the process"),
        PlantedRule("reactions-added", .reactionsAdded, .mixed, "a set of reactions replaces the user's former one"),
        PlantedRule("cursor-before-ack", .cursorBeforeAck, .mixed, "a cursor moves when the device acknowledges"),
        PlantedRule("gap-ignored", .gapIgnored, .connections, "a stream proves that it is complete"),
        PlantedRule("subscribes-late", .subscribesLate, .mixed, "first subscribe, then prove leadership, then answer"),
        PlantedRule("window-ignored", .windowIgnored, .mixed, "the window limits unacknowledged messages"),
        PlantedRule("writes-twice", .writesTwice, .mixed, "only the next readable seq is written"),
        PlantedRule(
            "status-ignored", .statusIgnored, .connections, "a leader reports its streams, also for idle partitions"),
        PlantedRule(
            "wiped-votes", .wipedVotes, .losses, "a node without its disk is another peer", seconds: 120,
            needs: [.wipe]),
        PlantedRule(
            "replication-as-founded", .replicationAsFounded, .membership, "the ring says how many copies there are"),
        PlantedRule(
            "voters-untried", .votersUntried, .operators, "no command takes a partition's majority away", seconds: 20),
        PlantedRule("epoch-ignored", .epochIgnored, .crashes, "every start of a node has a higher epoch"),
        PlantedRule("sleeps-on", .sleepsOn, .idle, "a follower wakes when it loses its leader", seconds: 120),
        PlantedRule(
            "presence-not-withdrawn", .presenceNotWithdrawn, .mixed,
            "a user who leaves is taken out of the presence table"),
        PlantedRule(
            "calls-never-retried", .callsNeverRetried, .handovers, "an unanswered proposal goes to the next leader",
            nodes: "5"),
        PlantedRule(
            "answers-uncommitted", .answersUncommitted, .mixed, "nothing uncommitted is answered from memory"),
        PlantedRule(
            "floor-by-local-clock", .floorByLocalClock, .clocks, "no single node's clock decides what is removed"),
        PlantedRule(
            "tombstones-forgotten", .tombstonesForgotten, .losses, "a removed peer never comes back",
            needs: [.wipe, .oldDisk]),
        PlantedRule("compacts-unwritten", .compactsUnwritten, .mixed, "a log keeps what the tables on disk lack"),
        PlantedRule(
            "counts-without-state", .countsWithoutState, .losses, "a replica without state confirms no entry"),
        PlantedRule("piece-skipped", .pieceSkipped, .losses, "a snapshot is resumed where it stopped"),
        PlantedRule("half-snapshot-served", .halfSnapshotServed, .losses, "only a whole snapshot is served"),
    ]
}
