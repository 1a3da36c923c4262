internal import RoostCore
internal import RoostNode

/// The smallest cluster that carries a load at its peak with one node down, or a single machine for a small team.
struct Sizing {
    struct Load {
        /// The people who come on a usual day.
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
    /// Up to so many daily users, the plan suggests one machine. A small team rarely wants to run three.
    static let smallTeam = 500.0
    private static let replicas = 3.0
    /// A visit reads about so many conversations and accounts, each at the leader of its partition.
    private static let subjectsOfAVisit = 50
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
    /// The cores that all its threads keep busy.
    let busyCores: Double
    /// The part of `busyCores` that its event loop takes, which cannot use more than one core.
    let loopCores: Double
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
        let sizes: [Int] = (load.users <= smallTeam ? [1] : []) + (Int(replicas)...maxNodes)
        return sizes.map { Sizing(load, nodes: $0, cost: cost) }.first { $0.share <= 1 }
    }

    init(_ load: Load, nodes: Int, cost: (UnitCost) -> Double = { $0.value }) {
        self.nodes = nodes
        partitions = Self.partitions(for: nodes)
        let survivors = Double(max(1, nodes - 1))
        sessions = load.sessions / survivors
        let message = cost(.messageMicroseconds) + load.receivers * cost(.deliveryMicroseconds)
        let messages = load.messagesASecond * message
        let visits = load.visitsASecond * Self.visitMicroseconds(load, nodes: nodes, cost: cost)
        let led = Double(partitions) / Double(nodes)
        // A node checks its link to each node that leads one of its replicas, so the number of links stops growing when
        // each of those replicas has another leader.
        let links: Double = min(survivors, led * (Self.replicas - 1))
        let idle = links * cost(.linkMicroseconds) + led * cost(.partitionMicroseconds)
        idleCores = idle / 1e6
        // The costs of messages and visits include the heartbeats among three nodes.
        let heartbeats = max(0, links - (Self.replicas - 1)) * cost(.busyLinkMicroseconds)
        let steady = sessions * cost(.sessionMicroseconds) + idle + heartbeats
        busyCores = ((messages + visits) / survivors + steady) / 1e6
        let onLoops = (messages * cost(.messageLoopPercent) + visits * cost(.visitLoopPercent)) / 100
        loopCores = (onLoops / survivors + steady) / 1e6

        let held = min(1, Self.replicas / Double(nodes))
        // Text is in the log and in the search index.
        let stored = load.messagesADay * load.days * (2 * load.contentBytes + cost(.storedBytes))
        diskBytes = Self.headroom * held * (stored + load.users * 1e3 * cost(.accountKilobytes))

        let session = 1e3 * cost(load.hasTLS ? .tlsSessionKilobytes : .sessionKilobytes)
        let presence = load.sessions * cost(.presenceBytes)
        let cached: Double = load.users * 1e3 * cost(.cachedUserKilobytes) / survivors
        cacheBytes = max(Self.defaultCacheBytes, Int((cached / 1e6).rounded(.up)) * 1_000_000)
        // The memory of a busy node includes the default cache.
        let node: Double = 1e6 * cost(.nodeMegabytes) + Double(cacheBytes - Self.defaultCacheBytes)
        memoryBytes = Self.headroom * (node + sessions * session + presence)

        let largerWork: Limit = visits > messages ? .visits : .messages
        let isMostlyIdle: Bool = idle > max(visits, messages) / survivors
        let fullestCore = max(loopCores, busyCores / Double(Self.cores(nodes: nodes)))
        let cpu: (Limit, Double) = (isMostlyIdle ? .idle : largerWork, fullestCore * Self.headroom)
        let others: [(Limit, Double)] = [
            (.sessions, sessions / Self.maxSessions), (.disk, diskBytes / Self.maxDiskBytes),
        ]
        (limit, share) = others.reduce(cpu) { $1.1 > $0.1 ? $1 : $0 }
    }

    /// The cores of each machine. A node has one event loop, so more than two would not let it carry more.
    static func cores(nodes: Int) -> Int { nodes == 1 ? 1 : 2 }

    /// The CPU time of an average visit, at all nodes together.
    private static func visitMicroseconds(_ load: Load, nodes: Int, cost: (UnitCost) -> Double) -> Double {
        let returning: Double = cost(.returningVisitMicroseconds)
        let measured: Double = returning + load.wholeListShare * (cost(.wholeListVisitMicroseconds) - returning)
        let missesANode: Double = (0..<subjectsOfAVisit).reduce(1) { chance, _ in chance * (1 - 1 / Double(nodes)) }
        let askedNodes: Double = Double(nodes) * (1 - missesANode)
        return measured - (load.hasTLS ? 0 : cost(.handshakeMicroseconds))
            + max(0, askedNodes - replicas) * cost(.furtherNodeMicroseconds)
    }

    /// Enough for every node to lead two after the cluster has grown fourfold.
    private static func partitions(for nodes: Int) -> Int {
        [32, 64, 128, 256, 512].first { $0 >= nodes * 8 } ?? 1_024
    }
}
