import RoostSimulation
import RoostTesting
import Testing

/// Whole runs as `roost simulate` makes them: a cluster, users and faults by the seed, every promise held to.
@Suite(.simulated) struct SimulateTests {
    private static func run(
        _ seed: UInt64, _ options: SimulationRun.Options, trace: ((String) -> Void)? = nil
    ) throws -> SimulationReport {
        var run = try SimulationRun(seed: seed, options: options, trace: trace)
        return try run.run()
    }

    private static func short(_ scenario: Scenario, seconds: UInt64 = 8) -> SimulationRun.Options {
        var options = SimulationRun.Options()
        options.scenario = scenario
        options.virtualSeconds = seconds
        return options
    }

    @Test(arguments: UInt64(1)...amount(12, inLongRuns: 40))
    func everyPromiseHolds(seed: UInt64) throws {
        let report = try Self.run(seed, Self.short(.mixed))
        #expect(report.breaches.isEmpty, "roost simulate --seed \(seed) --virtual-seconds 8: \(report.breaches)")
        #expect(report.accepted > 0 && report.delivered > 0, "seed \(seed)")
    }

    @Test(arguments: Scenario.allCases, UInt64(101)...amount(101, inLongRuns: 103))
    func everyPromiseHoldsUnder(scenario: Scenario, seed: UInt64)
        throws
    {
        let report = try Self.run(seed, Self.short(scenario))
        #expect(
            report.breaches.isEmpty,
            "roost simulate --seed \(seed) --scenario \(scenario.rawValue) --virtual-seconds 8: \(report.breaches)")
    }

    /// Even seeds end with a restore, and odd ones with old copies.
    @Test(arguments: UInt64(1)...amount(4, inLongRuns: 40)) func noCommandMakesABadDayWorse(seed: UInt64) throws {
        let report = try Self.run(seed, Self.short(.operators))
        #expect(
            report.breaches.isEmpty,
            "roost simulate --seed \(seed) --scenario operators --virtual-seconds 8: \(report.breaches)")
    }

    /// A paused node proposes a join only after the newcomer has joined through another node, and left.
    @Test func aLateJoinBringsNoNodeBack() throws {
        var options = Self.short(.operators, seconds: 20)
        options.nodes = 3...7
        #expect(try Self.run(269_463_508, options).breaches.isEmpty)
    }

    /// One link of a node begins to lose packets while TCP still holds back the frames of its other link.
    @Test func aLinkIsBadUntilItsLostPacketsHaveArrived() throws {
        var options = Self.short(.halfDead, seconds: 20)
        options.nodes = 3...7
        #expect(try Self.run(908_804_047, options).breaches.isEmpty)
    }

    /// A founder confirms an entry, loses its disk and is back, all before the leader has synced its own copy.
    @Test func aFoundersLostDiskCountsWithWhatItConfirmed() throws {
        var options = Self.short(.mixed, seconds: 5)
        options.nodes = 3...7
        #expect(try Self.run(3_008_913, options).breaches.isEmpty)
    }

    /// A leader commits an entry, is deposed before it has told anybody, and is elected again.
    @Test func aLeaderMayBringACommitFromItsEarlierTerm() throws {
        var options = Self.short(.mixed, seconds: 5)
        options.nodes = 3...7
        #expect(try Self.run(4_020_375, options).breaches.isEmpty)
    }

    /// A leader that answers what it does not know yet: it was asked again in the same instant, and time stood still.
    @Test func whoIsBehindIsNotAskedWithoutAPause() throws {
        let rule = try #require(PlantedRule.all.first { $0.name == "reads-unproven" })
        var options = Self.short(.partitions, seconds: 5)
        options.nodes = 3...3
        rule.plant(in: &options)
        #expect(try Self.run(34, options).delivered > 0)
    }

    @Test func theSameSeedIsTheSameRun() throws {
        final class Lines { var list: [String] = [] }
        let (first, second) = (Lines(), Lines())
        let one = try Self.run(5, Self.short(.brutal, seconds: 5)) { first.list.append($0) }
        let two = try Self.run(5, Self.short(.brutal, seconds: 5)) { second.list.append($0) }
        #expect(first.list.count > 1_000)
        let parting = zip(first.list, second.list).first { $0 != $1 }
        #expect(parting == nil)
        #expect(first.list.count == second.list.count && one.digest == two.digest)
        // Watched or not, it is the same run; another seed is another.
        #expect(try Self.run(5, Self.short(.brutal, seconds: 5)).digest == one.digest)
        #expect(try Self.run(6, Self.short(.brutal, seconds: 5)).digest != one.digest)
    }

    /// That the checkers bite: some of the rules of `roost simulate --planted`, each within a few seeds.
    @Test(arguments: [
        "accept-before-commit", "majority-off-by-one", "confirm-not-synced", "id-forgotten", "applied-ahead",
        "account-overwritten", "window-ignored", "gap-ignored", "feed-cursor-ahead", "evicts-unwritten",
        "overtakes-load", "compacts-unwritten", "counts-without-state", "refuses-unproven",
    ])
    func aBrokenRuleIsNoticed(name: String) throws {
        let rule = try #require(PlantedRule.all.first { $0.name == name })
        var options = Self.short(rule.scenario, seconds: 20)
        options.nodes = 3...3
        rule.plant(in: &options)
        let caught = try (UInt64(1)...8).first { try !Self.run($0, options).breaches.isEmpty }
        #expect(caught != nil, "not in 8 seeds")
    }

    @Test func rulesHaveNamesAndFaultsOfTheirOwn() {
        #expect(Set(PlantedRule.all.map(\.name)).count == PlantedRule.all.count)
        #expect(Set(PlantedRule.all.map(\.fault)).count == PlantedRule.all.count)
    }
}
