internal import Foundation
internal import Histogram
internal import RoostCLI
internal import RoostSystem

/// One run of the phone benchmark. Users pay short visits at a steady rate, and the run measures how much CPU time the
/// servers need beyond what they use when idle.
struct PhoneRun {
    private struct Visits {
        /// The duration of each successful visit, in microseconds from the time at which the visit was due.
        var durations: [UInt64] = []
        var failed = 0
        var lastError: String?
    }

    /// The most visits that run at once. If the servers are too slow for this limit, the rate falls.
    private static let maxAtOnce = 1_024

    let phones: Phones
    /// The processes of the servers that run on this machine. Only their CPU time can be measured.
    let processes: [ProcessMeters.Server]

    /// Runs `body`. Returns the CPU seconds per second that the servers used meanwhile, and the seconds that `body`
    /// took.
    private func metered(_ body: () async throws -> Void) async rethrows -> (cpu: Double, seconds: Double) {
        var meters = ProcessMeters(processes)
        meters.begin()
        let start = BenchLoop.now
        try await body()
        meters.observe()
        let seconds = BenchLoop.seconds(since: start)
        return (meters.servers.map(\.meter.cpuSeconds).reduce(0, +) / seconds, seconds)
    }

    /// Returns what the servers use when idle, in CPU seconds per second. Leftover work, such as indexing and
    /// compaction, comes in waves that fade out. So this method waits for `pause` seconds, and then until the figure
    /// stops falling.
    private func idle(after pause: Double) async throws -> Double {
        guard !processes.isEmpty else { return 0 }
        Console.progress("measuring idle servers")
        try await Task.sleep(for: .seconds(pause))
        var former = Double.infinity
        for _ in 0..<30 {
            let cpu = try await metered { try await Task.sleep(for: .seconds(2)) }.cpu
            guard cpu < 0.9 * former else { return (cpu + former) / 2 }
            former = cpu
        }
        return former
    }

    func measure(rate: Double, warmup: Double, duration: Double, drainTimeout: Double) async throws -> PhoneReport {
        // A run of a second or two is too imprecise to be worth a long wait for the work of the setup to end.
        let idle = try await idle(after: min(25, duration * duration))
        let first = Int.random(in: 0..<phones.book.visitors)
        let warmupVisits = Int(rate * warmup)

        Console.progress("visiting")
        _ = try await visit(from: first, rate: rate, total: warmupVisits)
        var visits = Visits()
        let (cpu, seconds) = try await metered {
            visits = try await visit(from: first + warmupVisits, rate: rate, total: Int(rate * duration))
        }
        try await phones.deliver(within: drainTimeout)
        Console.progress("")

        var durations = Histogram<UInt64>(numberOfSignificantValueDigits: .three)
        for duration in visits.durations { durations.record(duration) }
        let count = visits.durations.count
        let messages = phones.ledger.counts
        let isMetered = !processes.isEmpty && count > 0
        return PhoneReport(
            users: phones.book.visitors, conversations: phones.book.conversations,
            visits: count, visitsPerSecond: BenchReport.rounded(Double(count) / seconds), failed: visits.failed,
            lastError: visits.lastError, visitMs: .init(durations), accepted: messages.accepted, lost: messages.owed,
            faults: phones.ledger.faults, idleCpuMsPerSecond: isMetered ? BenchReport.rounded(idle * 1e3) : nil,
            cpuMsPerSecond: isMetered ? BenchReport.rounded(cpu * 1e3) : nil,
            cpuMsPerVisit: isMetered ? BenchReport.rounded((cpu - idle) * seconds * 1e3 / Double(count)) : nil)
    }

    /// Performs `total` visits, for which the users take turns, beginning with `first`. Each user belongs to one lane
    /// (a concurrent task), so that two visits of the same user never overlap.
    private func visit(from first: Int, rate: Double, total: Int) async throws -> Visits {
        let phones = phones
        let users = phones.book.visitors
        let start = BenchLoop.now
        let lanes = min(users, Self.maxAtOnce)
        let end = start + UInt64(Double(total) / rate * 1e9)
        let parts = try await concurrently(0..<lanes, width: lanes) { lane in
            var visits = Visits()
            let turns = stride(from: 0, to: total, by: users).lazy.flatMap { round in
                stride(from: round + lane, to: min(round + users, total), by: lanes)
            }
            for turn in turns {
                let user = (first + turn) % users
                let due = start + UInt64(Double(turn) / rate * 1e9)
                let now = BenchLoop.now
                guard now < end else { break }
                if due > now { try await Task.sleep(for: .nanoseconds(due - now)) }
                do {
                    try await phones.visit(as: user)
                    visits.durations.append((max(due, BenchLoop.now) - due) / 1_000)
                } catch {
                    visits.failed += 1
                    visits.lastError = Failure(describing: error)?.message ?? "\(error)"
                }
            }
            return visits
        }
        return Visits(
            durations: parts.flatMap(\.durations), failed: parts.map(\.failed).reduce(0, +),
            lastError: parts.compactMap(\.lastError).last)
    }
}

/// The outcome of a run, as text or JSON. The CPU figures are sums over all servers, and are nil if the servers run on
/// other machines.
struct PhoneReport: Encodable {
    var users: Int
    var conversations: Int
    var visits: Int
    var visitsPerSecond: Double
    /// The number of visits that were refused or got no response.
    var failed: Int
    var lastError: String?
    var visitMs: BenchReport.Latency
    /// The number of accepted messages, including those that the setup sent.
    var accepted: Int
    var lost: Int
    var faults: [String]
    var idleCpuMsPerSecond: Double?
    var cpuMsPerSecond: Double?
    /// The CPU time of one visit, after subtracting what the servers use when idle.
    var cpuMsPerVisit: Double?

    private enum CodingKeys: String, CodingKey {
        case users, conversations, visits, failed, accepted, lost, faults
        case visitsPerSecond = "visits_per_second", lastError = "last_error", visitMs = "visit_ms"
        case idleCpuMsPerSecond = "idle_cpu_ms_per_second", cpuMsPerSecond = "cpu_ms_per_second"
        case cpuMsPerVisit = "cpu_ms_per_visit"
    }

    var isClean: Bool { lost == 0 && faults.isEmpty && visits > 0 }

    var lines: [String] {
        var lines = [
            "users           \(users), with \(conversations) conversations each",
            "visits          \(BenchReport.number(visitsPerSecond, 0)) a second (\(visits), and \(failed) failed)", "",
        ]
        lines += Console.table(["ms", "p50", "p90", "p99", "p99.9", "max"], [["a visit"] + visitMs.cells(decimals: 1)])
        lines += ["", "accepted \(accepted) messages, lost \(lost)"] + faults
        if let lastError { lines.append("the last failure: \(lastError)") }
        guard let idleCpuMsPerSecond, let cpuMsPerSecond, let cpuMsPerVisit else { return lines }
        return lines + [
            "all servers: \(BenchReport.number(cpuMsPerSecond, 0)) ms of CPU a second, and "
                + "\(BenchReport.number(idleCpuMsPerSecond, 0)) when idle",
            "all servers: \(BenchReport.number(cpuMsPerVisit, 2)) ms of CPU per visit, without the idle share",
        ]
    }
}
