internal import RoostCore

/// Lists the commands, reads and rows with which the cluster manages and inspects its own nodes.
enum ClusterFeature: Feature {
    static let commands: [any StoredCommand.Type] = [
        RingChange.self, Ring.self, LaterCommand.self, ReplicationChange.self, TakeOverCommand.self,
    ]
    static let reads: [any DeclaredRead.Type] = [
        NodeStatusRead.self, RingRead.self, VotersRead.self, ReplicaRead.self, NodeHistoryRead.self,
        ReplicaReportsRead.self, TestimoniesRead.self,
    ]
    static let rows: [any TableRow.Type] = [Ring.self, CallRow.self]
}
