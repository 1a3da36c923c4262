import RoostChat
import RoostCore
import RoostModel
import RoostNode
import RoostProtocol

/// Checks the life of one open group in the simulator. A colleague reads it without joining, a team's admin who is no
/// member closes it, and its owner makes it private. No step is ever undone, so a command that is applied late does no
/// harm.
///
/// The class is `@unchecked Sendable` because only the simulation's single thread uses it.
final class OpenGroupWatch: StoryWatch, @unchecked Sendable {
    static let rules: [PlantedRule] = []

    static func isPart(of seed: UInt64) -> Bool { seed > 8 && seed % 8 == 6 }
    static func switchOn(in configuration: inout ClusterConfig) {}

    let cluster: SimulationCluster
    private let history: HistoryWatch
    var generator: SeededGenerator
    var pending: Int = 0
    private let group: ConversationID
    private let owner: UserID = UserID(foldedUsername: "project-owner")
    private let admin: UserID = UserID(foldedUsername: "project-admin")
    private let reader: UserID = UserID(foldedUsername: "project-reader")
    private let banned: UserID = UserID(foldedUsername: "project-banned")
    private var device: SimulationDevice?
    private var hasBegun: Bool = false
    private var hasEnded: Bool = false

    init(_ workload: Workload, seed: UInt64) {
        cluster = workload.cluster
        history = workload.history
        generator = SeededGenerator(seed: seed ^ 0x6f70_656e)
        group = ConversationID(.version4(using: &generator))
    }

    func act() {
        guard !hasBegun else { return }
        hasBegun = true
        var creation = CreateConversationCommand(id: group, type: .group, name: "project", creator: owner, members: [])
        creation.setup = GroupSetup(rules: RulesChange(visibility: .open, history: .all))
        let accounts = ["owner", "admin", "reader", "banned"].map { Command.account(named: "project-\($0)") }
        let ban = RestrictCommand(conversation: group, actor: owner, users: [banned], .ban)
        apply((accounts + [Command(creation), Command(ban)])[...]) { $0.write() }
    }

    func heal() { device?.hurry() }

    func missing(of _: [SimulationDevice]) -> [Breach] {
        (device?.breaches ?? [])
            + (hasEnded || !hasBegun ? [] : [Breach(.available, "the open group's calls do not end")])
    }

    // MARK: The steps of the scenario

    private func write() {
        let device = SimulationDevice(user: owner, device: DeviceID(validated: "phone"), cluster: cluster)
        self.device = device
        device.connect()
        device.onAccepted = { [weak self] _, _, _ in self?.browse() }
        device.send(to: group, "the password")
    }

    private func browse() {
        device?.onAccepted = { [history] _, _, _ in history.broke(.access, "a closed group takes a message") }
        expectMessages(0, for: banned, with: .browse) {
            $0.expectMessages(0, for: $0.reader, with: .membership) {
                $0.expectMessages(1, for: $0.reader, with: .browse) { $0.close() }
            }
        }
    }

    private func close() {
        let closing = ChangeConversationCommand(group, by: admin, rules: RulesChange(isClosed: true))
        let hiding = ChangeConversationCommand(group, by: admin, rules: RulesChange(visibility: .private))
        expect(.rejected(.notMember), of: Command(closing)) {
            $0.expect(.rejected(.notAllowed), of: Command(hiding).with(.manage)) {
                $0.expect(.done, of: Command(closing).with(.manage)) { $0.knock() }
            }
        }
    }

    private func knock() {
        device?.send(to: group, "too late")
        expect(.rejected(.closed), of: Command(JoinCommand(group, as: reader))) {
            $0.expectMessages(1, for: $0.reader, with: .browse) { $0.hide() }
        }
    }

    private func hide() {
        let hiding = ChangeConversationCommand(group, by: owner, rules: RulesChange(visibility: .private))
        expect(.done, of: Command(hiding)) {
            $0.expectMessages(0, for: $0.reader, with: .browse) {
                $0.expectMessages(0, for: $0.admin, with: .manage) { $0.hasEnded = true }
            }
        }
    }

    // MARK: Commands and reads

    private func expect(_ wanted: CommandResult, of command: Command, then next: @escaping (OpenGroupWatch) -> Void) {
        insist(command) { watch, _, result in
            if result != wanted { watch.history.broke(.access, "\(command) gets \(result), not \(wanted)") }
            next(watch)
        }
    }

    private func expectMessages(
        _ wanted: Int, for user: UserID, with rights: OpenGroupRights, then next: @escaping (OpenGroupWatch) -> Void
    ) {
        let read = HistoryRead(of: group, for: user, before: nil, after: nil, limit: 10).with(rights)
        ask { node -> Int? in
            switch await node.read(read) {
            case .success(let messages): messages.count
            case .failure(let rejection): rejection == .unavailable ? nil : 0
            }
        } then: { watch, count in
            if count != wanted {
                watch.history.broke(.access, "\(count) messages of an open group are read with \(rights)")
            }
            next(watch)
        }
    }
}
