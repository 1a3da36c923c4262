internal import Foundation
internal import RoostCLI
internal import RoostSimulation
internal import Subprocess

/// Runs seeds in the process it is called in, one line of JSON for each.
enum SimulationWorker {
    static func run(seeds: [UInt64], options: SimulationRun.Options) throws {
        let parent = getppid()
        for seed in seeds {
            // The parent is gone.
            if getppid() != parent { return }
            Console.out(try SimulationReport(running: seed, options).line)
        }
    }
}

/// Spreads seeds over child processes, a few at a time and in order. A crash fails its seed, and a new child continues
/// with the next.
@MainActor final class SimulationPool {
    private typealias Process = Execution<NoInput, SequenceOutput, DiscardedOutput>

    /// Seeds that a child gets at a time: enough that its start costs little.
    private static let share = 8
    private static let maxReportBytes = 16_777_216

    private let jobs: Int
    private let arguments: [String]
    private var waiting: ArraySlice<UInt64> = []
    /// The running children, keyed by the seed that each is simulating.
    private var children: [UInt64: Process] = [:]
    private var bound: UInt64 = .max

    init(jobs: Int, arguments: [String]) {
        self.jobs = jobs
        self.arguments = arguments
    }

    /// Passes the report of each seed to `body`.
    /// - Parameter bound: once it returns a seed, higher seeds are not wanted any more.
    func run(
        _ seeds: [UInt64], until bound: @escaping @MainActor () -> UInt64? = { nil },
        _ body: @escaping @MainActor (SimulationReport) -> Void
    ) async throws {
        waiting = seeds[...]
        let share = max(1, min(Self.share, seeds.count / (jobs * 8)))
        let report: @MainActor (SimulationReport) -> Void = { [self] in
            body($0)
            if let bound = bound() { dropSeeds(above: bound) }
        }
        try await withThrowingDiscardingTaskGroup { group in
            for _ in 0..<jobs { group.addTask { try await self.work(share: share, report) } }
        }
    }

    private func dropSeeds(above bound: UInt64) {
        self.bound = bound
        waiting = waiting.filter { $0 < bound }[...]
        for (seed, child) in children where seed > bound { try? child.send(signal: .kill) }
    }

    /// Runs one child after another, until no seed is waiting.
    private func work(share: Int, _ report: @MainActor (SimulationReport) -> Void) async throws {
        while !waiting.isEmpty {
            var seeds = waiting.prefix(share)
            waiting = waiting.dropFirst(share)
            let list = seeds.map(String.init).joined(separator: ",")
            let result = try await Subprocess.run(
                .init(program: "/proc/self/exe", ["simulate", "--worker", list] + arguments), input: .none,
                output: .sequence, error: .discarded
            ) { child in seeds = try await follow(child, through: seeds, report) }
            guard let crashed = seeds.popFirst(), crashed <= bound else { continue }
            waiting = (Array(seeds.filter { $0 < bound }) + waiting)[...]
            report(SimulationReport(crashed: crashed, ProcessExit(result.terminationStatus).description))
        }
    }

    /// Reads the child's reports, which come in the order of its seeds. Returns the seeds that it has not reported.
    private func follow(
        _ child: Process, through seeds: ArraySlice<UInt64>, _ report: @MainActor (SimulationReport) -> Void
    ) async throws -> ArraySlice<UInt64> {
        var lines = child.standardOutput.strings(
            separatedBy: .unicodeScalarSequence(["\n"]), bufferingPolicy: .maxLineLength(Self.maxReportBytes)
        ).makeAsyncIterator()
        var rest = seeds
        while let seed = rest.first, seed <= bound {
            children[seed] = child
            defer { children[seed] = nil }
            guard let line = try await lines.next(isolation: #isolation) else { return rest }
            guard let outcome = try? JSONDecoder().decode(SimulationReport.self, from: Data(line.utf8)) else {
                continue
            }
            rest.removeFirst()
            report(outcome)
        }
        if !rest.isEmpty { try? child.send(signal: .kill) }
        return rest
    }
}
