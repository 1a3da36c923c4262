internal import ArgumentParser
internal import Foundation
internal import RoostCLI
internal import RoostClient

/// Measures how much CPU time phones' short visits cost on clusters of several sizes, for one or more builds of
/// `roost`.
struct PhoneComparison {
    /// Settings for the clusters. With the defaults, background work would add to the CPU time of some row: compacting
    /// the log that the setup wrote, and the scrub, which checks all stored data.
    private static let settings: String =
        #""limits":{"max_session_opens_per_second":1000},"durability":{"compaction_ms":1000,"scrub_days":0}"#

    /// The paths of the `roost` programs. Each program is compared with the first.
    let programs: [String]
    /// The number of nodes in each cluster, in ascending order.
    let sizes: [Int]
    let book: PhoneBook
    let rate: Double
    let seconds: Double

    private static func partitions(ofNodes nodes: Int) -> Int { nodes <= 4 ? 32 : 128 }

    /// Measures all clusters and prints the table. Returns whether every run had visits, lost no message and saw no fault.
    func run() async throws -> Bool {
        // The reports are indexed by program, and then by cluster size.
        var reports = programs.map { _ in [PhoneReport]() }
        for nodes in sizes {
            for (index, program) in programs.enumerated() {
                Console.write("\(nodes) nodes of \(program)\n", to: 2)
                reports[index].append(try await measure(program, nodes: nodes))
            }
        }
        let rows =
            figures("idle, for a second", reports.map { $0.map(\.idleCpuMsPerSecond) })
            + figures("a visit", reports.map { $0.map(\.cpuMsPerVisit) })
        Console.out("\(book.visitors) users with \(book.conversations) conversations each; all nodes, without idle CPU")
        for line in Console.table(head, rows) { Console.out(line) }
        let all = reports.joined()
        for report in all where !report.isClean || report.failed > 0 { report.lines.forEach { Console.out($0) } }
        return all.allSatisfy(\.isClean)
    }

    var head: [String] {
        let shapes = sizes.map { "\($0) nodes, \(Self.partitions(ofNodes: $0)) partitions" }
        let ratios: [String] = (sizes.count > 1 ? ["large/small"] : []) + sizes.map { "\($0) nodes/first" }
        return ["ms of CPU", "program"] + shapes + ratios
    }

    /// Returns the table's rows for one figure, one row per program.
    /// - Parameter cpu: milliseconds of CPU time, indexed by program and then by cluster size.
    func figures(_ name: String, _ cpu: [[Double?]]) -> [[String]] {
        let cpu = cpu.map { $0.map { $0 ?? .nan } }
        return zip(programs, cpu).map { program, own in
            let growth: [Double] = own.count > 1 ? [own[own.count - 1] / own[0]] : []
            let ratios = zip(own, cpu[0]).map { $0 / $1 }
            return [name, program] + (own + growth + ratios).map { BenchReport.number($0, 2) }
        }
    }

    private func measure(_ program: String, nodes: Int) async throws -> PhoneReport {
        let cluster = try LocalCluster(
            name: "bench", directory: "\(NSTemporaryDirectory())/roost-bench-\(UUID())", program: program, nodes: nodes,
            settings: #","partitions":\#(Self.partitions(ofNodes: nodes)),\#(Self.settings)"#)
        defer { cluster.remove() }
        try await cluster.startAll()
        let servers = cluster.nodes.compactMap { ServerAddress("http://127.0.0.1:\($0.clientPort)") }
        let processes = cluster.nodes.indices.compactMap { node in
            cluster.child(node).map { ProcessMeters.Server(name: cluster.nodes[node].id, pid: $0.pid, port: nil) }
        }
        let admin = try AdminAccess.parse(["--config", cluster.configPath])
        return try await Phones.with(book, on: servers, admin: admin) { phones in
            try await PhoneRun(phones: phones, processes: processes)
                .measure(rate: rate, warmup: 1, duration: seconds, drainTimeout: 30)
        }
    }
}
