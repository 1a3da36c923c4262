internal import ArgumentParser
internal import Foundation
internal import RoostCLI
internal import RoostSystem

struct TortureCommand: AsyncParsableCommand {
    static let configuration = LabCommand.torture.configuration(
        discussion: """
            Starts nodes on free ports of this machine, has clients send and receive on all of them, and kills, stops \
            and cuts off nodes at random moments. After each round every device must have each accepted message once \
            and in order. If not, the exit code is 1, and data and logs are kept. The same seed draws the same faults.
            """)

    @Option(help: "Minutes to keep starting new rounds.")
    var minutes = 1.0

    @Option(help: "Number of nodes, 3 to 9.")
    var nodes = 3

    @Option(help: "Messages a second from all senders together.")
    var rate = 200.0

    @Option(
        help: "Faults to use: kill, stop, cut, silence, hang, wipe, full, separated by commas (default: all but full).")
    var faults: String?

    @Option(
        help: .init(
            "Start with this roost program, upgrade node by node under load, and go back. No faults unless named.",
            valueName: "path"))
    var upgradeFrom: String?

    @Flag(help: "With --upgrade-from: do not go back.")
    var oneWay = false

    @Option(help: "Lengths of node pauses in seconds, separated by commas (default: 5 to 30, at random).")
    var stopSeconds: String?

    @Option(help: "The seed that determines the faults (default: random, and printed).")
    var seed: UInt64?

    @Option(help: "Directory for data and logs; must not exist yet (default: a temporary one).")
    var directory: String?

    @Flag(help: "Take a backup during each round, and in the end restore and check the last two.")
    var backup = false

    func run() async throws {
        let upgrade = try upgradePlan()
        guard minutes > 0, minutes <= 100_000 else { throw Failure("--minutes must be above 0", .usage) }
        try checkLoad()
        let faults = faults ?? (upgrade == nil ? "kill,stop,cut,silence,hang,wipe" : "")
        let kinds = try faults.split(separator: ",").map { word in
            guard let fault = TortureFault(rawValue: String(word)) else {
                throw Failure("--faults: \"\(word)\" must be kill, stop, cut, silence, hang, wipe or full", .usage)
            }
            return fault
        }
        guard !kinds.isEmpty || upgrade != nil else { throw Failure("--faults is empty", .usage) }
        let stops = try (stopSeconds ?? "").split(separator: ",").map { word in
            guard let seconds = UInt64(word), (1...3_600).contains(seconds) else {
                throw Failure("--stop-seconds: \"\(word)\" is not a number from 1 to 3600", .usage)
            }
            return seconds * 1_000
        }
        let seed = seed ?? UInt64.random(in: 1...999_999_999)
        let path = try newDirectory(seed)
        ProcessSetup.raiseFileLimit()
        var run = TortureRun(
            options: .init(
                seed: seed, nodes: nodes, rate: rate, seconds: minutes * 60, faults: kinds, stops: stops,
                directory: path, upgrade: upgrade),
            backups: backup ? try TortureBackups(directory: path) : nil
        ) { Console.out($0) }
        if try await !run.run() { throw ExitCode.failure }
    }

    private func upgradePlan() throws -> UpgradePlan? {
        guard let upgradeFrom else {
            if oneWay { throw Failure("--one-way needs --upgrade-from", .usage) }
            return nil
        }
        guard FileManager.default.isExecutableFile(atPath: upgradeFrom) else {
            throw Failure("--upgrade-from: there is no program at \(upgradeFrom)", .usage)
        }
        try checkLoad()
        return UpgradePlan(from: URL(fileURLWithPath: upgradeFrom).path, nodes: nodes, isOneWay: oneWay)
    }

    private func checkLoad() throws {
        guard (3...9).contains(nodes) else { throw Failure("--nodes must be 3 to 9", .usage) }
        guard rate >= 1, rate <= 100_000 else { throw Failure("--rate must be 1 to 100000", .usage) }
    }

    private func newDirectory(_ seed: UInt64) throws -> String {
        try LocalPath.check(directory, for: "--directory")
        let path = directory ?? NSTemporaryDirectory() + "roost-torture-\(seed)"
        guard !FileManager.default.fileExists(atPath: path) else {
            throw Failure("\(path) exists already: choose another --directory", .cantCreate)
        }
        return URL(fileURLWithPath: path).standardizedFileURL.path
    }
}
