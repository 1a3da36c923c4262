internal import ArgumentParser
internal import Foundation
internal import RoostCLI
internal import RoostCore
internal import RoostSimulation

struct SimulateCommand: AsyncParsableCommand {
    static let configuration = LabCommand.simulate.configuration(
        discussion: """
            A seed decides everything about a run: nodes, users, faults and their order. It gives the same run on \
            every machine. Each run that breaks a promise prints a line with its seed, and the exit code is then 1. \
            Seeds run in child processes, because a run has one thread.

            The scenarios convergence, detection and storm are different. They run only membership and presence, with \
            up to \(Ring.maxMembers) nodes, and print figures (docs/internals/membership.md).
            """)

    @Option(help: "Seeds, such as 7 or 1-100.")
    var seeds = "1-20"
    @Option(help: "Run one seed in this process.")
    var seed: UInt64?
    @Flag(help: "With --seed: print what happens.")
    var trace = false
    @Option(
        help:
            "Nodes per cluster, such as 3, or 3-7 to let the seed choose. For gossip measurements a list, such as 3,10,50."
    )
    var nodes: String?
    @Option(
        help: """
            One of \(Scenario.allCases.map(\.rawValue).joined(separator: ", ")); for figures one of \
            \(GossipScenario.allCases.map(\.rawValue).joined(separator: ", ")), memory.
            """)
    var scenario = Scenario.mixed.rawValue
    @Option(help: "Virtual seconds with faults. For gossip measurements: quiet virtual seconds.")
    var virtualSeconds: UInt64 = 300
    @Option(help: "For gossip measurements: a list of message losses in per cent, such as 0,1,10.")
    var loss = "0"
    @Option(help: "For gossip measurements: number of changes and deaths to measure.")
    var samples = 100
    @Option(help: "For gossip measurements: number of cuts of each shape to measure (default: a tenth of the samples).")
    var cuts: Int?
    @Option(help: "For the scenario memory: devices in the presence table.")
    var devices = 1_000_000
    @Option(help: "Number of child processes (default: one per processor).")
    var jobs: Int?
    @Flag(help: "Print JSON.")
    var json = false
    @Flag(help: "Break one rule after the other on purpose, and see how soon it is noticed.")
    var planted = false
    @Option(help: "Only the rules with these names, separated by commas.")
    var rule: String?
    @Option(help: .hidden)
    var worker: String?

    func run() async throws {
        if scenario == "memory" {
            try require("--devices", devices, in: 1_000...50_000_000)
            return PresenceMemory.run(devices: devices)
        }
        if let figures = GossipScenario(rawValue: scenario) {
            if try !gossip(figures).run() { throw ExitCode.failure }
            return
        }
        let options = try self.options()
        if let worker {
            try SimulationWorker.run(seeds: try Self.list(worker), options: options)
        } else if let seed {
            try runOne(seed, options)
        } else if planted {
            let names = rule?.split(separator: ",").map(String.init)
            let runs = PlantedRuns(names: names, seeds: try Self.range(seeds, "--seeds"), jobs: jobCount)
            if try await !runs.run() { throw ExitCode.failure }
        } else {
            try await runMany()
        }
    }

    private func options() throws -> SimulationRun.Options {
        var options = SimulationRun.Options()
        if let range = try nodes.map({ try Self.range($0, "--nodes") }) {
            guard range.lowerBound >= 1, range.upperBound <= 9 else { throw Failure("--nodes must be 1 to 9", .usage) }
            options.nodes = Int(range.lowerBound)...Int(range.upperBound)
        }
        guard let scenario = Scenario(rawValue: scenario) else {
            throw Failure("--scenario: there is no \"\(scenario)\"", .usage)
        }
        options.scenario = scenario
        try require("--virtual-seconds", virtualSeconds, in: 1...86_400)
        options.virtualSeconds = virtualSeconds
        if let rule, !planted {
            for name in rule.split(separator: ",") {
                guard let found = PlantedRule.all.first(where: { $0.name == name }) else {
                    throw Failure("--rule: there is no \"\(name)\"", .usage)
                }
                found.plant(in: &options)
            }
        }
        return options
    }

    private func gossip(_ scenario: GossipScenario) throws -> GossipRuns {
        let counts = (nodes ?? "3,10,50").split(separator: ",").map { Int($0) ?? 0 }
        guard !counts.isEmpty, counts.allSatisfy({ (1...Ring.maxMembers).contains($0) }) else {
            throw Failure("--nodes must be a list of numbers from 1 to \(Ring.maxMembers)", .usage)
        }
        let losses = loss.split(separator: ",").map { Double($0) ?? -1 }
        guard !losses.isEmpty, losses.allSatisfy({ (0...50).contains($0) }) else {
            throw Failure("--loss must be a list of percentages from 0 to 50", .usage)
        }
        try require("--samples", samples, in: 1...100_000)
        try require("--cuts", cuts ?? 0, in: 0...100_000)
        try require("--virtual-seconds", virtualSeconds, in: 1...6_048_000)
        var effort = GossipScenario.Effort()
        effort.samples = samples
        effort.cuts = cuts
        effort.quietSeconds = virtualSeconds
        return GossipRuns(
            scenario: scenario, nodes: counts, losses: losses, seed: seed ?? 1, effort: effort, json: json)
    }

    static func range(_ text: String, _ option: String) throws -> ClosedRange<UInt64> {
        let parts = text.split(separator: "-", omittingEmptySubsequences: false).map { UInt64($0) }
        guard let first = parts.first ?? nil, let last = parts.last ?? nil, parts.count <= 2, first <= last else {
            throw Failure("\(option): \"\(text)\" is neither a number nor a range such as 1-100", .usage)
        }
        return first...last
    }

    private static func list(_ text: String) throws -> [UInt64] {
        try text.split(separator: ",").map {
            guard let seed = UInt64($0) else { throw Failure("--worker: \"\($0)\" is no seed", .usage) }
            return seed
        }
    }

    // MARK: One

    private func runOne(_ seed: UInt64, _ options: SimulationRun.Options) throws {
        let print: ((String) -> Void)? = trace ? { Console.out($0) } : nil
        let outcome = try SimulationReport(running: seed, options, trace: print)
        if json {
            Console.out(outcome.line)
        } else {
            for breach in outcome.breaches { Console.out(outcome.text(of: breach)) }
            // Keep the elapsed time out of the output that is identical for every run.
            Console.out(outcome.summary)
        }
        if !outcome.breaches.isEmpty { throw ExitCode.failure }
    }

    // MARK: Many

    private var arguments: [String] {
        var list = ["--scenario", scenario, "--virtual-seconds", String(virtualSeconds)]
        if let nodes { list += ["--nodes", nodes] }
        if let rule, !planted { list += ["--rule", rule] }
        return list
    }

    private var jobCount: Int { max(1, jobs ?? ProcessInfo.processInfo.activeProcessorCount) }

    @MainActor private func runMany() async throws {
        if trace { throw Failure("--trace needs --seed", .usage) }
        if let jobs, jobs < 1 { throw Failure("--jobs must be at least 1", .usage) }
        let range = try Self.range(seeds, "--seeds")
        guard range.count <= 10_000_000 else { throw Failure("--seeds: at most ten million", .usage) }
        let pool = SimulationPool(jobs: jobCount, arguments: arguments)
        let start = BenchLoop.now
        var total = SimulationTotal()
        try await pool.run(Array(range)) { outcome in
            total.add(outcome)
            if json { return }
            Console.progress("")
            for breach in outcome.breaches { Console.out(outcome.text(of: breach)) }
            Console.progress("\(total.runs) of \(range.count) seeds")
        }
        Console.progress("")
        let seconds = BenchLoop.seconds(since: start)
        if json { Console.out(total.json(seconds: seconds)) } else { Console.out(total.summary(seconds: seconds)) }
        if !total.failed.isEmpty { throw ExitCode.failure }
    }
}
