import Foundation
import RoostCLI
import RoostClient
import Synchronization

@testable import RoostLab

/// What an operator sees of the nodes, twice a second.
final class NodeWatch: Sendable {
    struct Figures: Sendable {
        /// How late the core event loop of any node was at worst, in seconds.
        var lateness = 0.0
        /// How often each node has declared another dead since it started.
        var deaths: [Int]
        /// The most that each node held.
        var memoryBytes: [UInt64]
        /// Requests that a node did not answer within ten seconds.
        var silences = 0
    }

    private let local: LocalCluster
    private let figures: Mutex<Figures>

    init(_ local: LocalCluster) {
        self.local = local
        figures = Mutex(Figures(deaths: local.nodes.map { _ in 0 }, memoryBytes: local.nodes.map { _ in 0 }))
    }

    /// Until its task is cancelled.
    func run() async {
        await withTaskGroup(of: Void.self) { group in
            for node in local.nodes.indices { group.addTask { await self.watch(node) } }
        }
    }

    /// Since the last time.
    func take() -> Figures {
        figures.withLock { figures in
            defer { figures = Figures(deaths: figures.deaths, memoryBytes: local.nodes.map { _ in 0 }) }
            return figures
        }
    }

    /// The share of the time in which a node's event loop runs during `body`, on average.
    func loopLoad(during body: () async throws -> Void) async rethrows -> Double {
        func spent() -> Double {
            local.nodes.indices.compactMap(local.child).map { Self.loopSeconds($0.pid) }.reduce(0, +)
        }
        let (before, start): (Double, UInt64) = (spent(), BenchLoop.now)
        try await body()
        return (spent() - before) / BenchLoop.seconds(since: start) / Double(local.nodes.count)
    }

    private func watch(_ node: Int) async {
        try? await AdminClient.with([local.adminEndpoint(node)]) { client in
            while !Task.isCancelled {
                let answer = try? await client.transport.call("GET", "/metrics", repeatable: false)
                let bytes = local.child(node).flatMap { ProcessStats.read($0.pid) }?.memoryBytes ?? 0
                note(node, answer.map { String(decoding: $0.body, as: UTF8.self) }, bytes)
                try? await Task.sleep(for: .milliseconds(500))
            }
        }
    }

    private func note(_ node: Int, _ metrics: String?, _ bytes: UInt64) {
        guard !Task.isCancelled else { return }
        figures.withLock { figures in
            figures.memoryBytes[node] = max(figures.memoryBytes[node], bytes)
            guard let metrics else { return figures.silences += 1 }
            figures.lateness = max(figures.lateness, Self.value("roost_core_loop_lag_worst_seconds", in: metrics) ?? 0)
            figures.deaths[node] = Int(Self.value("roost_deaths_total", in: metrics) ?? 0)
        }
    }

    /// The CPU time of the process's event loops.
    private static func loopSeconds(_ pid: Int32) -> Double {
        let threads: [String] = (try? FileManager.default.contentsOfDirectory(atPath: "/proc/\(pid)/task")) ?? []
        func read(_ file: String) -> String {
            (try? String(contentsOfFile: "/proc/\(pid)/task/\(file)", encoding: .utf8)) ?? ""
        }
        return threads.filter { read("\($0)/comm").hasPrefix("NIO-ELT") }
            .compactMap { Double(read("\($0)/schedstat").prefix { $0 != " " }) }.reduce(0, +) / 1e9
    }

    /// Of a metric without labels.
    static func value(_ name: String, in metrics: String) -> Double? {
        metrics.split(separator: "\n").first { $0.hasPrefix(name + " ") }.flatMap {
            Double($0.dropFirst(name.count + 1))
        }
    }
}
