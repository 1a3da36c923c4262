import RoostChat
import RoostCore
import RoostModel
import RoostNode
import RoostProtocol

/// Checks invites, bans, silencing and slow mode in the simulator, with one group (the "club") whose history newcomers
/// may read. More guests race for an invite than it admits. One user tries a revoked invite, one is banned, and one is
/// silenced. No restriction is ever lifted, so a command that is applied late does no harm.
///
/// The class is `@unchecked Sendable` because only the simulation's single thread uses it.
final class AccessWatch: StoryWatch, @unchecked Sendable {
    static let rules = [
        PlantedRule("uses-uncounted", .usesUncounted, .mixed, "an invite admits no more than max_uses"),
        PlantedRule("revoked-invite-kept", .revokedInviteKept, .mixed, "a revoked invite admits nobody"),
        PlantedRule("ban-ignored", .banIgnored, .mixed, "a banned user stays out"),
        PlantedRule("silence-ignored", .silenceIgnored, .mixed, "a silenced member cannot write"),
        PlantedRule("slow-mode-ignored", .slowModeIgnored, .mixed, "slow mode spaces a member's messages"),
        PlantedRule("history-replayed", .historyReplayed, .mixed, "history from before joining is not delivered"),
    ]

    static func isPart(of seed: UInt64) -> Bool { seed % 4 == 2 }
    static func switchOn(in configuration: inout ClusterConfig) {}

    private static let maxUses = 3
    private static let slowSeconds: UInt32 = 1

    let cluster: SimulationCluster
    private let history: HistoryWatch
    var generator: SeededGenerator
    private let club: ConversationID
    private let host = UserID(foldedUsername: "host")
    private let banned = UserID(foldedUsername: "banned")
    private let guests = (1...5).map { UserID(foldedUsername: "guest-\($0)") }
    private var hasBegun = false
    var pending = 0
    /// The seq (position in the conversation) of the message that the host sent before anybody joined.
    private var greeting: UInt64 = 0
    private var admitted = 0
    private var devices: [SimulationDevice] = []

    init(_ workload: Workload, seed: UInt64) {
        cluster = workload.cluster
        history = workload.history
        generator = SeededGenerator(seed: seed)
        club = ConversationID(.version4(using: &generator))
    }

    func act() {
        guard !hasBegun else { return }
        hasBegun = true
        let accounts = (["host", "banned"] + (1...5).map { "guest-\($0)" }).map(Command.account)
        let rules = RulesChange(history: .all, slowSeconds: Self.slowSeconds)
        let commands = [
            Command(CreateConversationCommand(id: club, type: .group, name: nil, creator: host, members: [])),
            Command(ChangeConversationCommand(club, by: host, rules: rules)),
            Command(RestrictCommand(conversation: club, actor: host, users: [banned], .ban)),
        ]
        apply((accounts + commands)[...]) { $0.greet() }
    }

    func heal() { for device in devices { device.hurry() } }

    func missing(of _: [SimulationDevice]) -> [Breach] {
        let waiting = devices.filter { !$0.outbox.isEmpty }.map { Breach(.available, "in the club: \($0.summary)") }
        let found = waiting + devices.flatMap(\.breaches)
        guard pending == 0, waiting.isEmpty else { return found + [Breach(.available, "the club's calls do not end")] }
        return found + (admitted == Self.maxUses ? [] : [Breach(.access, "an invite has admitted \(admitted) guests")])
    }

    // MARK: The steps of the scenario

    private func greet() {
        let device = connect(host)
        device.onAccepted = { [weak self] _, _, accepted in
            self?.greeting = accepted.seq
            self?.letIn()
        }
        device.send(to: club, "welcome")
    }

    private func letIn() {
        invite(maxUses: UInt32(Self.maxUses)) { watch, invite in
            watch.expect(.banned, of: JoinCommand(watch.club, as: watch.banned, by: invite)) { watch in
                for guest in watch.guests { watch.race(guest, for: invite) }
            }
        }
        invite(maxUses: nil) { watch, invite in
            let revocation = ChangeInvitesCommand(of: watch.club, by: watch.host, .revoke(invite))
            watch.apply([Command(revocation)]) {
                $0.expect(.unknownInvite, of: JoinCommand($0.club, as: $0.host, by: invite)) { _ in }
            }
        }
    }

    private func race(_ guest: UserID, for invite: InviteID) {
        let join = JoinCommand(club, as: guest, by: invite)
        insist(Command(join)) { watch, _, result in
            guard result == .done else { return }
            watch.admitted += 1
            let device = watch.connect(guest)
            device.onMessage = { [history = watch.history, greeting = watch.greeting] _, message in
                if message.seq <= greeting { history.broke(.access, "a newcomer is sent what came before them") }
            }
            if watch.admitted == 1 { watch.silence(device) } else { watch.chatter(device) }
        }
    }

    private func silence(_ device: SimulationDevice) {
        device.onAccepted = { [history] _, _, _ in history.broke(.access, "a silenced member writes") }
        apply([Command(RestrictCommand(conversation: club, actor: host, users: [device.user], .silence))]) {
            device.send(to: $0.club, "psst")
        }
    }

    private func chatter(_ device: SimulationDevice) {
        device.onAccepted = { [history] device, _, _ in
            let times = device.sent.compactMap { device.accepted[$0.id]?.sentAt }
            if zip(times, times.dropFirst()).contains(where: { $1 - $0 < Int64(Self.slowSeconds) * 1_000_000 }) {
                history.broke(.access, "messages in slow mode are too close, or out of order: \(times)")
            }
        }
        for number in 1...3 { device.send(to: club, "chatter \(number)") }
    }

    // MARK: Devices and commands

    private func connect(_ user: UserID) -> SimulationDevice {
        let device = SimulationDevice(user: user, device: DeviceID(validated: "phone"), cluster: cluster)
        devices.append(device)
        device.connect()
        return device
    }

    /// Creates an invite, and passes its id to `next`. Each attempt uses a new id, so that an attempt that is applied
    /// late cannot bring back a revoked invite.
    private func invite(maxUses: UInt32?, then next: @escaping (AccessWatch, InviteID) -> Void) {
        func attempt() -> Command {
            let invite = Invite(id: InviteID(.version4(using: &generator)), createdAt: 0, maxUses: maxUses)
            return Command(ChangeInvitesCommand(of: club, by: host, .create(invite)))
        }
        insist(attempt()) { watch, command, _ in
            if case .create(let invite) = command.as(ChangeInvitesCommand.self)?.step { next(watch, invite.id) }
        }
    }

    private func expect(_ refusal: Rejection, of join: JoinCommand, then next: @escaping (AccessWatch) -> Void) {
        insist(Command(join)) { watch, _, result in
            if result != .rejected(refusal) { watch.history.broke(.access, "a join gets \(result), not \(refusal)") }
            next(watch)
        }
    }
}

extension Promise {
    /// Users can join a conversation and write in it only if its invites and rules allow that.
    static let access = Self(rawValue: "access")
}
