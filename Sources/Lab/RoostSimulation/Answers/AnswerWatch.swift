import NIOCore
import RoostChat
import RoostCore
import RoostModel
import RoostNode
import RoostProtocol

/// Checks streamed answers (bots' messages that arrive in pieces) in the simulator. One bot streams an answer until the
/// injected faults end, and loses some of its pieces. Another bot dies in the middle of its answer. Two users read both
/// answers, and one of them keeps reconnecting.
///
/// The class is `@unchecked Sendable` because only the simulation's single thread uses it.
final class AnswerWatch: StoryWatch, @unchecked Sendable {
    static let rules = [
        PlantedRule("pieces-skipped", .piecesSkipped, .mixed, "a session's pieces of an answer have no gaps"),
        PlantedRule("answers-not-resumed", .answersNotResumed, .mixed, "a new leader ends a dead bot's answer"),
    ]

    /// How long the simulation waits for this check to pass. It must outlast the minute for which a leader waits before
    /// it ends the answer of a silent bot.
    static var patienceSeconds: Int { 120 }
    static func isPart(of seed: UInt64) -> Bool { seed % 4 == 3 }
    static func switchOn(in configuration: inout ClusterConfig) {}

    private static let names = ["writing-bot", "dying-bot", "reader", "commuter"]

    let cluster: SimulationCluster
    var generator: SeededGenerator
    var pending = 0
    private let room: ConversationID
    private var hasBegun = false
    private var isHealed = false
    private var bots: [SimulationBot] = []
    private var readers: [SimulationDevice] = []

    init(_ workload: Workload, seed: UInt64) {
        cluster = workload.cluster
        // The seed is altered so that this checker's random ids differ from those of the other checkers.
        generator = SeededGenerator(seed: StableHash.mix(seed))
        room = ConversationID(.version4(using: &generator))
    }

    func act() {
        guard !hasBegun else { return }
        hasBegun = true
        let users = Self.names.map { UserID(foldedUsername: $0) }
        apply((Self.names.map(Command.account) + [.group(room, of: users)])[...]) { $0.begin(users) }
    }

    func heal() { isHealed = true }

    private func begin(_ users: [UserID]) {
        let devices = users.map { SimulationDevice(user: $0, device: DeviceID(validated: "app"), cluster: cluster) }
        for device in devices {
            device.wantsStreams = true
            device.connect()
        }
        bots = devices.prefix(2).map { SimulationBot($0, in: room) }
        readers = Array(devices.suffix(2))
        step()
    }

    private func step() {
        let writing = bots[0]
        let dying = bots[1]
        if dying.seq != nil, dying.device.reconnects {
            dying.append("يموت ")
            dying.device.reconnects = dying.text.count < 20
            if !dying.device.reconnects { dying.device.disconnect() }
        }
        let roll = Int.random(in: 0..<40, using: &generator)
        if roll == 0 { readers[1].disconnect() }
        if writing.seq != nil { writing.append("答\(roll) ", isLost: roll < 4) }
        if isHealed, writing.seq != nil, !dying.device.reconnects { return writing.finish() }
        cluster.executor.schedule(after: 200_000_000) { [weak self] in self?.step() }
    }

    func missing(of _: [SimulationDevice]) -> [Breach] {
        guard !bots.isEmpty else { return hasBegun ? [Breach(.available, "the bots' calls do not end")] : [] }
        let flaws = readers.flatMap { reader in
            zip(bots, [false, true]).compactMap { flaw(of: $0, hasDied: $1, at: reader) }
        }
        return flaws.map { Breach(.answers, $0) } + (readers + bots.map(\.device)).flatMap(\.breaches)
    }

    private func flaw(of bot: SimulationBot, hasDied: Bool, at reader: SimulationDevice) -> String? {
        guard let seq = bot.seq else { return "an answer is not accepted: \(bot.device.summary)" }
        if !reader.sessions.allSatisfy({ $0.streamedText(of: seq).map(bot.text.hasPrefix) ?? false }) {
            return "the pieces of answer \(seq) have a gap, or are not the bot's"
        }
        // Retention may remove the message before its stream ends, so the final text is checked only without retention.
        guard cluster.configuration.durability.retentionSeconds == 0 else { return nil }
        guard let message = reader.message(seq, in: room), let text = JSONBody.text(of: message.content) else {
            return "answer \(seq) does not arrive: \(reader.summary)"
        }
        let stage = message.details?.stream
        // If the living bot was cut off for a minute, the leader has already ended its answer. The bot's last frame is
        // then an ordinary edit, so any stage but `open` is right.
        let isRight = hasDied ? stage == .interrupted && bot.text.hasPrefix(text) : stage != .open && text == bot.text
        return isRight ? nil : "answer \(seq) ends as \(String(describing: stage)) with \(text.utf8.count) bytes"
    }
}

extension Promise {
    /// While an answer is streamed, readers see a prefix of its text. In the end they have the whole text, or a message
    /// that is marked as interrupted.
    static let answers = Self(rawValue: "answers")
}
