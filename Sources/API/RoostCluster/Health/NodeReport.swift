internal import RoostCore

/// The parts of a node's status report (`NodeStatusRead`) that the health check needs. Some fields are optional,
/// because a node omits what does not apply to it, and the largest parts of a report that is too long.
struct NodeReport: Decodable {
    struct Cluster: Decodable {
        var cluster: String
        var version: String
        var peerVersion: Int
        var status: String
        var waitingFor: String?
        var problems: [String]
        var unfilledReplicas: Int
        var unfilledReplicasEverywhere: Int
        var leaderlessPartitions: [Int]
        var unsettledPartitions: Int
        var awaitedNodes: [String]
        var certificates: [Certificate]
        var storage: Storage
        var members: [Member]
        var ring: Ring
        var file: File?
        var recent: Recent?
        var refused: [Refused]?
        var alerts: [Alert]?
        var exposure: Exposure?
        var rehearsal: Bool?
    }
    struct Alert: Decodable, Equatable {
        var what: String
        var means: String
        var first: String
        var certain: Bool
    }
    struct Certificate: Decodable {
        var kind: String
        var validFrom: Double
        var expiresAt: Double
    }
    struct Storage: Decodable {
        var full: Bool
        var stalled: Bool?
        var damagedRows: Int
        var waitingRows: Int
        var losses: [String]?
    }
    struct Member: Decodable {
        var id: String
        var status: String
        var host: String
    }
    struct Ring: Decodable {
        var replication: Int
        var partitions: Int
        var members: [RingMember]
    }
    struct RingMember: Decodable {
        var id: String
        var state: String
        var host: String
        var peerPort: Int
    }
    /// The `cluster.json` that the node was started with.
    struct File: Decodable {
        var replication: Int
        var nodes: [String]
    }
    struct Recent: Decodable {
        var unavailableSends: Int
        var overloaded: Bool
        var slowDisk: Bool
    }
    struct Refused: Decodable {
        var nodeId: String
        var reason: String
    }
    struct Link: Decodable {
        var nodeId: String
        var connected: Bool
        var relayed: Bool?
        var lastError: String?
    }
    struct Partition: Decodable {
        var id: Int
        var leader: String?
        var term: UInt64
        var replicas: [Replica]
    }
    struct Replica: Decodable {
        var nodeId: String
        var role: String
    }
    struct Metrics: Decodable {
        var roostClockSkewSeconds: Double?
        var roostLastBackupTimestampSeconds: Double?
    }

    var nodeId: String
    var answered: Bool
    var cluster: Cluster?
    var links: [Link]?
    var partitions: [Partition]?
    var metrics: Metrics?
}
