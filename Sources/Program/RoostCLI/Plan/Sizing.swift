internal import RoostCore
internal import RoostNode

/// The smallest cluster that carries a load at its peak with one node down.
struct Sizing {
    struct Load {
        var users = 0.0
        var messagesADay: Double
        /// A device connects, brings its list of conversations up to date and reads a page of history.
        var visitsADay = 0.0
        /// The devices that make the visits of one day.
        var devices = 0.0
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
        var visitsASecond: Double { visitsADay / 86_400 * peak }

        /// The share of visits that need the whole list. A device asks only for changes, but its list's state expires
        /// after a day. So each device needs the whole list once on each day of its use, whether it is new or not.
        var wholeListShare: Double { devices < visitsADay ? devices / visitsADay : 1 }
    }

    enum Limit: String {
        case messages = "CPU for messages"
        case visits = "CPU for visits"
        case idle = "CPU for idle traffic"
        case sessions
        case disk
    }

    static let maxNodes = Ring.maxMembers
    private static let replicas = 3.0
    /// Everything is planned to be half used.
    private static let headroom = 2.0
    /// Half the default of `limits.max_connections`.
    private static let maxSessions = 50_000.0
    /// A larger disk takes days to refill.
    private static let maxDiskBytes = 4e12
    private static let defaultCacheBytes: Int = ClusterConfig.Durability().cacheBytes

    let nodes: Int
    let partitions: Int
    // Of one node:
    let sessions: Double
    let busyCores: Double
    /// The part of `busyCores` that the node uses without any client.
    let idleCores: Double
    /// The setting `cache_bytes` with which the users of one day stay in memory.
    let cacheBytes: Int
    let memoryBytes: Double
    let diskBytes: Double
    /// What runs out first, and the share of it that is used. Above 1, the cluster is too small.
    let limit: Limit
    let share: Double

    /// Nil if one cluster is not enough.
    static func smallest(for load: Load, cost: (UnitCost) -> Double = { $0.value }) -> Sizing? {
        (Int(replicas)...maxNodes).map { Sizing(load, nodes: $0, cost: cost) }.first { $0.share <= 1 }
    }

    init(_ load: Load, nodes: Int, cost: (UnitCost) -> Double = { $0.value }) {
        self.nodes = nodes
        partitions = Self.partitions(for: nodes)
        let survivors = Double(nodes - 1)
        sessions = load.sessions / survivors
        let message = cost(.messageMicroseconds) + load.receivers * cost(.deliveryMicroseconds)
        let returning: Double = cost(.returningVisitMicroseconds)
        let visit: Double = returning + load.wholeListShare * (cost(.wholeListVisitMicroseconds) - returning)
        let (messages, visits) = (load.messagesASecond * message, load.visitsASecond * visit)
        let idle = Self.idleMicroseconds(nodes: nodes, partitions: partitions, cost: cost)
        idleCores = idle / 1e6
        busyCores = ((messages + visits) / survivors + sessions * cost(.sessionMicroseconds) + idle) / 1e6

        let held = Self.replicas / Double(nodes)
        // Text is in the log and in the search index.
        let stored = load.messagesADay * load.days * (2 * load.contentBytes + cost(.storedBytes))
        diskBytes = Self.headroom * held * (stored + load.users * 1e3 * cost(.accountKilobytes))

        let session = 1e3 * cost(load.hasTLS ? .tlsSessionKilobytes : .sessionKilobytes)
        let presence = load.sessions * cost(.presenceBytes)
        let cached: Double = min(load.users, load.devices) * 1e3 * cost(.cachedUserKilobytes) / survivors
        cacheBytes = max(Self.defaultCacheBytes, Int((cached / 1e6).rounded(.up)) * 1_000_000)
        // The memory of a busy node includes the default cache.
        let node: Double = 1e6 * cost(.nodeMegabytes) + Double(cacheBytes - Self.defaultCacheBytes)
        memoryBytes = Self.headroom * (node + sessions * session + presence)

        let largerWork: Limit = visits > messages ? .visits : .messages
        let isMostlyIdle: Bool = idle > max(visits, messages) / survivors
        // A node has one event loop, so more cores do not let it carry more.
        let cpu: (Limit, Double) = (isMostlyIdle ? .idle : largerWork, busyCores * Self.headroom)
        let others: [(Limit, Double)] = [
            (.sessions, sessions / Self.maxSessions), (.disk, diskBytes / Self.maxDiskBytes),
        ]
        (limit, share) = others.reduce(cpu) { $1.1 > $0.1 ? $1 : $0 }
    }

    /// Enough for every node to lead two after the cluster has grown fourfold.
    private static func partitions(for nodes: Int) -> Int {
        [32, 64, 128, 256, 512].first { $0 >= nodes * 8 } ?? 1_024
    }

    /// The CPU time that a node uses each second without any client. It checks its link to each node that leads one of
    /// its replicas, so the number of checked links stops growing when each of those replicas has another leader.
    private static func idleMicroseconds(nodes: Int, partitions: Int, cost: (UnitCost) -> Double) -> Double {
        let led = Double(partitions) / Double(nodes)
        let links: Double = min(Double(nodes - 1), led * (replicas - 1))
        return links * cost(.linkMicroseconds) + led * cost(.partitionMicroseconds)
    }
}
