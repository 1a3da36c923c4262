internal import ArgumentParser
internal import Foundation
internal import RoostCLI

/// Runs the standard loads on clusters of several builds. The builds take turns, so a machine whose speed varies
/// affects all of them alike.
struct BenchComparison {
    /// Each with its options for `roost bench`.
    private static let loads = [
        (name: "2,000 chats", options: people),
        (name: "8 groups of 50", options: "--groups 8 --group-size 50 --window 4"),
    ]
    /// The load that people make.
    private static let people: String = "--pairs 2000 --rate 1000 --size 128 --reading"
    /// It gives those conversations a history first, so that whole batches of their messages fall due for the index.
    private static let history: String = "--pairs 2000 --messages 64000 --window 4 --size 128"
    /// Within so many seconds, nodes store acknowledgements, index text and compact their logs.
    private static let settle: Int = 8
    private static let rounds = 2
    /// Measures the server, not its rate limits.
    private static let unlimited =
        #","limits":{"messages_per_second_user":0,"bytes_per_second_user":0,"deliveries_per_second_user":0}"#
    private static let promptCompaction: String = #","durability":{"compaction_ms":1000,"scrub_days":0}"#

    /// Paths of `roost` programs. The others are compared with the first.
    let programs: [String]
    let seconds: Double

    /// Returns whether every message arrived once and in order.
    func run() async throws -> Bool {
        var rows: [[String]] = []
        var isClean = true
        for load in Self.loads {
            var reports = programs.map { _ in [BenchReport]() }
            for round in 1...Self.rounds {
                Console.write("\(load.name): round \(round) of \(Self.rounds)\n", to: 2)
                for (index, program) in programs.enumerated() {
                    reports[index].append(try await measure(program, load.options))
                }
            }
            rows += zip(programs, reports).map { [load.name, $0] + Self.figures($1, comparedWith: reports[0]) }
            isClean = isClean && reports.joined().allSatisfy(\.isClean)
        }
        let head = [
            "load", "program", "delivered/s", "p50 ms", "p99 ms", "MB", "CPU µs/delivered", "ratio", "delivery",
        ]
        for line in Console.table(head, rows) { Console.out(line) }
        return isClean
    }

    private func measure(_ program: String, _ options: String) async throws -> BenchReport {
        let directory: String = "\(NSTemporaryDirectory())/roost-bench-\(UUID())"
        let cluster = try LocalCluster(
            name: "bench", directory: directory, program: program, nodes: 3,
            settings: LocalCluster.cheapPasswords + Self.unlimited + Self.promptCompaction)
        defer { cluster.remove() }
        try await cluster.startAll()
        let servers = cluster.nodes.map { "http://127.0.0.1:\($0.clientPort)" }.joined(separator: ",")
        func run(_ options: String) async throws -> BenchReport {
            let common: [String] = ["--servers", servers, "--users-file", directory + "/users.json"]
            return try await BenchCommand.parse(options.split(separator: " ").map(String.init) + common).measure()
        }
        if options == Self.people { _ = try await run(Self.history) }
        return try await run("\(options) --duration \(seconds) --settle \(Self.settle)")
    }

    /// Shows every round, so that the noise can be seen.
    private static func figures(_ reports: [BenchReport], comparedWith base: [BenchReport]) -> [String] {
        func each(_ decimals: Int, _ value: (BenchReport) -> Double) -> String {
            reports.map { BenchReport.number(value($0), decimals) }.joined(separator: ", ")
        }
        func cpu(_ reports: [BenchReport]) -> Double { reports.map(\.cpuMicrosecondsPerMessage).reduce(0, +) }
        return [
            each(0, \.deliveredPerSecond), each(1, \.delivery.p50), each(1, \.delivery.p99),
            each(0) { Double($0.servers.map(\.memoryBytesAfter).max() ?? 0) / 1_048_576 },
            each(1, \.cpuMicrosecondsPerMessage), BenchReport.number(cpu(reports) / cpu(base), 2),
            reports.allSatisfy(\.isClean) ? "ok" : "FAILED",
        ]
    }
}
