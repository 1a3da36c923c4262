import RoostChat
import RoostModel
import RoostProtocol

/// The parts of a node that a feature may call.
struct FeatureParts {
    let life: NodeLife
    let clock: ClusterClock
    let links: Links
    let streams: IncomingStreams
    let leaders: LeaderCalls
    let replicas: Replicas
    let users: Users
}

/// What a feature adds to a node. It implements only what it needs.
protocol NodeFeature: NodePart {
    /// Every 100 ms.
    func tick(_ tick: UInt64)
    /// Nothing is called back after it.
    func stop()
    var metrics: [MetricsView.Family] { get }
    var alerts: [NodeView.Alert] { get }
    /// For a partition that was just elected here.
    func duties(seeds: inout SeededGenerator) -> [any AnyAssignment]

    /// For reads that a node answers by itself, whoever leads. False if this is not one of the feature's.
    func answer(_ call: ReadCall, from origin: NodeID) -> Bool
    /// The device's session has just been welcomed here.
    func opened(_ device: Device)
    /// The user has written, typed or read on a device that is connected here.
    func noteActivity(of user: UserID, on device: DeviceID)
    /// The user has sent a read mark on such a device.
    /// - Parameter knowsThreads: whether the device shows replies apart from the other messages.
    func noteRead(_ mark: ClientRead, by user: UserID, knowsThreads: Bool)
    /// A replica here has applied these rows, and not all of them are routine.
    func applied(_ changes: [StateChange])
    /// Called once for each stage that a send goes through, if it `needsScreening`.
    func screen(_ send: SendCommand, at stage: Screening.Stage, _ done: @escaping Screening.Completion)

    /// Partitions that lack something here which the feature keeps beside their logs.
    var unfilledPartitions: Int { get }
    /// Whether the nodes that should have it, by this version of the ring, have all that the feature keeps here.
    func hasHandedOver(ring version: UInt64) -> Bool
}

extension NodeFeature {
    func tick(_ tick: UInt64) {}
    var alerts: [NodeView.Alert] { [] }
    func answer(_ call: ReadCall, from origin: NodeID) -> Bool { false }
    func opened(_ device: Device) {}
    func noteActivity(of user: UserID, on device: DeviceID) {}
    func noteRead(_ mark: ClientRead, by user: UserID, knowsThreads: Bool) {}
    func applied(_ changes: [StateChange]) {}
    func screen(_ send: SendCommand, at stage: Screening.Stage, _ done: @escaping Screening.Completion) {
        done(.accept(send))
    }
    var unfilledPartitions: Int { 0 }
    func hasHandedOver(ring version: UInt64) -> Bool { true }
}
