import NIOCore
import RoostChat
import RoostCore
import RoostModel
import RoostNode
import RoostProtocol

/// Checks scheduled messages. A user schedules messages, and changes or deletes some of them just when they are due. At
/// the end, the conversation must agree with the results that the user got.
///
/// The class is `@unchecked Sendable` because only the simulation's one thread touches it.
final class ScheduleWatch: StoryWatch, @unchecked Sendable {
    /// What became of one scheduled message.
    struct History {
        /// The texts with which the message may arrive. If the set contains nil, the message is allowed not to arrive.
        var allowed: Set<String?>
        var dueAt: Int64
        var arrivals: [(text: String, sentAt: Int64)] = []

        var fault: String? {
            if arrivals.count > 1 { return "came \(arrivals.count) times" }
            if !allowed.contains(arrivals.first?.text) {
                return arrivals.first.map { "came as \($0.text)" } ?? "is lost"
            }
            return arrivals.contains { $0.sentAt < dueAt } ? "came early" : nil
        }
    }

    static let rules: [PlantedRule] = []
    static func isPart(of seed: UInt64) -> Bool { seed > 8 && seed % 4 == 1 }
    static func switchOn(in configuration: inout ClusterConfig) {}

    private static let name: String = "scheduler"
    private static let maxMessages: Int = 24

    let cluster: SimulationCluster
    var generator: SeededGenerator
    var pending: Int = 0
    private let user: UserID = UserID(foldedUsername: ScheduleWatch.name)
    private let group: ConversationID
    private var hasBegun: Bool = false
    private var isHealed: Bool = false
    private var histories: [MessageID: History] = [:]
    private var verdict: [Breach]?

    init(_ workload: Workload, seed: UInt64) {
        cluster = workload.cluster
        generator = SeededGenerator(seed: seed ^ 0x5c4e_d01e)
        group = ConversationID(.version4(using: &generator))
    }

    func act() {
        // The final check needs the conversation's whole history, which retention would shorten.
        guard cluster.configuration.durability.retentionSeconds == 0, !exchange(&hasBegun, with: true) else { return }
        apply([.account(named: Self.name), .group(group, of: [user])]) { $0.scheduleNext() }
    }

    func heal() { isHealed = true }

    func missing(of _: [SimulationDevice]) -> [Breach] {
        guard hasBegun, verdict == nil else { return verdict ?? [] }
        if pending == 0 { readOutcome() }
        return [Breach(.scheduled, "scheduled messages still wait, or have failed")]
    }

    private func scheduleNext() {
        guard histories.count < Self.maxMessages, !isHealed else { return }
        let key = ScheduledMessage.Key(sender: user, conversation: group, id: MessageID(.version4(using: &generator)))
        let began = cluster.executor.now
        let delay = UInt64.random(in: 0...1_000_000_000, using: &generator)
        let time = SimulationClock.begin + Int64((began + delay) / 1_000)
        histories[key.id] = History(allowed: ["1"], dueAt: time)
        put("1", key, at: time) { watch, _ in
            // A slow request may have been retried, and its first attempt could still arrive and undo a change. So such
            // a message is left unchanged.
            guard watch.cluster.executor.now - began < 1_000_000_000 else { return watch.scheduleNext() }
            watch.pending += 1
            watch.cluster.executor.schedule(after: 2 * delay) { [weak watch] in
                watch?.pending -= 1
                watch?.change(key, at: time)
                watch?.scheduleNext()
            }
        }
    }

    private func change(_ key: ScheduledMessage.Key, at time: Int64) {
        if Bool.random(using: &generator) {
            // Both texts stay allowed if the change seems too late: a retried request also gets that result when its
            // own first attempt succeeded, and the message was then sent.
            return put("2", key, at: time) { $0.histories[key.id]?.allowed = $1 ? ["2"] : ["1", "2"] }
        }
        ask { node in
            await Self.isInTime { try await node.unschedule(key) }
        } then: {
            if $1 { $0.histories[key.id]?.allowed = [nil] }
        }
    }

    private func put(
        _ text: String, _ key: ScheduledMessage.Key, at time: Int64, then next: @escaping (ScheduleWatch, Bool) -> Void
    ) {
        let send = SendCommand(ClientSend(id: nil, conversation: nil, content: ByteBuffer(string: text)), key)
        ask({ node in await Self.isInTime { _ = try await node.schedule(send, at: time) } }, then: next)
    }

    /// Runs a request about a scheduled message. Returns true if it succeeded, false if the message had already been
    /// sent, and nil if the outcome is unknown.
    private static func isInTime(_ request: () async throws -> Void) async -> Bool? {
        do {
            try await request()
            return true
        } catch {
            return error as? Rejection == .idReused ? false : nil
        }
    }

    private func readOutcome() {
        let read = HistoryRead(of: group, for: user, before: nil, after: 0, limit: 100)
        // If most clocks are far behind, so is the cluster's time, and a message may rightly wait beyond the end of the
        // run.
        let clocks = cluster.running.values.map { $0.clock.wall() }.sorted()
        let horizon = clocks.prefix((clocks.count + 1) / 2).last.map { $0 + 30_000_000 } ?? .max
        ask { [user, group] node -> (waiting: [ScheduledMessage], sent: [Message])? in
            guard let waiting = try? await node.read(ScheduledRead(of: user, in: group)).get(),
                waiting.allSatisfy({ $0.failure == nil && $0.dueAt > horizon })
            else { return nil }
            return try? await (waiting, node.read(read).get())
        } then: { watch, found in
            for row in found.waiting {
                watch.histories[row.key.id]?.arrivals.append((String(buffer: row.send.content), row.dueAt))
            }
            for message in found.sent {
                watch.histories[message.id]?.arrivals.append((String(buffer: message.content), message.sentAt))
            }
            watch.verdict = watch.histories.compactMap { id, history in history.fault.map { "\(id) \($0)" } }.sorted()
                .map { Breach(.scheduled, $0) }
        }
    }
}

extension Promise {
    /// A scheduled message arrives exactly once, with its latest text and not before its time, unless it was deleted.
    static let scheduled: Self = Self(rawValue: "scheduled")
}
