package import RoostModel
package import RoostNode

/// What goes wrong in a run: drawn from its seed, so that some runs are gentle and others brutal.
package struct FaultPlan: Sendable {
    package enum Kind: String, Sendable, CaseIterable {
        /// kill -9 of a node, which comes back after a while.
        case crash
        /// kill -9 of all nodes at once.
        case crashAll = "crash-all"
        /// SIGTERM: the node drains, ends and comes back.
        case drain
        /// A node is paused (SIGSTOP), then resumed.
        case pause
        /// A connection is lost and re-established.
        case lostConnection = "lost-connection"
        /// A link is cut, and both ends know.
        case cut
        /// A frame of deliveries is lost, and no link breaks: as a leader that skips one.
        case lostDelivery = "lost-delivery"
        /// Nothing arrives on a link, and nobody is told.
        case silence
        /// The same in one direction.
        case oneWay = "one-way"
        /// A node is cut off from all others.
        case isolation
        /// The cluster falls into two parts.
        case split
        case slowLink = "slow-link"
        case slowDisk = "slow-disk"
        /// A sync fails: the process ends, and comes back.
        case failedSync = "failed-sync"
        /// The wall clock jumps, up to an hour either way.
        case clockJump = "clock-jump"
        /// One wall clock is wrong by up to ten days for a while, and all others are right.
        case wrongClock = "wrong-clock"
        /// No space on the disk for a while.
        case fullDisk = "full-disk"
        /// A node's disk is replaced by a blank one.
        case wipe
        /// A replaced disk is put back for a while. This operator mistake must do no harm.
        case oldDisk = "old-disk"
        /// A bit is flipped in a log row, or a state row is damaged.
        case flippedBit = "flipped-bit"
        /// A new node joins, with a disk of its own.
        case join
        /// A node gives its replicas away, and goes.
        case leave
        /// A node is removed, either because it is gone with its disk, or by force.
        case remove
        /// An operator raises or lowers `replication`.
        case replication
        /// Syncs do not return, or take seconds.
        case hungDisk = "hung-disk"
        /// Reads of the disk do not return.
        case hungReads = "hung-reads"
        /// A node runs only for moments, as on a machine that swaps or is throttled.
        case slowNode = "slow-node"
        /// A link loses most of its packets.
        case lossyLink = "lossy-link"
        /// All links of a node do, as with a failing network card.
        case lossyNode = "lossy-node"

        /// Mistakes of operators: off until a run asks for them.
        package static let mistakes: [Kind] = [.oldDisk]
        /// The faults that change the ring. Only scenarios about membership draw them.
        package static let membership: [Kind] = [.join, .leave, .remove, .replication]
    }

    package struct Weighted: Sendable {
        package var kind: Kind
        package var weight: UInt64
    }

    package var kinds: [Weighted] = []
    /// Mean virtual milliseconds from one fault to the next.
    package var gap: UInt64 = 10_000
    /// How long a fault lasts, in milliseconds.
    package var lasts: ClosedRange<UInt64> = 500...10_000
    /// No more nodes are harmed at a time than leaves every partition a majority.
    package var sparesMajority = false
    /// Of all links, in nanoseconds.
    package var latency: ClosedRange<UInt64> = 50_000...1_000_000
    /// Of all disks, in nanoseconds.
    package var commit: ClosedRange<UInt64> = 100_000...1_500_000
    /// Per thousand.
    package var duplicates: UInt64 = 0
    /// Retention, compaction and scrub settings.
    package var durability = ClusterConfig.Durability()
    /// A device not seen for so long is given up, in seconds; nil: it never is within a run.
    package var deviceExpiry: Int?
    /// Largest drift of a monotonic clock, in parts per million.
    package var drift = 0

    package init() {}

    package static func draw(
        _ scenario: Scenario, allowed: Set<Kind>, using generator: inout SeededGenerator
    ) -> FaultPlan {
        var plan = FaultPlan()
        func random(_ range: ClosedRange<UInt64>) -> UInt64 { .random(in: range, using: &generator) }
        // Log-uniform from 1.5 s to 48 s, unless the scenario says otherwise.
        let doublings = scenario.doublings
        plan.gap = 1_500 << random(doublings)
        plan.gap += random(0...plan.gap)
        if scenario == .operators { plan.gap /= 3 }
        plan.sparesMajority = random(0...2) != 0 && scenario != .losses || scenario == .halfDead
        let longest: UInt64 = [3_000, 10_000, 30_000][Int(random(0...2))]
        // Where nothing else happens, long enough for everything to come to rest.
        plan.lasts = scenario == .idle ? 10_000...20_000 : scenario == .halfDead ? 3_000...12_000 : 100...longest
        plan.latency = [50_000...300_000, 50_000...2_000_000, 1_000_000...40_000_000][Int(random(0...2))]
        plan.commit = [50_000...300_000, 100_000...3_000_000, 500_000...30_000_000][Int(random(0...2))]
        plan.duplicates = random(0...1) == 0 ? 0 : random(1...1_000)
        plan.drift = [0, 200, 20_000][Int(random(0...2))]
        let membership = Set(scenario == .membership || scenario == .operators ? Kind.membership : [])
        for kind in Kind.allCases
        where scenario.kinds.contains(kind) && (allowed.contains(kind) || membership.contains(kind)) {
            // Each kind is in two runs of three, rarely or often.
            var weight = random(0...2) == 0 ? 0 : kind.weight * (1 << random(0...3))
            // A refill is when commands are most dangerous.
            if scenario == .operators, kind == .wipe { weight *= 12 }
            if weight > 0 { plan.kinds.append(Weighted(kind: kind, weight: weight)) }
        }
        // Clock jumps would mask what the wrong-clock fault tests.
        if scenario == .clocks, random(0...1) == 0 { plan.kinds.removeAll { $0.kind == .clockJump } }
        if plan.kinds.contains(where: { $0.kind == .clockJump }) { plan.kinds.removeAll { $0.kind == .wrongClock } }
        plan.drawRetention(using: &generator)
        return plan
    }

    var commands: [Kind] { kinds.map(\.kind).filter(Kind.membership.contains) }

    private mutating func drawRetention(using generator: inout SeededGenerator) {
        func has(_ kind: Kind) -> Bool { kinds.contains { $0.kind == kind } }
        func random(_ range: ClosedRange<Int>) -> Int { .random(in: range, using: &generator) }
        if has(.flippedBit) { durability.scrubMinRowsPerSecond = 500 << random(0...3) }
        guard random(0...1) == 0 else { return }
        durability.retentionSeconds = [2, 10, 40][random(0...2)]
        // With clock jumps any amount of time may seem to pass, so skip settings that depend on it.
        guard !has(.clockJump) else { return }
        // Longer than any send is under way, pauses and cuts included.
        if random(0...1) == 0 { durability.idRetentionSeconds = 240 }
        if random(0...3) == 0 { deviceExpiry = [15, 45][random(0...1)] }
    }

    /// Logs are compacted all the time and hardly wait for anybody, so that most faults end in a snapshot. A low rate
    /// makes that last long enough for the next fault to meet it.
    package mutating func compactOften(using generator: inout SeededGenerator) {
        func random(_ values: Int...) -> Int { values[Int.random(in: values.indices, using: &generator)] }
        durability.compactionMilliseconds = random(100, 300, 1_000)
        durability.logHoldSeconds = random(0, 1, 1, 4)
        durability.catchUpBytesPerSecond = random(65_536, 65_536, 1 << 24)
    }

    package var summary: String {
        let list = kinds.map { "\($0.kind.rawValue)×\($0.weight)" }.joined(separator: " ")
        let retention =
            durability.retentionSeconds == 0
            ? ""
            : "; messages stay \(durability.retentionSeconds) s, ids \(durability.idRetentionSeconds) s, "
                + "devices \(deviceExpiry.map { "\($0) s" } ?? "for good")"
        return "a fault in \(gap) ms, of up to \(lasts.upperBound) ms, "
            + "\(sparesMajority ? "sparing a majority" : "sparing nobody"): \(list)\(retention); "
            + "logs are compacted every \(durability.compactionMilliseconds) ms, and held \(durability.logHoldSeconds) s"
    }
}

extension FaultPlan.Kind {
    fileprivate var weight: UInt64 {
        switch self {
        case .crashAll, .split, .drain: 1
        case .oldDisk: 8
        case .fullDisk, .wipe, .flippedBit, .failedSync: 2
        case .crash, .pause, .lostConnection, .join, .leave, .remove, .replication: 4
        default: 3
        }
    }
}

/// Which kinds of trouble a run may have.
package enum Scenario: String, Sendable, CaseIterable {
    /// Everything, as the seed has it.
    case mixed
    /// No faults at all: only clients that come and go.
    case quiet
    /// Rare faults.
    case gentle
    /// Often and together.
    case brutal
    case crashes
    case partitions
    case pauses
    case clocks
    case disks
    /// Nothing but connections and deliveries that get lost.
    case connections
    /// Leaders that hand over, all the time.
    case handovers
    /// Disks that are lost, and processes that end at the same time.
    case losses
    /// Users who do next to nothing, so that groups fall asleep.
    case idle
    /// Accounts are disabled and enabled all the time, while answers get lost.
    case calls
    /// Nodes join, leave and are removed, `replication` changes, and nodes are killed in the middle of it.
    case membership
    /// Operators give their commands during faults of every kind. Then a backup is restored, or old data put back.
    case operators
    /// Users call each other, while nodes die and links fail.
    case voiceCalls = "voice-calls"
    /// Disks, links and processes fail without a sign, long enough to show, and always leave a majority.
    case halfDead = "half-dead"

    package var kinds: Set<FaultPlan.Kind> {
        switch self {
        case .mixed, .gentle, .brutal, .operators: Set(FaultPlan.Kind.allCases)
        case .quiet: []
        case .voiceCalls: [.crash, .crashAll, .drain, .pause, .lostConnection, .cut, .isolation, .slowLink]
        case .halfDead:
            [
                .hungDisk, .hungReads, .slowDisk, .slowNode, .pause, .silence, .oneWay, .lossyLink, .lossyNode,
                .isolation,
            ]
        case .calls: [.lostConnection, .oneWay, .silence]
        case .crashes: [.crash, .crashAll, .drain, .failedSync, .wipe, .oldDisk]
        case .partitions:
            [.lostConnection, .lostDelivery, .cut, .silence, .oneWay, .isolation, .split, .slowLink, .lossyLink]
        case .pauses: [.pause, .slowLink, .slowDisk, .slowNode]
        case .clocks: [.clockJump, .wrongClock, .crash, .pause]
        case .connections: [.lostConnection, .lostDelivery]
        case .handovers: [.drain, .lostConnection]
        case .losses: [.wipe, .oldDisk, .crash, .crashAll]
        case .idle: [.crash, .lostConnection, .pause, .hungDisk]
        case .disks: [.slowDisk, .failedSync, .fullDisk, .wipe, .flippedBit, .crash, .hungDisk, .hungReads]
        case .membership:
            Set(FaultPlan.Kind.membership + [.crash, .lostConnection, .cut, .isolation, .drain, .slowDisk])
        }
    }

    var nodes: ClosedRange<Int> { self == .operators ? 1...5 : 3...5 }

    /// Users change and read what can be changed, more than they write to each other.
    var prefersCalls: Bool { self == .calls }
    /// Membership changes more often, and a new member writes to the group at once, possibly through a node whose state
    /// is stale.
    var newcomersSpeak: Bool { self == .pauses || self == .partitions }

    /// The factor by which users wait longer between actions.
    var patience: Int { self == .idle ? 60 : self == .operators ? 3 : 1 }

    /// The mean gap between faults is 1.5 s doubled so often.
    var doublings: ClosedRange<UInt64> {
        switch self {
        case .gentle: 3...5
        case .brutal, .losses, .calls, .operators, .halfDead: 0...1
        case .pauses: 0...2
        case .idle: 2...3
        default: 0...4
        }
    }
}
