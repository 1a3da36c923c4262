import NIOCore
import RoostChat
import RoostCore
import RoostModel
import RoostNode
import RoostProtocol

/// Checks that changes other than messages reach connected devices. Users change their profiles and settings, and
/// create groups, during the faults. Afterwards their devices must show the same as newly signed-in devices, and be
/// notified of a message exactly if their user's settings say so.
///
/// The class is `@unchecked Sendable` because only the simulation's one thread touches it.
final class NewsWatch: WorkloadWatch, @unchecked Sendable {
    static let rules: [PlantedRule] = []
    static let patienceSeconds: Int = 10

    /// Chooses seeds that `RevisionWatch` does not use, because both checkers set the devices' one handler for frames.
    static func isPart(of seed: UInt64) -> Bool { seed > 8 && (2...5).contains(seed % 11) }

    let cluster: SimulationCluster
    var generator: SeededGenerator
    private let workload: Workload
    private var clients: [NewsClient] = []
    private var groupsMade = 0
    /// The test message that is sent once all devices are up to date, and the users who must be notified of it.
    private var probe: (conversation: ConversationID, seq: UInt64, notified: Set<UserID>)?

    init(_ workload: Workload, seed: UInt64) {
        self.workload = workload
        cluster = workload.cluster
        generator = SeededGenerator(seed: StableHash.mix(seed ^ 0x6e657773))
    }

    private var users: [UserID] { Set(workload.devices.map(\.user)).sorted() }

    func begin() {
        for device in workload.devices where clients.isEmpty || random(0...1) == 0 {
            clients.append(NewsClient(device, in: cluster, usesOverview: random(0...2) > 0))
            device.disconnect()
        }
    }

    func act() {
        guard random(0...7) == 0, let user = pick(users) else { return }
        let text = "名 \(random(0...999))"
        switch random(0...5) {
        case 0, 1: change(.profile(ProfileChange(name: text)), of: user)
        case 2: change(.profile(ProfileChange(meta: "\"\(text)\"")), of: user)
        case 3: change(.notify(random(0...1) == 0 ? .all : .mentions), of: user)
        case 4: change(.hidesLastSeen(random(0...1) == 0), of: user)
        default:
            guard groupsMade < 6 else { return }
            groupsMade += 1
            let group = Command.group(ConversationID(.version4(using: &generator)), of: users)
            ask {
                await $0.propose(group)
            } then: { _, _, _ in
            }
        }
    }

    func heal() {}

    /// Changes an account as the HTTP route does: first the account itself, then the partitions of the user's
    /// conversations. The node may die between the two steps.
    private func change(_ change: AccountChange, of user: UserID) {
        ask { node -> Bool in
            _ = await node.propose(Command(ChangeAccountCommand(user, change)))
            if change.touchesConversations { await node.touchConversations(of: user) }
            return true
        } then: { _, _, _ in
        }
    }

    func missing(of devices: [SimulationDevice]) -> [Breach] {
        let connected = clients.filter(\.device.isConnected)
        if probe == nil {
            let wrong = connected.flatMap(differences)
            guard wrong.isEmpty else { return wrong }
            sendProbe()
        }
        guard let probe else { return [Breach(.available, "no message can be sent after the faults")] }
        return connected.compactMap { client in
            let isNotified = client.notices[probe.conversation]?.contains(probe.seq) == true
            guard isNotified != probe.notified.contains(client.device.user) else { return nil }
            return Breach(.notices, "\(client.device.summary) was \(isNotified ? "" : "not ")notified")
        }
    }

    private func differences(of client: NewsClient) -> [Breach] {
        let wrong = client.fresh().map(client.facts.differences) ?? ["nothing can be loaded"]
        return wrong.prefix(2).map { Breach(.upToDate, "\(client.device.user) \(client.device.device): \($0)") }
    }

    private func sendProbe() {
        let id = ConversationID(.version4(using: &generator))
        let name: String? = random(0...2) == 0 ? nil : "probe"
        guard let sender = users.first, case .conversation? = cluster.propose(.group(id, of: users, name: name)),
            case .sent(_, let seq, _, _)? = cluster.propose(.send(text(), to: id, from: sender, using: &generator))
        else { return }
        // A small group without a name notifies as a direct chat does, whatever the account's level is.
        let isGroupChat = name == nil && users.count <= 9
        let notified = users.dropFirst().filter {
            isGroupChat || (cluster.read(AccountRead($0)) ?? nil)?.quiet.level == .all
        }
        probe = (id, seq, Set(notified))
        // The wait gives a wrong notice time to arrive too.
        cluster.run(milliseconds: 2_000)
    }
}

extension Promise {
    /// A device that has stayed connected shows the same as a newly signed-in device.
    static let upToDate: Self = Self(rawValue: "up-to-date")
    /// Without a fault, a session gets a `notice` for a message exactly if its user wants to be notified of it.
    static let notices: Self = Self(rawValue: "notices")
}
