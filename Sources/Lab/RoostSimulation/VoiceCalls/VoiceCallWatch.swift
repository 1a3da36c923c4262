import NIOCore
import RoostChat
import RoostCore
import RoostModel
import RoostNode
import RoostProtocol

/// Checks voice calls, which this file simply names calls. Three users with two devices each call one another during
/// the faults. Both devices of a callee try to accept at once, and some users call back at the same moment.
///
/// The class is `@unchecked Sendable` because only the simulation's one thread touches it.
final class VoiceCallWatch: StoryWatch, @unchecked Sendable {
    static let rules: [PlantedRule] = [
        PlantedRule("last-answer-wins", .lastAnswerWins, .voiceCalls, "exactly one device takes a call", seconds: 8)
    ]

    static var scenario: Scenario? { .voiceCalls }
    /// How long the end of a run waits for all calls to end. A call that nobody accepts must first ring until it times
    /// out.
    static var patienceSeconds: Int { 90 }
    static func isPart(of seed: UInt64) -> Bool { true }
    static func switchOn(in configuration: inout ClusterConfig) {}

    private static let names: [String] = ["alexander", "elisha", "antonio"]

    let cluster: SimulationCluster
    var generator: SeededGenerator
    var pending: Int = 0
    private var phones: [SimulationPhone] = []
    private var isHealed: Bool = false

    init(_ workload: Workload, seed: UInt64) {
        // The seed is altered so that this checker generates other ids than the other checkers do.
        cluster = workload.cluster
        generator = SeededGenerator(seed: StableHash.mix(seed ^ 0x6361))
    }

    func begin() { apply(Self.names.map(Command.account)[...]) { $0.connect() } }
    func heal() { isHealed = true }

    // MARK: Calling

    private func connect() {
        for name in Self.names {
            for label in ["phone", "desk"] {
                let device = SimulationDevice(
                    user: UserID(foldedUsername: name), device: DeviceID(validated: label), cluster: cluster)
                phones.append(SimulationPhone(device, in: cluster))
                device.connect()
            }
        }
        step()
    }

    private func step() {
        cluster.executor.schedule(after: 250_000_000) { [weak self] in self?.step() }
        guard let phone = phones.randomElement(using: &generator) else { return }
        let roll = Int.random(in: 0..<10, using: &generator)
        if let call = phone.current {
            if isHealed || roll < 3 { return phone.say(.end(call.key)) }
            if roll == 3 { return phone.device.disconnect() }
            if call.state == .active { phone.say(.signal(call.key, ByteBuffer(string: "\"\(call.key.id)\""))) }
        } else if let call = phone.ringing {
            for own in phones where own.device.user == phone.device.user {
                let declines = roll < 2 && own === phone
                own.say(declines ? .decline(call.key, isBusy: false) : .answer(call.key, id: nil))
            }
        } else if !isHealed, let other = phones.randomElement(using: &generator) {
            start(from: phone, to: other)
            if roll < 3 { start(from: other, to: phone) }
        }
    }

    private func start(from phone: SimulationPhone, to other: SimulationPhone) {
        guard phone.device.user != other.device.user else { return }
        phone.say(.start(MessageID(.version4(using: &generator)), to: other.device.user.description, isVideo: false))
    }

    // MARK: Judging

    func missing(of _: [SimulationDevice]) -> [Breach] {
        guard !phones.isEmpty else { return [Breach(.available, "the callers' accounts are not made")] }
        let frames = phones.flatMap(\.frames)
        let byCall: [MessageID: [SimulationPhone.View]] = Dictionary(grouping: frames, by: \.key.id)
        let flaws: [String] = byCall.sorted { $0.key < $1.key }.compactMap { id, views in
            flaw(of: id, shownAs: views).map { "call \(id): \($0)" }
        }
        return (flaws + phones.flatMap(flaws(at:))).map { Breach(.voiceCalls, $0) } + phones.flatMap(\.device.breaches)
    }

    private func flaw(of id: MessageID, shownAs views: [SimulationPhone.View]) -> String? {
        let takers = Set(views.compactMap(\.taker))
        if takers.count > 1 { return "it is taken by \(takers.sorted())" }
        // The message that records the call is checked only without retention, which may remove it before it is
        // delivered.
        guard cluster.configuration.durability.retentionSeconds == 0, let call = views.first, call.callee != nil else {
            return nil
        }
        for phone in phones
        where [call.caller?.user, call.callee].contains(phone.device.user) && phone.device.skipped.isEmpty {
            let lines: [CallSummary.Outcome] = phone.lines.filter { $0.id == id }.compactMap {
                $0.details?.call?.outcome
            }
            guard lines.count == 1, views.allSatisfy({ $0.outcome ?? lines[0] == lines[0] }),
                takers.isEmpty || lines[0] == .answered
            else { return "\(phone.party) has the messages \(lines)" }
        }
        return nil
    }

    private func flaws(at phone: SimulationPhone) -> [String] {
        var flaws: [String] = phone.calls.filter { $0.state != .ended }.map { "\($0.key.id) does not end" }
        for call in phone.frames
        where call.callee != nil && ![call.caller?.user, call.callee].contains(phone.device.user) {
            flaws.append("it is told of the call \(call.key.id) of others")
        }
        for (key, data) in phone.signals {
            let isOwn: Bool =
                data.contains(key.id.description) && phone.frames.contains { $0.key == key && phone.isIn($0) }
            if !isOwn { flaws.append("it gets a signal of \(key.id), in which it is not") }
        }
        return flaws.map { "\(phone.party): \($0)" }
    }
}

extension Promise {
    /// At most one device accepts a call, only the call's two devices get its signals, and the call ends with exactly
    /// one message in the conversation.
    static let voiceCalls: Self = Self(rawValue: "voice-calls")
}
