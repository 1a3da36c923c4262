import RoostNode

/// Exercises one feature during a simulated run, and checks that the feature keeps its promises. `SimulatedFeatures`
/// lists all such checkers.
protocol FeatureWatch: AnyObject {
    /// The feature's rules that the simulator can break on purpose, to prove that the checker notices. A run that
    /// breaks such a rule always includes this checker, whatever its seed.
    static var rules: [PlantedRule] { get }
    /// Returns whether the run with this seed includes the checker.
    static func isPart(of seed: UInt64) -> Bool
    /// The only scenario that includes the checker, or nil if every scenario may include it.
    static var scenario: Scenario? { get }
    /// How long the end of a run waits for `missing(of:)` to return nothing.
    static var patienceSeconds: Int { get }
    /// Changes the cluster's configuration as the feature needs it.
    static func switchOn(in configuration: inout ClusterConfig)

    /// Creates the checker for a workload, which is a run's simulated users and their devices. The checker reports
    /// violations that it sees during the run to the workload's `history`.
    init(_ workload: Workload, seed: UInt64)
    /// Called when the workload has made its users, devices and conversations, and the faults are about to begin.
    func begin()
    /// Called with each action of the workload.
    func act()
    /// Called when the faults are over.
    func heal()
    /// Returns the promises that the feature has not fulfilled yet. The end of a run calls this method every second
    /// until the result is empty, for at most `patienceSeconds`.
    func missing(of devices: [SimulationDevice]) -> [Breach]
    /// Runs a final test. It is called after all other checks, so it may do anything to the cluster.
    func aftermath() throws -> [Breach]
}

extension FeatureWatch {
    static var scenario: Scenario? { nil }
    static var patienceSeconds: Int { 60 }
    func begin() {}
    func act() {}
    func aftermath() throws -> [Breach] { [] }
}
