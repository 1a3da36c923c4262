internal import ArgumentParser
internal import Foundation
internal import RoostCLI
internal import RoostClient
internal import RoostConfig
internal import RoostModel
internal import RoostNode
internal import RoostSystem

struct BenchCommand: AsyncParsableCommand {
    static let configuration = LabCommand.bench.configuration(
        discussion: """
            Senders send in pairs or groups, as fast as a window or a rate allows, and number their messages. \
            Receivers measure the latency and look for messages that are lost, duplicated or out of order. The exit \
            code is 1 if there are any.

            --compare needs no running cluster. It starts one for each program on free ports, runs two standard \
            loads twice, and prints a table. Ratios are relative to the first program. Of the other options, only \
            --duration applies (default: 8).

            --reading with many --pairs is the load that people make: receivers mark each message as read.
            --reacting shows what a message costs when everybody in its group reads it and reacts to it.

            --storm connects that many idle sessions to the last node, which must run on this machine, and kills it \
            (kill -9) while users chat on the others. It measures how long it takes until all sessions are back, and \
            how much the chat slows down.
            """)

    @Option(help: "Nodes as http://host:port, separated by commas (default: the nodes in the cluster file).")
    var servers: String?
    @OptionGroup var access: AdminAccess
    @Option(help: "Pairs of a sender and a receiver.")
    var pairs: Int?
    @Option(help: "Groups with one sender each. All groups share their receivers.")
    var groups = 0
    @Option(help: "Members per group, including the sender.")
    var groupSize = 10
    @Flag(help: "All receivers read every message.")
    var reading: Bool = false
    @Flag(help: "All receivers read every message and react to it.")
    var reacting = false
    @Option(help: "Idle connections.")
    var idle = 0
    @Option(help: "Idle sessions of a reconnect storm. --duration is then the time before the node is killed.")
    var storm: Int?
    @Option(help: "Size of a message's content in bytes.")
    var size = 256
    @Option(help: "Messages in flight per sender.")
    var window = 16
    @Option(help: "Messages a second from all senders together (default: as many as the window allows).")
    var rate: Double?
    @Option(help: "Length of the measurement in seconds.")
    var duration: Double?
    @Option(help: "Total number of messages, instead of a duration.")
    var messages: UInt64?
    @Option(help: "Seconds of load before the measurement (default: 2, or 0 with --messages or --settle).")
    var warmup: Double?
    @Option(help: "Seconds after the last delivery that still count as CPU time, for the work that nodes put off.")
    var settle: Double = 0
    @Option(help: "Seconds to wait at the end for messages that are still on their way.")
    var drainTimeout = 30.0
    @Option(help: "File that keeps the accounts for the next run.")
    var usersFile: String?
    @Option(help: "Builds of roost to compare: their paths, separated by commas.")
    var compare: String?
    @Flag(help: "Print JSON.")
    var json = false

    func run() async throws {
        let programs = try programs()
        Console.warnIfBuildIsSlow()
        if let programs { return try await runComparison(programs) }
        if let storm { return try await runStorm(storm) }
        let report = try await measure()
        if json { Console.out(Console.json(report, isPretty: true)) } else { report.lines.forEach { Console.out($0) } }
        if !report.isClean { throw ExitCode.failure }
    }

    /// Those of `--compare`.
    private func programs() throws -> [String]? {
        guard let programs = compare?.split(separator: ",").map(String.init) else { return nil }
        if let missing = programs.first(where: { !FileManager.default.isExecutableFile(atPath: $0) }) {
            throw Failure("--compare: \(missing) is not a program", .usage)
        }
        return programs
    }

    private func runComparison(_ programs: [String]) async throws {
        guard try await BenchComparison(programs: programs, seconds: duration ?? 8).run() else {
            throw ExitCode.failure
        }
    }

    /// The servers, and their ids if they come from the cluster's file.
    private func cluster() throws -> (addresses: [ServerAddress], names: [String]) {
        let file = servers == nil ? try access.config.load(for: .caller) : nil
        let urls = try servers.map { try ServerAddress.urls(in: [$0], of: "--servers") } ?? file?.clientURLs ?? []
        let addresses = urls.compactMap { ServerAddress($0) }
        try check(addresses)
        return (addresses, servers == nil ? file?.nodes.map(\.id.name) ?? [] : [])
    }

    func measure() async throws -> BenchReport {
        let (addresses, names) = try cluster()
        let all = Array(addresses.indices)
        let plan = BenchPlan(
            pairs: pairs ?? (groups == 0 && idle == 0 ? 8 : 0), groups: groups, groupSize: groupSize, idle: idle,
            senders: all, receivers: all, idleServers: all)
        let load = try await prepare(plan, addresses)
        let report = try await BenchRun(
            load: load, warmup: warmup ?? (messages == nil && settle == 0 ? 2 : 0),
            duration: duration ?? (messages == nil ? 10 : 600), settle: settle,
            drainTimeout: drainTimeout, connectTimeout: 30 + Double(plan.endpoints.count) / 100,
            processes: processes(addresses, names)
        ).run()
        Console.progress("")
        return report
    }

    private func runStorm(_ sessions: Int) async throws {
        let addresses = try cluster().addresses
        guard addresses.count > 1 else { throw Failure("--storm: another node is needed", .usage) }
        let victim = addresses.count - 1
        let others = Array(0..<victim)
        guard ConfigFile.isLoopback(addresses[victim].host),
            let pid = ProcessStats.listener(port: addresses[victim].port)
        else { throw Failure("--storm: no process of this machine listens on \(addresses[victim])", .usage) }
        let plan = BenchPlan(
            pairs: pairs ?? (groups == 0 ? 20 : 0), groups: groups, groupSize: groupSize, idle: sessions,
            senders: others, receivers: others, idleServers: [victim], refuges: others)
        let load = try await prepare(plan, addresses)
        let report = try await StormRun(
            load: load, warmup: warmup ?? 3, chatBefore: duration ?? 10, connectTimeout: 60 + Double(sessions) / 50,
            drainTimeout: drainTimeout, victim: pid
        ).run()
        Console.progress("")
        if json { Console.out(Console.json(report, isPretty: true)) } else { report.lines.forEach { Console.out($0) } }
        if !report.isClean { throw ExitCode.failure }
    }

    private func check(_ addresses: [ServerAddress]) throws {
        guard !addresses.isEmpty else { throw Failure("--servers: no server is given", .usage) }
        try require("--pairs", pairs ?? 0, in: 0...100_000)
        try require("--groups", groups, in: 0...10_000)
        try require("--group-size", groupSize, in: 2...10_000)
        try require("--idle", idle, in: 0...1_000_000)
        try require("--storm", storm ?? 1, in: 1...1_000_000)
        try require(
            storm == nil || idle == 0 && messages == nil && !reacting,
            "--storm cannot be combined with --idle, --messages or --reacting")
        try require("--size", size, in: 64...1_000_000)
        try require((0...3_600).contains(settle), "--settle must be 0 to 3600")
        try require("--window", window, in: 1...10_000)
        try require(messages.map { $0 > 0 && $0 < 1 << 31 } ?? true, "--messages must be above 0")
        try checkPace()
    }

    private func checkPace() throws {
        try require(rate.map { $0 > 0 && $0.isFinite } ?? true, "--rate must be above 0")
        try require(duration.map { $0 > 0 && $0 <= 86_400 } ?? true, "--duration must be above 0, at most a day")
        try require(warmup.map { $0 >= 0 && $0 <= 3_600 } ?? true, "--warmup must be 0 to 3600")
        try require((0...3_600).contains(drainTimeout), "--drain-timeout must be 0 to 3600")
    }

    private func prepare(_ plan: BenchPlan, _ addresses: [ServerAddress]) async throws -> BenchLoad {
        ProcessSetup.raiseFileLimit()
        let tls = addresses.contains(where: \.isSecure) ? try access.config.tls() ?? ClientTLS() : nil
        var settings = try await BenchSettings.prepare(
            plan, on: addresses, tls: tls, run: .random(in: 1...0x7fff_ffff), usersFile: usersFile
        ) { Console.progress("creating \($0)") }
        let senders = max(1, plan.senderCount)
        settings.size = size
        settings.window = window
        settings.ratePerSender = rate.map { $0 / Double(senders) }
        settings.messagesPerSender = messages.map { max(1, $0 / UInt64(senders)) }
        settings.habits = reacting ? .reacting : reading ? .reading : BenchHabits()
        return BenchLoad(settings: settings)
    }

    private func processes(_ addresses: [ServerAddress], _ names: [String]) -> [ProcessMeters.Server] {
        addresses.enumerated().compactMap { index, address in
            guard ConfigFile.isLoopback(address.host), let pid = ProcessStats.listener(port: address.port) else {
                return nil
            }
            return ProcessMeters.Server(
                name: names.indices.contains(index) ? names[index] : address.authority, pid: pid, port: address.port)
        }
    }
}
