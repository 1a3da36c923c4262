internal import NIOCore
internal import RoostChat
internal import RoostCore
package import RoostModel
internal import RoostNode
internal import RoostProtocol

/// Checks messages with buttons. The simulated users send such messages, and several devices press a button at the same
/// time, each through the node to which it is connected.
///
/// The class is `@unchecked Sendable` because only the simulation's one thread touches it.
final class ButtonWatch: WorkloadWatch, @unchecked Sendable {
    private typealias Place = ChangeWatch.Place

    static let rules: [PlantedRule] = []

    let cluster: SimulationCluster
    var generator: SeededGenerator
    private let workload: Workload
    private var unaccepted: [MessageID: Bool] = [:]
    private var questions: [(place: Place, asker: SimulationDevice, record: PressRecord)] = []
    /// For each press, the index in `questions` of the message that it targets, and who pressed which button.
    private var presses: [MessageID: (question: Int, press: Buttons.Pressed)] = [:]
    /// How many of `questions` have had their final check after the faults.
    private var judged: Int = 0

    init(_ workload: Workload, seed: UInt64) {
        self.workload = workload
        cluster = workload.cluster
        generator = SeededGenerator(seed: StableHash.mix(seed ^ 0x6275))
    }

    func begin() {
        for device in workload.devices {
            device.onAnswered.append { [weak self] in self?.noteOutcome($1, $2, at: $0) }
            device.features.append(ButtonPress.feature)
            device.disconnect()
        }
    }

    func act() {
        guard let last = questions.indices.last, random(0...2) > 0 else { return askSomething() }
        for _ in 0..<random(2...3) {
            guard let device = pick(workload.devices), device !== questions[last].asker, workload.mayChange(device)
            else { continue }
            let place = questions[last].place
            let button = random(0...1) == 0 ? "yes" : "no"
            let id = device.change(
                place.conversation, place.seq, .extended(ExtensionChange(ButtonPress(button, revision: nil))))
            presses[id] = (last, Buttons.Pressed(button, by: device.user))
        }
    }

    func heal() {}

    private func askSomething() {
        guard let device = pick(workload.devices), let group = pick(workload.groups), device.outbox.count < 60 else {
            return
        }
        var details = MessageDetails()
        details.buttons = Buttons([.init("はい", id: "yes"), .init("нет", id: "no")], isOnce: random(0...2) > 0)
        unaccepted[device.send(ClientSend(id: nil, conversation: group, content: text(), details: details))] =
            details.buttons?.isOnce
    }

    private func noteOutcome(_ id: MessageID, _ outcome: SimulationDevice.Outcome, at device: SimulationDevice) {
        guard case .accepted(let result) = outcome else { return }
        if let isOnce = unaccepted.removeValue(forKey: id) {
            questions.append(
                (Place(conversation: result.conversation, seq: result.seq), device, PressRecord(isOnce: isOnce)))
        } else if let (question, press) = presses[id] {
            cluster.note("\(device.user) has pressed \(press.button)")
            questions[question].record.accepted.append(.init(id: id, seq: result.seq, press: press))
        }
    }

    func missing(of devices: [SimulationDevice]) -> [Breach] {
        for (place, asker, known) in questions.dropFirst(judged) {
            guard let user = pick(workload.regulars) else { break }
            let read = HistoryRead(
                of: place.conversation, for: user, before: place.seq + 1, after: place.seq - 1, limit: 1)
            guard let found = self.await({ node in try? read.result(await node.read(read.request, of: nil)).get() })
            else {
                return [Breach(.available, "the message \(place) cannot be read")]
            }
            var record = known
            record.shown = found.first?.details?.buttons
            record.delivered = asker.sessions.flatMap(\.messages).compactMap { event in
                guard event.conversation == place.conversation, event.change?.target == place.seq else { return nil }
                return event.change?.pressedButton.map {
                    .init(id: event.id, seq: event.seq, press: .init($0, by: event.sender))
                }
            }
            // The sender need not have received every press: users who leave a group are not told of changes while they
            // are out, and a device that was away too long may have lost some to retention.
            record.isOwedAll =
                workload.regulars.contains(asker.user) && asker.skipped.isEmpty && devices.contains { $0 === asker }
            if let flaw = record.flaw {
                workload.history.broke(.buttons, "\(place.conversation) \(place.seq): \(flaw)")
            }
            judged += 1
        }
        return []
    }
}

/// The accepted and delivered presses of one message's buttons, which `flaw` checks for consistency.
package struct PressRecord {
    package struct Event: Equatable {
        var id: MessageID
        var seq: UInt64
        var press: Buttons.Pressed

        package init(id: MessageID, seq: UInt64, press: Buttons.Pressed) {
            self.id = id
            self.seq = seq
            self.press = press
        }
    }

    private let isOnce: Bool
    package var accepted: [Event] = []
    /// The presses that were delivered to the device that sent the message.
    package var delivered: [Event] = []
    package var isOwedAll: Bool = true
    /// The buttons as the conversation's history shows them, or nil if the message is gone.
    package var shown: Buttons?

    package init(isOnce: Bool) { self.isOnce = isOnce }

    package var flaw: String? {
        let all = accepted + delivered
        let count = Set(all.map(\.id)).count
        if Set(all.map(\.seq)).count != count { return "a press counts twice" }
        if isOnce, count > 1 { return "\(count) presses have won" }
        guard let shown else { return nil }
        if isOnce, let winner = all.first, shown.pressed != winner.press {
            return "it does not show the press that has won"
        }
        return isOwedAll && !accepted.allSatisfy(delivered.contains) ? "its sender lacks an accepted press" : nil
    }
}

extension Promise {
    /// Each accepted press counts once and reaches the message's sender. If the buttons are marked `once`, only one
    /// press is accepted.
    static let buttons: Self = Self(rawValue: "buttons")
}
