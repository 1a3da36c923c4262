internal import ArgumentParser
internal import Foundation
internal import RoostCLI
internal import RoostClient

/// What each step of a visit costs on a small and on a large cluster, for one or more builds in turn.
struct PhoneComparison {
    private typealias Load = (steps: [PhoneStep], rate: Double)

    private static let shapes = [(nodes: 3, partitions: 32), (nodes: 9, partitions: 128)]
    /// A wave of connections shares proofs of leadership, so it gets a row of its own.
    private static let waveRate = 400.0

    /// Paths of `roost` programs. The others are compared with the first.
    let programs: [String]
    let book: PhoneBook
    /// Each is measured alone.
    let steps: [PhoneStep]
    let rate: Double
    let seconds: Double

    private var loads: [Load] {
        // With fewer users, a wave would meet the limits of each.
        let hasWave = steps.contains(.connect) && Double(book.visitors) >= Self.waveRate && rate < Self.waveRate
        return steps.map { ([$0], rate) } + (hasWave ? [([.connect], Self.waveRate)] : [])
    }

    /// Returns whether nothing was lost.
    func run() async throws -> Bool {
        // By program, shape and load.
        var reports = programs.map { _ in [[PhoneReport]]() }
        for shape in Self.shapes {
            for (index, program) in programs.enumerated() {
                Console.write("\(shape.nodes) nodes of \(program)\n", to: 2)
                reports[index].append(try await measure(program, nodes: shape.nodes, partitions: shape.partitions))
            }
        }
        var rows = figures("idle, for a second", reports.map { $0.map { $0.first?.idleCpuMsPerSecond } })
        for (index, load) in loads.enumerated() {
            let name = "\(load.steps[0]), \(BenchReport.number(load.rate, 0))/s"
            rows += figures(name, reports.map { $0.map { $0[index].cpuMsPerVisit } })
        }
        let shapes = Self.shapes.map { "\($0.nodes) nodes, \($0.partitions) partitions" }
        let head = ["ms of CPU", "program"] + shapes + ["large/small", "small/first", "large/first"]
        Console.out("\(book.visitors) users with \(book.conversations) conversations each; all nodes, without idle CPU")
        for line in Console.table(head, rows) { Console.out(line) }
        let all = reports.joined().joined()
        for report in all where !report.isClean || report.failed > 0 { report.lines.forEach { Console.out($0) } }
        return all.allSatisfy(\.isClean)
    }

    /// - Parameter cpu: by program and shape.
    private func figures(_ name: String, _ cpu: [[Double?]]) -> [[String]] {
        let cpu = cpu.map { $0.map { $0 ?? .nan } }
        return zip(programs, cpu).map { program, own in
            let ratios = [own[1] / own[0], own[0] / cpu[0][0], own[1] / cpu[0][1]]
            return [name, program] + (own + ratios).map { BenchReport.number($0, 2) }
        }
    }

    private func measure(_ program: String, nodes: Int, partitions: Int) async throws -> [PhoneReport] {
        let cluster = try LocalCluster(
            name: "bench", directory: "\(NSTemporaryDirectory())/roost-bench-\(UUID())", program: program, nodes: nodes,
            settings: #","partitions":\#(partitions),"limits":{"max_session_opens_per_second":1000}"#)
        defer { cluster.remove() }
        try await cluster.startAll()
        let servers = cluster.nodes.compactMap { ServerAddress("http://127.0.0.1:\($0.clientPort)") }
        let processes = cluster.nodes.indices.compactMap { node in
            cluster.child(node).map { ProcessMeters.Server(name: cluster.nodes[node].id, pid: $0.pid, port: nil) }
        }
        let admin = try AdminAccess.parse(["--config", cluster.configPath])
        return try await Phones.with(book, on: servers, admin: admin) { phones in
            let run = PhoneRun(phones: phones, processes: processes)
            let idle = try await run.idle(after: PhoneRun.settling(forRunsOf: seconds))
            var reports: [PhoneReport] = []
            for load in loads {
                reports.append(
                    try await run.measure(
                        load.steps, rate: load.rate, warmup: 1, duration: seconds, drainTimeout: 30, idle: idle))
            }
            return reports
        }
    }
}
