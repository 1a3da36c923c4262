import RoostNode

/// The checker of one feature. `SimulatedFeatures` lists them.
protocol FeatureWatch: AnyObject {
    /// A run that breaks one of these has the feature, whatever its seed.
    static var rules: [PlantedRule] { get }
    /// Whether the run of this seed has the feature.
    static func isPart(of seed: UInt64) -> Bool
    /// The only scenario that has the feature, if there is one.
    static var scenario: Scenario? { get }
    static var patienceSeconds: Int { get }
    static func switchOn(in configuration: inout ClusterConfig)

    /// What it sees broken on the way it tells the workload's `history`.
    init(_ workload: Workload, seed: UInt64)
    /// The workload has made its users, devices and conversations, and the faults are about to begin.
    func begin()
    /// Called with each action of the workload.
    func act()
    /// The faults are over.
    func heal()
    /// What the feature still owes. It has `patienceSeconds` for that at the end of a run.
    func missing(of devices: [SimulationDevice]) -> [Breach]
    /// Called after all other checks, so it may do anything to the cluster.
    func aftermath() throws -> [Breach]
}

extension FeatureWatch {
    static var scenario: Scenario? { nil }
    static var patienceSeconds: Int { 60 }
    func begin() {}
    func act() {}
    func aftermath() throws -> [Breach] { [] }
}
