internal import RoostCore

/// The smallest cluster that carries a load at its peak with one node down.
struct Sizing {
    struct Load {
        var users = 0.0
        var messagesADay: Double
        /// A device connects, brings its list of conversations up to date and reads a page of history.
        var visitsADay = 0.0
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
    }

    enum Limit: String {
        case messages = "CPU for messages"
        case visits = "CPU for visits"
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
    /// The share of visits whose device has no list, or one that is too old. It is a guess.
    private static let wholeListShare: Double = 0.1

    let nodes: Int
    // Of one node:
    let sessions: Double
    let busyCores: Double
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
        let survivors = Double(nodes - 1)
        sessions = load.sessions / survivors
        let message = cost(.messageMicroseconds) + load.receivers * cost(.deliveryMicroseconds)
        let returning: Double = cost(.returningVisitMicroseconds)
        let visit: Double = returning + Self.wholeListShare * (cost(.wholeListVisitMicroseconds) - returning)
        let (messages, visits) = (load.messagesASecond * message, load.visitsASecond * visit)
        busyCores = ((messages + visits) / survivors + sessions * cost(.sessionMicroseconds)) / 1e6

        let held = Self.replicas / Double(nodes)
        // Text is in the log and in the search index.
        let stored = load.messagesADay * load.days * (2 * load.contentBytes + cost(.storedBytes))
        diskBytes = Self.headroom * held * (stored + load.users * 1e3 * cost(.accountKilobytes))

        let session = 1e3 * cost(load.hasTLS ? .tlsSessionKilobytes : .sessionKilobytes)
        let presence = load.sessions * cost(.presenceBytes)
        memoryBytes = Self.headroom * (1e6 * cost(.nodeMegabytes) + sessions * session + presence)

        // A node has one event loop, so more cores do not let it carry more.
        let cpu: (Limit, Double) = (visits > messages ? .visits : .messages, busyCores * Self.headroom)
        let others: [(Limit, Double)] = [
            (.sessions, sessions / Self.maxSessions), (.disk, diskBytes / Self.maxDiskBytes),
        ]
        (limit, share) = others.reduce(cpu) { $1.1 > $0.1 ? $1 : $0 }
    }

    /// Enough for every node to lead two after the cluster has grown fourfold.
    var partitions: Int { [32, 64, 128, 256, 512].first { $0 >= nodes * 8 } ?? 1_024 }
}
