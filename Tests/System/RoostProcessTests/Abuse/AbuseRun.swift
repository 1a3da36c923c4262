import Foundation
import Histogram
import RoostCLI
import RoostClient
import RoostModel

@testable import RoostLab

/// Runs hostile accounts beside ordinary users. Each attack gets its own cluster, measured alternately with and without
/// it, so that a busy machine affects both equally.
struct AbuseRun {
    private static let turns = 2
    /// Before the first turn, and after each attack: what it left behind counts as its doing.
    private static let settleSeconds = 3.0
    private static let drainSeconds = 60.0
    /// Every limit holds as it is by default, and those by address on loopback as well. What a password costs is for the attack
    /// on logins to show; the others need only their accounts.
    private static func settings(for attack: Attack) -> String {
        (attack.name == Attack.logins.name ? "" : LocalCluster.cheapPasswords) + #","limits":{"limit_loopback":1}"#
    }

    /// Messages a second, of all ordinary senders together.
    let rate: Double
    /// Of each turn without the attack, and of each with it.
    let seconds: Double
    /// Whether the attacker has the same priority as the nodes.
    let attackerCompetes: Bool
    let rule = AbuseRule()

    /// Runs the attack on three new nodes. Their directory is removed unless the rule was broken.
    func suffer(_ attack: Attack, in directory: String) async throws -> AbuseResult {
        let nodes = try await TortureNodes.start(
            directory: directory, nodes: 3, settings: Self.settings(for: attack), program: RoostProgram.path())
        do {
            let load = BenchLoad(
                settings: try await TortureRun.load(nodes.local, seed: .random(in: 1...999_999_999), rate: rate))
            let attacker = Attacker(
                nodes: nodes.local.nodes, others: load.settings.users.compactMap { UserID($0.userID) },
                competes: attackerCompetes)
            let shutDown = {
                await attacker.shutDown()
                await load.shutDown()
            }
            let result = try await ensuring(shutDown) { try await measure(attack, attacker, load, nodes) }
            if result.broken(rule).isEmpty { nodes.remove() } else { nodes.end() }
            return result
        } catch {
            nodes.end()
            throw error
        }
    }

    private func measure(
        _ attack: Attack, _ attacker: Attacker, _ load: BenchLoad, _ nodes: TortureNodes
    ) async throws -> AbuseResult {
        try await load.open(load.settings.plan.endpoints, within: 60)
        try await load.startSending(now: BenchLoop.now)
        let watch = NodeWatch(nodes.local)
        let bystander = try Bystander(load.settings)
        return try await withThrowingTaskGroup(of: Void.self) { group in
            group.addTask { await watch.run() }
            group.addTask { await bystander.run() }
            defer { group.cancelAll() }
            let step = try await attacker.prepare(attack)
            try await Task.sleep(for: .seconds(Self.settleSeconds))

            var result = AbuseResult(attack: attack.name, isJudgedByLoopShare: attack.isJudgedByLoopShare)
            var calls = (alone: Bystander.Figures(), attacked: Bystander.Figures())
            var before: [UInt64] = []
            _ = (watch.take(), bystander.take())
            for _ in 0..<Self.turns {
                try await load.begin(phase: "alone", at: BenchLoop.now)
                result.alone.loopLoad +=
                    try await watch.loopLoad { try await Task.sleep(for: .seconds(seconds)) } / Double(Self.turns)
                let quiet = watch.take()
                if before.isEmpty { before = quiet.memoryBytes }
                result.alone.lateness = max(result.alone.lateness, quiet.lateness * 1_000)
                calls.alone.add(bystander.take())

                try await load.begin(phase: "attacked", at: BenchLoop.now)
                result.attacked.loopLoad +=
                    await watch.loopLoad { await attacker.perform(step, callers: attack.callers, seconds: seconds) }
                    / Double(Self.turns)
                try await Task.sleep(for: .seconds(Self.settleSeconds))
                let busy = watch.take()
                result.note(busy, before: before)
                calls.attacked.add(bystander.take())
                try nodes.local.checkAlive()
            }
            result.outcome = attacker.outcome
            try await load.stopSending()
            _ = try await load.answered(within: Self.drainSeconds)
            let drained = try await load.drain(within: Self.drainSeconds)
            try await result.note(load, drained: drained, calls)
            return result
        }
    }
}

extension AbuseResult {
    fileprivate mutating func note(_ nodes: NodeWatch.Figures, before: [UInt64]) {
        attacked.lateness = max(attacked.lateness, nodes.lateness * 1_000)
        deaths = nodes.deaths.reduce(0, +)
        silences += nodes.silences
        for (before, now) in zip(before, nodes.memoryBytes) where now > before {
            grownMegabytes = max(grownMegabytes, Double(now - before) / 1_048_576)
        }
    }

    fileprivate mutating func note(
        _ load: BenchLoad, drained: Bool, _ calls: (alone: Bystander.Figures, attacked: Bystander.Figures)
    ) async throws {
        let (without, with) = (try await load.acceptLatency(in: "alone"), try await load.acceptLatency(in: "attacked"))
        (alone.p50, alone.p99, attacked.p50, attacked.p99) = (without.p50, without.p99, with.p50, with.p99)
        alone.callsP99 = BenchReport.Latency(calls.alone.took).p99
        attacked.callsP99 = BenchReport.Latency(calls.attacked.took).p99
        failures = calls.attacked.failures
        accepted = try await load.progress().accepted
        losses = try await load.faults()
        if !drained, losses.isEmpty { losses.append("some messages were not delivered in time") }
    }
}

extension BenchLoad {
    /// Of what was due in the phases of this name, the time until it was accepted.
    fileprivate func acceptLatency(in name: String) async throws -> BenchReport.Latency {
        var all = BenchPhase(name: name, from: 0)
        for phase in try await outcome().phases where phase.name == name { all.add(phase) }
        return BenchReport.Latency(all.accept)
    }
}
