internal import ArgumentParser
internal import RoostCLI
internal import RoostSimulation

/// Runs `roost simulate --planted`, which tests the simulator's checks. It plants one bug after another, each of which
/// breaks a rule of the implementation, and prints how many seeds it takes to notice each bug.
@MainActor struct PlantedRuns {
    /// The names of the rules to break, or nil for all rules.
    var names: [String]?
    var seeds: ClosedRange<UInt64>
    var jobs: Int

    /// Prints a table with a row for each rule. Returns whether every planted bug was caught.
    func run() async throws -> Bool {
        let all = PlantedRule.all.map(\.name) + GossipRule.all.map(\.name)
        if let unknown = names?.first(where: { !all.contains($0) }) {
            throw Failure("--rule: there is no \"\(unknown)\"", .usage)
        }
        var isMissed = false
        Console.out("| rule | broken by | scenario | caught as | seeds needed |")
        Console.out("| --- | --- | --- | --- | --- |")
        for rule in PlantedRule.all where names?.contains(rule.name) ?? true {
            let list = [
                "--nodes", rule.nodes, "--scenario", rule.scenario.rawValue, "--virtual-seconds",
                String(rule.virtualSeconds),
            ]
            let caught = try await firstCaught(by: Array(seeds), list, rule.name)
            let promises = Set(caught?.breaches.map(\.promise.rawValue) ?? []).sorted().joined(separator: ", ")
            let needed = caught.map { String($0.seed - seeds.lowerBound + 1) } ?? "not in \(seeds.count)"
            if caught == nil { isMissed = true }
            Console.out("| \(rule.rule) | \(rule.name) | \(rule.scenario.rawValue) | \(promises) | \(needed) |")
        }
        for rule in GossipRule.all where names?.contains(rule.name) ?? true {
            let caught = seeds.first { seed in
                let nodes = 3 + Int(seed % 8)
                return !GossipRule.run(rule, seed: seed, nodes: nodes, rounds: 12).isEmpty
                    && GossipRule.run(nil, seed: seed, nodes: nodes, rounds: 12).isEmpty
            }
            let needed = caught.map { String($0 - seeds.lowerBound + 1) } ?? "not in \(seeds.count)"
            if caught == nil { isMissed = true }
            Console.out("| \(rule.rule) | \(rule.name) | gossip | membership | \(needed) |")
        }
        return !isMissed
    }

    /// Returns the report of the lowest seed whose simulation fails with the rule broken, and passes with the rule
    /// intact.
    private func firstCaught(by seeds: [UInt64], _ arguments: [String], _ rule: String) async throws
        -> SimulationReport?
    {
        var seeds = seeds
        while !seeds.isEmpty {
            var caught: SimulationReport?
            try await SimulationPool(jobs: jobs, arguments: arguments + ["--rule", rule]).run(
                seeds, until: { caught?.seed }
            ) { outcome in
                if !outcome.breaches.isEmpty, outcome.seed < caught?.seed ?? .max { caught = outcome }
            }
            guard let caught else { return nil }
            var isClean = false
            try await SimulationPool(jobs: 1, arguments: arguments).run([caught.seed]) {
                isClean = $0.breaches.isEmpty
            }
            if isClean { return caught }
            seeds.removeAll { $0 <= caught.seed }
        }
        return nil
    }
}
