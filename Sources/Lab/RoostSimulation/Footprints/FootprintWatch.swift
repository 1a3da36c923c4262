import RoostChat
import RoostCore
import RoostModel
import RoostNode
internal import RoostProtocol

/// Checks *footprints*: the sets of partitions in which each user is or was a member of a conversation.
///
/// The run's ordinary users are soon members in every partition. So this checker adds visitors, who connect without any
/// conversation and then write to each other, which makes their footprints grow during the faults.
///
/// The class is `@unchecked Sendable` because only the simulation's one thread touches it.
final class FootprintWatch: FeatureWatch, @unchecked Sendable {
    static let rules = [
        PlantedRule("footprint-noted-late", .footprintNotedLate, .mixed, "a footprint is noted before a membership"),
        PlantedRule(
            "footprint-not-announced", .footprintNotAnnounced, .mixed, "sessions hear of their user's new partitions"),
    ]

    static func isPart(of seed: UInt64) -> Bool { seed % 2 == 1 }
    static func switchOn(in configuration: inout ClusterConfig) {}

    private static let maxVisitors = 24

    private let cluster: SimulationCluster
    private let history: HistoryWatch
    private var generator: SeededGenerator
    private var invited = 0
    private var visitors: [(name: String, device: SimulationDevice)] = []
    private var sent: [(id: MessageID, from: SimulationDevice, to: SimulationDevice)] = []

    init(_ workload: Workload, seed: UInt64) {
        cluster = workload.cluster
        history = workload.history
        generator = SeededGenerator(seed: seed)
    }

    func act() {
        switch Int.random(in: 0...9, using: &generator) {
        case 0 where invited < Self.maxVisitors: invite()
        case 1, 2: meet()
        default: break
        }
    }

    /// Lets some visitors arrive and write to each other only after the faults. After a fault, nodes ask the
    /// partitions' leaders again for their sessions' messages. That would hide a bug in which a session is never told
    /// that its user has joined a conversation in another partition.
    func heal() {
        for visitor in visitors { visitor.device.hurry() }
        for step in 1...UInt64(8) {
            cluster.executor.schedule(after: step * 1_000_000_000) { [weak self] in
                if step <= 4 { self?.invite() } else { self?.meet() }
            }
        }
    }

    func missing(of devices: [SimulationDevice]) -> [Breach] {
        let lacking = sent.compactMap { id, sender, receiver -> Breach? in
            guard let result = sender.accepted[id] else {
                return Breach(.available, "a visitor's send is not accepted: \(sender.summary)")
            }
            let conversation = result.conversation
            let seq = result.seq
            guard receiver.message(seq, in: conversation) == nil,
                !receiver.skipped.contains(where: { $0.conversation == conversation && $0.from <= seq && seq <= $0.to })
            else { return nil }
            return Breach(.atLeastOnce, "a visitor lacks \(seq) of \(conversation): \(receiver.summary)")
        }
        return lacking.prefix(3) + visitors.flatMap(\.device.breaches)
    }

    private func ask<T: Sendable>(
        _ body: @escaping @Sendable (Node) async -> T, then end: @escaping @Sendable (T) -> Void
    ) {
        let running = cluster.nodeIDs.filter { cluster.running[$0] != nil }
        if let node = running.randomElement(using: &generator) { cluster.ask(node, body, then: end) }
    }

    private func invite() {
        invited += 1
        let name = "visitor-\(invited)"
        let user = UserID(foldedUsername: name)
        ask {
            await $0.propose(.account(named: name))
        } then: { [weak self] result in
            guard let self, case .created = result else { return }
            let device = SimulationDevice(user: user, device: DeviceID(validated: "phone"), cluster: cluster)
            device.onAccepted = { [weak self] sender, _, result in self?.check(result.conversation, of: sender.user) }
            visitors.append((name, device))
            device.connect()
        }
    }

    /// Lets two of the four newest connected visitors write to each other, because their footprints are the smallest.
    private func meet() {
        let pair = visitors.filter { !$0.device.sessions.isEmpty }.suffix(4).shuffled(using: &generator).prefix(2)
        guard pair.count == 2, let sender = pair.first?.device, let (name, receiver) = pair.last else { return }
        sent.append((sender.send(toUser: name, "hello"), sender, receiver))
    }

    /// Checks that the sender's footprint, when read after a message was accepted, contains that message's partition.
    private func check(_ conversation: ConversationID, of user: UserID) {
        let partition = cluster.partition(of: conversation)
        ask {
            await $0.footprint(of: user)
        } then: { [history] footprint in
            if !footprint.contains(partition) { history.broke(.footprints, "\(user) lacks partition \(partition)") }
        }
    }
}

extension Promise {
    /// A user's footprint contains every partition in which the user is a member of a conversation.
    static let footprints = Self(rawValue: "footprints")
}
