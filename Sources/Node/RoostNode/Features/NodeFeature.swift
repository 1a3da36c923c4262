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

/// The hooks through which a node calls one of its features. Most have a default, so a feature implements only what it
/// needs.
protocol NodeFeature: NodePart {
    /// Called every 100 ms, with the number of the tick.
    func tick(_ tick: UInt64)
    /// Stops the feature. None of its callbacks runs afterwards.
    func stop()
    var metrics: [MetricsView.Family] { get }
    var alerts: [NodeView.Alert] { get }
    /// Returns the feature's background jobs for a partition whose leader this node has just become.
    func duties(seeds: inout SeededGenerator) -> [any AnyAssignment]

    /// Handles a read that is addressed to this node itself, and not to a partition's leader. Returns false if the read
    /// does not belong to this feature.
    func answer(_ call: ReadCall, from origin: NodeID) -> Bool
    /// Called when a device's session has just been opened on this node.
    func opened(_ device: Device)
    /// Called when a user has written, typed or read on a device that is connected to this node.
    func noteActivity(of user: UserID, on device: DeviceID)
    /// Called when a user has sent a read mark from a device that is connected to this node.
    /// - Parameter knowsThreads: whether the device shows replies apart from the other messages.
    func noteRead(_ mark: ClientRead, by user: UserID, knowsThreads: Bool)
    /// Called when a local replica has applied these changes. It is not called if all of them are routine, that is,
    /// rows that every plain message, acknowledgement or push makes.
    func applied(_ changes: [StateChange])
    /// Lets the feature complete, change or refuse a message before it is proposed. It is called once for each stage of
    /// the screening, and only for messages that need screening (`needsScreening`).
    func screen(_ send: SendCommand, at stage: Screening.Stage, _ done: @escaping Screening.Completion)

    /// The number of partitions for which this node lacks data that the feature keeps outside the log, such as files.
    var unfilledPartitions: Int { get }
    /// Returns whether all data that the feature keeps on this node has reached the nodes that should hold it,
    /// according to this version of the ring (the cluster's member list).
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
