import RoostCLI

@testable import RoostLab

/// The most that an attack may affect other users.
struct AbuseRule: Sendable, Equatable {
    /// The p99 of others' messages under an attack, as a multiple of that without it.
    var factor = 2.0
    /// How much a node's memory may grow.
    var megabytes = 256.0
    /// The share of a node's event loop that an attack may take, if it is judged by that and not by the p99.
    var loopShare: Double = 0.1
}

/// Ordinary users without an attack and with it, and the nodes meanwhile.
struct AbuseResult: Sendable, Equatable {
    /// Milliseconds.
    struct Part: Sendable, Equatable {
        /// From when a message was due until it was accepted.
        var p50 = 0.0
        var p99 = 0.0
        /// Of calls, logins and new sessions.
        var callsP99 = 0.0
        /// The worst lag of the core event loop.
        var lateness = 0.0
        /// The share of the time in which the nodes' event loops ran, on average.
        var loopLoad: Double = 0
    }

    var attack: String
    var alone = Part()
    var attacked = Part()
    /// Times that a node was declared dead.
    var deaths = 0
    /// Of the node that grew most.
    var grownMegabytes = 0.0
    var accepted: UInt64 = 0
    /// Lost, duplicated, out of order, unanswered: one line each.
    var losses: [String] = []
    /// Calls of others that nobody answered in time.
    var failures: [String] = []
    /// Operator requests that nodes did not answer.
    var silences = 0
    /// How the attacker's calls and connections have ended, such as `200 × 1204, 429 × 33`. It is empty if none has.
    var outcome = ""
    var isJudgedByLoopShare: Bool = false

    var loopShare: Double { max(0, attacked.loopLoad - alone.loopLoad) }
    var ratio: Double { alone.p99 > 0 ? attacked.p99 / alone.p99 : 0 }

    /// What the attack has broken, one line each.
    func broken(_ rule: AbuseRule) -> [String] {
        var lines: [String] = []
        func number(_ value: Double) -> String { BenchReport.number(value, 1) }
        if isJudgedByLoopShare, loopShare > rule.loopShare {
            lines.append(
                "the attack took \(number(100 * loopShare)) % of each event loop, above \(number(100 * rule.loopShare)) %"
            )
        }
        if !isJudgedByLoopShare, ratio > rule.factor {
            lines.append(
                "the p99 of other users' messages is \(number(attacked.p99)) ms, \(number(ratio)) times the normal value"
            )
        }
        if outcome.isEmpty {
            lines.append(
                "the attack did not take place: use an idle machine, because the attacker gets only spare time")
        }
        if deaths > 0 { lines.append("live nodes were declared dead \(deaths) times") }
        if grownMegabytes > rule.megabytes {
            lines.append("a node grew by \(number(grownMegabytes)) MB, above \(number(rule.megabytes)) MB")
        }
        if silences > 0 { lines.append("nodes did not answer their operator \(silences) times") }
        if let first = failures.first {
            lines.append("\(failures.count) calls of other users failed, the first: \(first)")
        }
        return lines + losses
    }

    static func table(_ results: [AbuseResult], _ rule: AbuseRule) -> [String] {
        Console.table(
            [
                "attack", "p50", "p99", "attacked: p50", "p99", "ratio", "calls p99", "loop late", "loop %", "dead",
                "grown MB", "lost", "",
            ],
            results.map { result in
                func number(_ value: Double) -> String { BenchReport.number(value, 1) }
                return [
                    result.attack, number(result.alone.p50), number(result.alone.p99), number(result.attacked.p50),
                    number(result.attacked.p99), number(result.ratio),
                    "\(number(result.alone.callsP99)) > \(number(result.attacked.callsP99))",
                    "\(number(result.alone.lateness)) > \(number(result.attacked.lateness))",
                    number(100 * result.loopShare), String(result.deaths),
                    number(result.grownMegabytes), String(result.losses.count),
                    result.broken(rule).isEmpty ? "ok" : "FAILED",
                ]
            })
    }
}
