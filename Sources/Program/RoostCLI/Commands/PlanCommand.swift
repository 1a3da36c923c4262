internal import ArgumentParser
internal import RoostCluster

struct PlanCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "plan",
        abstract: "Estimate how many machines a load needs, and how large.",
        discussion: "docs/operating/sizing.md explains the estimate, and says what it leaves out.")

    private static let usual = Sizing.Load(messagesADay: 0, sessions: 0)
    private static let visitsADayOfAUser: Double = 20
    private static let messagesADayOfAUser: Double = 20

    @Option(help: "Daily users: the people who open the app on a usual day. Other accounts cost almost nothing.")
    var users: Int

    @Option(
        name: .customLong("messages-a-day"),
        help: "Messages, edits and reactions of all users together (default: 20 × users).")
    var messagesADay: Int?

    @Option(
        name: .customLong("visits-a-day"),
        help: "How often all users together open the app and read a chat (default: 20 × users).")
    var visitsADay: Int?

    @Option(help: "All devices that make those visits in a day. Each loads its whole list once (default: users).")
    var devices: Int?

    @Option(help: "Devices that are connected at the peak (default: a fifth of the users).")
    var sessions: Int?

    @Option(help: "Devices that get a message, on average.")
    var receivers = usual.receivers

    @Option(help: "Bytes of content in a message, on average.")
    var size = Int(usual.contentBytes)

    @Option(help: "Days of messages that the disks must hold.")
    var days = Int(usual.days)

    @Option(help: "The peak rate of messages and visits, as a multiple of the day's average.")
    var peak = usual.peak

    @Flag(help: "Clients' TLS ends at a proxy, not at the nodes.")
    var behindProxy = false

    @OptionGroup var format: ReportFormat

    func run() throws {
        let text = try report()
        format.show(try Sizing.smallest(for: load()).map(fields), [text])
    }

    private func fields(of plan: Sizing) -> [String: Int] {
        [
            "machines": plan.nodes, "cores": Sizing.cores(nodes: plan.nodes),
            "memory_gb": whole(plan.memoryBytes / 1e9),
            "disk_gb": diskGigabytes(of: plan), "replication": min(plan.nodes, 3), "partitions": plan.partitions,
            "cache_bytes": plan.cacheBytes,
        ]
    }

    private func diskGigabytes(of plan: Sizing) -> Int { max(10, whole(plan.diskBytes / 1e9)) }

    private func load() throws -> Sizing.Load {
        func checked(_ option: String, _ value: Double) throws -> Double {
            guard value >= 1, value <= 1e12 else { throw Failure("\(option) must be 1 to 1000000000000", .usage) }
            return value
        }
        let users = Int(try checked("--users", Double(users)))
        func ofAllUsers(_ option: String, _ value: Int) throws -> Double {
            guard value >= users else {
                throw Failure("\(option) counts all users together, so it must be at least --users", .usage)
            }
            return try checked(option, Double(value))
        }
        let visits = try visitsADay.map { try ofAllUsers("--visits-a-day", $0) }
        let messages = try messagesADay.map { try checked("--messages-a-day", Double($0)) }
        return try Sizing.Load(
            users: Double(users), messagesADay: messages ?? Double(users) * Self.messagesADayOfAUser,
            visitsADay: visits ?? Double(users) * Self.visitsADayOfAUser,
            devices: ofAllUsers("--devices", devices ?? users),
            sessions: checked("--sessions", Double(sessions ?? max(1, users / 5))),
            receivers: checked("--receivers", receivers), contentBytes: checked("--size", Double(size)),
            days: checked("--days", Double(days)), peak: checked("--peak", peak), hasTLS: !behindProxy)
    }

    func report() throws -> String {
        let load = try load()
        guard let plan = Sizing.smallest(for: load) else {
            let limit = Sizing(load, nodes: Sizing.maxNodes).limit.rawValue
            throw Failure(
                "this needs more than \(Sizing.maxNodes) nodes, limited by \(limit): "
                    + "divide the users among several clusters"
            )
        }
        let peak: String = """
            \(Words.several(whole(load.messagesASecond), "message")), \
            \(Words.several(whole(load.messagesASecond * load.receivers), "delivery", "deliveries")) and \
            \(Words.several(whole(load.visitsASecond), "visit")) a second, \
            \(Words.several(whole(load.sessions), "session"))
            """
        return plan.nodes == 1 ? report(ofOne: plan, peak: peak) : report(of: plan, for: load, peak: peak)
    }

    private func whole(_ value: Double) -> Int { Int(value.rounded(.up)) }

    private func machine(of plan: Sizing) -> String {
        "\(Words.several(Sizing.cores(nodes: plan.nodes), "core")), \(whole(plan.memoryBytes / 1e9)) GB of memory and "
            + "\(diskGigabytes(of: plan)) GB of SSD"
    }

    private func report(ofOne plan: Sizing, peak: String) -> String {
        """
        1 machine with \(machine(of: plan))

        set up         with roost setup
        peak           \(peak)
        at the peak    it uses \(whole(plan.busyCores * 100)) % of its core
        disk           at most half full after \(days) days; attachments come on top
        if it fails    the chat is down, so keep backups elsewhere. Three such machines survive the loss of one
        """
    }

    private func report(of plan: Sizing, for load: Sizing.Load, peak: String) -> String {
        let usage = "\(plan.limit.rawValue), at \(whole(plan.share * 100)) % of what the plan allows"
        let isSpare: Bool = plan.nodes == 3 && Sizing(load, nodes: 1).share <= 1
        let reason =
            "one would carry the load, but beyond \(whole(Sizing.smallTeam)) users the plan allows for a failure"
        return """
            \(plan.nodes) machines, each with \(machine(of: plan))

            cluster.json   "replication": 3, "partitions": \(plan.partitions)
            cache          "durability": {"cache_bytes": \(plan.cacheBytes)}
            peak           \(peak)
            whole lists    \(Int((load.wholeListShare * 100).rounded())) % of visits load all chats, as each device does once a day
            one node down  each of the others has \(Words.several(whole(plan.sessions), "session")) and uses \
            \(whole(plan.busyCores * 100)) % of a core, \(whole(plan.loopCores * 100)) % in its event loop
            idle traffic   \(whole(plan.idleCores * 100)) % of a core on each node, which is included above
            disk           at most half full after \(days) days; attachments come on top
            \(isSpare ? "why three      " + reason : "limited by     " + usage)

            This is an estimate. Check it on your machines with roost bench.
            """
    }
}
