import RoostSimulation
import RoostTesting
import Testing

/// The checkers of threads, polls and calls notice their planted faults. `SimulateTests` runs them without any, in seeds 9
/// and 10 and in the scenario `voice-calls`.
@Suite(.simulated) struct WorkloadWatchTests {
    @Test(arguments: [
        ("reply-marks-main-line", "threads"), ("deleted-reply-counts", "threads"), ("unfollow-forgotten", "threads"),
        ("votes-after-closing", "polls"), ("last-answer-wins", "voice-calls"),
    ])
    func aBrokenRuleIsNoticed(name: String, promise: String) throws {
        let rule: PlantedRule = try #require(PlantedRule.all.first { $0.name == name })
        var options: SimulationRun.Options = SimulationRun.Options()
        (options.scenario, options.nodes, options.virtualSeconds) = (rule.scenario, 3...3, rule.virtualSeconds)
        rule.plant(in: &options)
        let isCaught: Bool = try (UInt64(1)...8).contains { seed in
            var run: SimulationRun = try SimulationRun(seed: seed, options: options)
            return try run.run().breaches.contains { $0.promise.rawValue == promise }
        }
        #expect(isCaught, "not in 8 seeds")
    }
}
