internal import RoostCore

/// The smallest cluster that carries a load at its peak with one node down.
struct Sizing {
    struct Load {
        var users = 0.0
        var messagesADay: Double
        /// At the peak.
        var sessions: Double
        /// Devices that get each message.
        var receivers = 3.0
        var contentBytes = 256.0
        var days = 365.0
        /// The peak as a multiple of the day's average.
        var peak = 5.0
        var hasTLS = true

        var messagesASecond: Double { messagesADay / 86_400 * peak }
    }

    static let maxNodes = Ring.maxMembers
    private static let replicas = 3.0
    /// Everything is planned to be half used.
    private static let headroom = 2.0
    /// Half the default of `limits.max_connections`.
    private static let maxSessions = 50_000.0
    /// A larger disk takes days to refill.
    private static let maxDiskBytes = 4e12

    let nodes: Int
    // Of one node:
    let sessions: Double
    let busyCores: Double
    let memoryBytes: Double
    let diskBytes: Double

    /// Nil if one cluster is not enough.
    static func smallest(for load: Load, cost: (UnitCost) -> Double = { $0.value }) -> Sizing? {
        (Int(replicas)...maxNodes).map { Sizing(load, nodes: $0, cost: cost) }.first(where: \.fits)
    }

    private init(_ load: Load, nodes: Int, cost: (UnitCost) -> Double) {
        self.nodes = nodes
        let survivors = Double(nodes - 1)
        sessions = load.sessions / survivors
        let message = cost(.messageMicroseconds) + load.receivers * cost(.deliveryMicroseconds)
        busyCores = (load.messagesASecond * message / survivors + sessions * cost(.sessionMicroseconds)) / 1e6

        let share = Self.replicas / Double(nodes)
        let stored = load.messagesADay * load.days * (load.contentBytes + cost(.storedBytes))
        diskBytes = Self.headroom * share * (stored + load.users * 1e3 * cost(.accountKilobytes))

        let session = 1e3 * (cost(.sessionKilobytes) + (load.hasTLS ? cost(.tlsKilobytes) : 0))
        memoryBytes = Self.headroom * (1e6 * cost(.nodeMegabytes) + sessions * session)
    }

    /// A node has one event loop, so more cores do not let it carry more.
    private var fits: Bool {
        busyCores * Self.headroom <= 1 && sessions <= Self.maxSessions && diskBytes <= Self.maxDiskBytes
    }

    /// Enough for every node to lead two after the cluster has grown fourfold.
    var partitions: Int { [32, 64, 128, 256, 512].first { $0 >= nodes * 8 } ?? 1_024 }
}
