internal import Foundation
internal import RoostCLI
internal import RoostClient

/// Load, faults, and after each round the question whether every device has what was accepted. Every wait is bounded.
struct TortureRun {
    struct Options {
        var seed: UInt64
        var nodes: Int
        /// Messages a second, of all senders together.
        var rate: Double
        /// New rounds start for this long.
        var seconds: Double
        var faults: [TortureFault]
        /// Lengths of standstills, in milliseconds; none: drawn between 5 and 30 s.
        var stops: [UInt64] = []
        var directory: String
        var upgrade: UpgradePlan?
    }

    /// From the end of a round's faults until all nodes serve, and then until all is delivered.
    private static let recoverySeconds = 90.0
    /// These settings make most faults end in a snapshot.
    private static let compaction = #","durability":{"compaction_ms":200,"log_hold_seconds":1}"#
    private static let pairs = 4
    private static let groups = 3
    private static let groupSize = 5
    private static let devices = 2

    let options: Options
    let say: @Sendable (String) -> Void
    private let started = BenchLoop.now
    private var totals = Totals()
    private var backups: TortureBackups?

    private struct Totals {
        var rounds = 0
        var accepted: UInt64 = 0
        var delivered: UInt64 = 0
        var longestSettle = 0.0
    }

    init(options: Options, backups: TortureBackups? = nil, say: @escaping @Sendable (String) -> Void) {
        self.options = options
        self.backups = backups
        self.say = say
    }

    /// Returns true if no promise was broken. Otherwise the directory is kept.
    mutating func run() async throws -> Bool {
        let names = options.faults.isEmpty ? "none" : options.faults.map(\.rawValue).joined(separator: ", ")
        say("\(options.nodes) nodes, faults \(names), seed \(options.seed); files in \(options.directory)")
        let nodes = try await TortureNodes.start(
            directory: options.directory, nodes: options.nodes, faults: options.faults,
            settings: LocalCluster.cheapPasswords + Self.compaction,
            program: options.upgrade?.oldProgram ?? LabCommand.roost)
        do {
            let settings = try await Self.load(
                nodes.local, seed: options.seed, rate: options.rate, isLively: true)
            var audit = try TortureAudit(settings: settings)
            let load = BenchLoad(settings: settings)
            let shutDown = { [audit] in
                await load.shutDown()
                await audit.shutDown()
            }
            try await ensuring(shutDown) {
                try await rounds(nodes, load, &audit)
                let changed = try await audit.checkChanges(load)
                say("\(changed) messages that were edited, deleted or reacted to are as their users left them")
                try await fresh(load)
                try await backups?.check(originalSize: options.nodes, say: say)
            }
        } catch {
            nodes.end()
            guard let failure = error as? ClusterFailure else { throw error }
            say("FAILED in round \(totals.rounds): \(failure.message)")
            say("seed \(options.seed); data and logs are in \(options.directory)")
            return false
        }
        nodes.remove()
        say(
            "\(totals.rounds) rounds in \(minutes): accepted \(totals.accepted), delivered \(totals.delivered); "
                + "lost 0, twice 0, out of order 0; recovered within \(BenchReport.number(totals.longestSettle, 1)) s each time"
        )
        return true
    }

    private var minutes: String { BenchReport.number(Double(BenchLoop.now - started) / 60e9, 1) + " min" }

    /// Users who talk in pairs and groups, spread over all nodes.
    /// - Parameter rate: messages a second, of all senders together.
    static func load(
        _ local: LocalCluster, seed: UInt64, rate: Double, isLively: Bool = false
    ) async throws -> BenchSettings {
        let all = Array(local.nodes.indices)
        let plan = BenchPlan(
            pairs: pairs, groups: groups, groupSize: groupSize, devices: devices, idle: 0, senders: all,
            receivers: all, idleServers: all)
        let addresses = local.nodes.map { ServerAddress(host: "127.0.0.1", port: $0.clientPort) }
        var settings = try await BenchSettings.prepare(
            plan, on: addresses, run: UInt32(truncatingIfNeeded: seed) & 0x7fff_fffe | 1)
        settings.ratePerSender = rate / Double(plan.senderCount)
        if isLively { settings.habits = .lively }
        return settings
    }

    private mutating func rounds(
        _ nodes: TortureNodes, _ load: BenchLoad, _ audit: inout TortureAudit
    ) async throws {
        try await load.open(load.settings.plan.endpoints, within: 60)
        // A short torture has no time for long standstills.
        let longest = max(6_000, min(30_000, UInt64(options.seconds * 1_000 / 6)))
        var plan = TorturePlan(
            seed: options.seed, nodes: options.nodes, clients: load.settings.plan.endpoints.count,
            faults: options.faults,
            stopMilliseconds: 5_000...longest, stops: options.stops)
        var upgrade = options.upgrade
        while let round = nextRound(&plan, &upgrade) {
            totals.rounds += 1
            // A node that was cut off can be ready before it learns that it needs snapshots.
            try await nodes.local.waitUntilReady(within: Self.recoverySeconds)
            try await load.startSending(now: BenchLoop.now)
            do {
                if backups == nil {
                    try await nodes.perform(round, load)
                } else {
                    try await backups?.take(during: round, nodes, load)
                }
                try await settle(round, nodes, load)
                try await audit.checkReading(load, within: Self.recoverySeconds)
            } catch let failure as ClusterFailure {
                let steps = round.steps.map { "  at \($0.at) ms: \($0.act)" }.joined(separator: "\n")
                throw ClusterFailure(
                    "\(round.name)\n  \(failure.message)\n  the round, nodes numbered from 0:\n\(steps)")
            }
        }
    }

    /// During an upgrade, restarts and faults take turns, so that faults hit every mix of the two programs.
    private func nextRound(_ faults: inout TorturePlan, _ upgrade: inout UpgradePlan?) -> TortureRound? {
        let hasTime = totals.rounds == 0 || Double(BenchLoop.now - started) < options.seconds * 1e9
        guard upgrade != nil else { return hasTime ? faults.next() : nil }
        return options.faults.isEmpty || totals.rounds % 2 == 0 ? upgrade?.next(hasTime: hasTime) : faults.next()
    }

    /// The faults are over: everything must be well again, and complete.
    private mutating func settle(_ round: TortureRound, _ nodes: TortureNodes, _ load: BenchLoad) async throws {
        let over = BenchLoop.now
        try await nodes.local.waitUntilReady(within: Self.recoverySeconds)
        let serving = BenchLoop.seconds(since: over)
        try await load.stopSending()
        let answered = serving + (try await load.answered(within: Self.recoverySeconds))
        let drained = try await load.drain(within: Self.recoverySeconds)
        try nodes.local.checkAlive()
        let took = BenchLoop.seconds(since: over)
        let tally = try await load.outcome().tally(load.settings.plan)
        var faults = try await load.faults()
        if !drained, faults.isEmpty {
            faults.append("some messages were not delivered within \(Int(Self.recoverySeconds)) s")
        }
        guard faults.isEmpty else { throw ClusterFailure(faults.joined(separator: "\n  ")) }
        say(
            "round \(totals.rounds): \(round.name): accepted \(tally.accepted - totals.accepted), "
                + "delivered \(tally.delivered - totals.delivered); all serve after \(BenchReport.number(serving, 1)) s, "
                + "answered after \(BenchReport.number(answered, 1)) s, delivered after \(BenchReport.number(took, 1)) s"
        )
        totals.accepted = tally.accepted
        totals.delivered = tally.delivered
        totals.longestSettle = max(totals.longestSettle, took)
    }

    /// Checks at each node that a new device gets its user's whole history from the log.
    private mutating func fresh(_ load: BenchLoad) async throws {
        let plan = load.settings.plan
        let receivers = plan.endpoints.filter { $0.role == .receiver }.map(\.user)
        let servers = load.settings.servers.indices
        // Of the last users, who are members of all groups.
        let endpoints = zip(servers, receivers.reversed()).map { server, user in
            BenchPlan.Endpoint.receiver(user, device: "late-\(server)", at: server, of: servers)
        }
        let seconds = Self.recoverySeconds + Double(totals.accepted) / 200
        try await load.open(endpoints, within: seconds)
        // Caught up means that all is written, not that all is read.
        var faults: [String] = []
        for _ in 0..<1_200 {
            faults = try await load.outcome().faults(plan)
            if faults.isEmpty { break }
            try await Task.sleep(for: .milliseconds(50))
        }
        let progress = try await load.progress()
        faults += progress.faults
        guard faults.isEmpty else {
            throw ClusterFailure("devices that connect for the first time:\n  " + faults.joined(separator: "\n  "))
        }
        say("\(endpoints.count) devices that connected for the first time have everything, in order")
    }
}
