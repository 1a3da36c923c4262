internal import Foundation
internal import Histogram
internal import RoostCLI

/// A reconnect storm: idle sessions on one node, chat on the others; the node is killed, and its sessions come back to
/// the others as the client library lets them. Every wait is bounded.
struct StormRun {
    /// From the kill: others notice it and take its leaderships over, whether or not anybody connects.
    private static let takeoverSeconds = 2.0
    private static let afterSeconds = 5.0

    let load: BenchLoad
    /// Of chat before it is measured, and before the kill, in seconds.
    let warmup: Double
    let chatBefore: Double
    let connectTimeout: Double
    /// For all sessions to be back.
    private let returnTimeout = 120.0
    let drainTimeout: Double
    /// The process id of the node to kill.
    let victim: Int32

    private var settings: BenchSettings { load.settings }

    func run() async throws -> StormReport { try await ensuring(load.shutDown) { try await phases() } }

    private func phases() async throws -> StormReport {
        let opening = BenchLoop.now
        try await load.open(settings.plan.endpoints, within: connectTimeout, show: Console.progress)
        let opened = BenchLoop.seconds(since: opening)
        try await load.startSending(now: BenchLoop.now)
        Console.progress("chat before")
        try await Task.sleep(for: .seconds(warmup))
        try await load.begin(phase: "before", at: BenchLoop.now)
        try await Task.sleep(for: .seconds(chatBefore))

        let before = try await load.progress()
        let killed = BenchLoop.now
        guard kill(victim, SIGKILL) == 0 else { throw Failure("process \(victim) can't be killed", .noPermission) }
        // Messages in flight at the kill are delayed by it, so the phase starts early.
        try await load.begin(phase: "takeover", at: killed - 250_000_000)
        try await load.begin(phase: "storm", at: killed + UInt64(Self.takeoverSeconds * 1e9))
        let back = try await returned(since: killed)
        let storm = try await load.progress()
        let rest = Self.takeoverSeconds - BenchLoop.seconds(since: killed)
        if rest > 0 { try await Task.sleep(for: .seconds(rest)) }
        try await load.begin(phase: "after", at: BenchLoop.now)
        Console.progress("chat after")
        try await Task.sleep(for: .seconds(Self.afterSeconds))
        try await load.stopSending()
        let drained = try await load.drain(within: drainTimeout, show: Console.progress)
        let outcome = try await load.outcome()
        let end = try await load.progress()
        let tally = outcome.tally(settings.plan)
        var whole = BenchPhase(name: "from the kill", from: 0)
        for part in outcome.phases where ["takeover", "storm"].contains(part.name) { whole.add(part) }
        return StormReport(
            sessions: settings.plan.endpoints.count { $0.role == .idle }, openSeconds: opened, back: back,
            putOff: storm.putOff - before.putOff, failedDials: storm.failedDials - before.failedDials,
            phases: outcome.phases.map(StormReport.Phase.init), kill: .init(whole), accepted: tally.accepted,
            lost: tally.lost, duplicates: tally.duplicates, outOfOrder: tally.outOfOrder + end.unordered,
            unanswered: end.openSends, drained: drained, faults: outcome.faults(settings.plan) + end.faults)
    }

    /// Seconds from the kill until 50%, 90%, 99% and all connections were back.
    private func returned(since killed: UInt64) async throws -> [Double?] {
        let all = settings.plan.endpoints.count
        let idle = settings.plan.endpoints.count { $0.role == .idle }
        let marks = [0.5, 0.9, 0.99, 1].map { all - idle + Int((Double(idle) * $0).rounded(.up)) }
        var reached: [Double?] = marks.map { _ in nil }
        // Until the kill is noticed, all connections still look open.
        var wasAway = false
        while BenchLoop.seconds(since: killed) < returnTimeout, reached.contains(nil) {
            try await Task.sleep(for: .milliseconds(20))
            let ready = try await load.progress().ready
            if ready < all - idle / 2 || BenchLoop.seconds(since: killed) > 1 { wasAway = true }
            guard wasAway else { continue }
            for (index, mark) in marks.enumerated() where reached[index] == nil && ready >= mark {
                reached[index] = BenchLoop.seconds(since: killed)
            }
            Console.progress("storm: \(ready) of \(all) connected")
        }
        return reached
    }
}

/// What became of a storm.
struct StormReport: Encodable {
    struct Phase: Encodable {
        var name: String
        var messages: Int
        /// Milliseconds.
        var accept: BenchReport.Latency
        var delivery: BenchReport.Latency

        init(_ phase: BenchPhase) {
            (name, messages) = (phase.name, Int(phase.delivery.totalCount))
            (accept, delivery) = (.init(phase.accept), .init(phase.delivery))
        }

        private enum CodingKeys: String, CodingKey {
            case name, messages, accept = "accept_ms", delivery = "delivery_ms"
        }
    }

    var sessions: Int
    var openSeconds: Double
    /// Until a half, nine tenths, 99 % and all were back, in seconds; nil: not in time.
    var back: [Double?]
    var putOff: Int
    var failedDials: Int
    var phases: [Phase]
    /// Of all messages due from the kill until all were back, with the takeover; of acceptance and delivery.
    var kill: Phase
    var accepted: UInt64
    var lost: UInt64
    var duplicates: UInt64
    var outOfOrder: UInt64
    var unanswered: Int
    var drained: Bool
    var faults: [String]

    private enum CodingKeys: String, CodingKey {
        case sessions, back = "back_seconds", phases, kill, accepted, lost, duplicates, unanswered, drained, faults
        case openSeconds = "open_seconds", putOff = "put_off", failedDials = "failed_dials", outOfOrder = "out_of_order"
    }

    var isClean: Bool {
        lost == 0 && duplicates == 0 && outOfOrder == 0 && unanswered == 0 && drained && !back.contains { $0 == nil }
    }

    var lines: [String] {
        func seconds(_ value: Double?) -> String { value.map { BenchReport.number($0, 1) + " s" } ?? "NOT IN TIME" }
        var lines = [
            "sessions        \(sessions), opened in \(seconds(openSeconds))",
            "back            half \(seconds(back[0])), 90 % \(seconds(back[1])), 99 % \(seconds(back[2])), "
                + "all \(seconds(back[3]))",
            "put off         \(putOff) of \(failedDials) failed connection attempts",
            "",
        ]
        lines += Console.table(
            ["chat, ms", "messages", "p50", "p90", "p99", "p99.9", "max"],
            (phases + [kill]).flatMap { phase in
                [("accepted", phase.accept), ("end to end", phase.delivery)].map { name, latency in
                    ["\(phase.name): \(name)", String(phase.messages)] + latency.cells(decimals: 1)
                }
            })
        lines += [
            "",
            "accepted \(accepted): lost \(lost), duplicated \(duplicates), out of order \(outOfOrder), "
                + "unanswered \(unanswered)",
        ]
        if !drained { lines.append("NOT DRAINED: time ran out before all messages were answered and delivered") }
        return lines + faults
    }
}
