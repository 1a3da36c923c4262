/// The results of a gossip scenario.
package struct GossipReport: Sendable {
    package struct Figure: Sendable {
        package var key: String
        package var text: String
        package var value: Double
        package var unit: String
    }

    package var scenario: String
    package var nodes: Int
    package var lossPerCent: Double
    package var seed: UInt64
    package var figures: [Figure] = []
    /// Rules of the machines that were broken.
    package var failures: [String] = []
    package var virtualSeconds: Double = 0

    init(_ scenario: GossipScenario, _ options: GossipOptions) {
        self.scenario = scenario.rawValue
        nodes = options.nodes
        lossPerCent = Double(options.lossPerMillion) / 10_000
        seed = options.seed
    }

    mutating func add(_ key: String, _ text: String, _ value: Double, _ unit: String) {
        figures.append(Figure(key: key, text: text, value: value, unit: unit))
    }

    /// p50, p99 and the highest of some times.
    mutating func add(_ key: String, _ text: String, times: [UInt64]) {
        let sorted = times.sorted()
        for (name, words, share) in [
            ("p50", "p50", 0.5), ("p99", "p99", 0.99), ("max", "highest of \(times.count)", 1),
        ] {
            // The lowest time that at least this share of all does not exceed; 0 if there are none.
            let time = sorted.prefix(Int((Double(times.count) * share).rounded(.up))).last ?? 0
            add("\(key)_\(name)", "\(text), \(words)", time.milliseconds, "ms")
        }
    }

    package func value(_ key: String) -> Double? { figures.first { $0.key == key }?.value }
}

/// What is asked of gossip.
package enum GossipScenario: String, Sendable, CaseIterable {
    /// Until everybody knows a change, and until a cut is healed.
    case convergence
    /// How fast deaths are detected, and how often live nodes are declared dead.
    case detection
    /// What it costs: idle, under many changes, when a node joins.
    case storm
    /// Random membership faults, checked against rules rather than measured.
    case gossip

    /// How much of it is run.
    package struct Effort: Sendable {
        /// Changes and deaths of each kind.
        package var samples = 100
        /// Cuts of each shape; nil: a tenth of that, one at least.
        package var cuts: Int?
        /// Without faults but loss, in search of false deaths; idle; under changes.
        package var quietSeconds: UInt64 = 300
        package init() {}
    }

    package func run(_ options: GossipOptions, _ effort: Effort = Effort()) -> GossipReport {
        if self == .gossip { return GossipTrial.report(options, rounds: effort.samples) }
        var cluster = GossipCluster(options)
        var report = GossipReport(self, options)
        let start = cluster.now
        report.add("start", "start of all at once until all agree", cluster.settle().milliseconds, "ms")
        switch self {
        case .convergence: cluster.converge(effort, into: &report)
        case .detection: cluster.detect(effort, into: &report)
        case .storm: cluster.storm(effort, into: &report)
        case .gossip: break
        }
        report.failures = cluster.checkInvariants()
        report.virtualSeconds = Double(cluster.now - start) / 1e9
        return report
    }
}

extension UInt64 {
    var milliseconds: Double { Double(self) / 1e6 }
}

extension GossipCluster {
    /// Runs until all nodes see each other as alive, plus a margin, for two minutes at most. Returns the time taken.
    @discardableResult
    mutating func settle() -> UInt64 {
        let start = now
        runUntilAgreed(for: 120_000_000_000)
        let taken = now - start
        run(for: 2_000_000_000)
        return taken
    }

    /// Whether all running nodes saw each other as alive in time.
    @discardableResult
    mutating func runUntilAgreed(for duration: UInt64) -> Bool {
        let end = now + duration
        while watch.disagreements > 0, now < end { run(for: 1_000_000) }
        return watch.disagreements == 0
    }

    mutating func pick() -> Int { Int(random(0...UInt64(options.nodes - 1))) }
}
