import RoostChat
import RoostCore
import RoostModel
import RoostNode

/// Checks invites to sign up, open groups and the directory in the simulator. Strangers race for one invite, and a
/// revoked invite is tried too. Users then try to join four groups: an open one, a private one, one that was open and
/// is private again, and an open one that everybody has left. The founder of the last two has left them, so a late
/// repetition of the command that opened them does no harm.
///
/// The class is `@unchecked Sendable` because only the simulation's single thread uses it.
final class AdmissionWatch: StoryWatch, @unchecked Sendable {
    static let rules = [
        PlantedRule("sign-ups-uncounted", .signUpsUncounted, .mixed, "no more than max_uses users sign up"),
        PlantedRule("revoked-sign-up-forgotten", .revokedSignUpForgotten, .mixed, "a revoked invite stays revoked"),
        PlantedRule("private-joined", .privateJoined, .mixed, "nobody joins a private group uninvited"),
        PlantedRule("open-to-banned", .openToBanned, .mixed, "a banned user stays out of an open group"),
        PlantedRule("closed-stays-listed", .closedStaysListed, .mixed, "the directory lists only open groups"),
    ]

    static func isPart(of seed: UInt64) -> Bool { AccessWatch.isPart(of: seed) }
    static func switchOn(in configuration: inout ClusterConfig) {}

    private static let maxUses = 2
    private static let names = ["founder", "outcast"] + (1...4).map { "stranger-\($0)" }

    let cluster: SimulationCluster
    var generator: SeededGenerator
    var pending = 0
    private let history: HistoryWatch
    private let founder = UserID(foldedUsername: "founder")
    private let outcast = UserID(foldedUsername: "outcast")
    private let strangers = AdmissionWatch.names.dropFirst(2).map { UserID(foldedUsername: $0) }
    private var hasBegun = false
    private var signedUp = 0
    /// The number of members that the directory should list for each group.
    private var expected: [ConversationID: Int] = [:]
    /// The numbers of members that the directory has listed. It is nil until the directory has been read.
    private var listed: [ConversationID: Int]?

    init(_ workload: Workload, seed: UInt64) {
        cluster = workload.cluster
        history = workload.history
        // The seed is altered so that this checker's random ids differ from those of the other checkers.
        generator = SeededGenerator(seed: ~seed)
    }

    func act() {
        guard !hasBegun else { return }
        hasBegun = true
        raceToSignUp()
        revokeSignUp()
        apply(Self.names.map(Command.account)[...]) { $0.tryGroups() }
    }

    func heal() {}

    func missing(of _: [SimulationDevice]) -> [Breach] {
        guard pending == 0 else { return [Breach(.available, "the strangers' calls do not end")] }
        guard let listed else {
            readDirectory()
            return [Breach(.available, "the directory does not answer")]
        }
        var found: [Breach] = []
        if signedUp != Self.maxUses { found.append(Breach(.signUp, "an invite has admitted \(signedUp) users")) }
        if listed != expected {
            let shown = [listed, expected].map { $0.map { "\($0.key) of \($0.value)" }.sorted() }
            found.append(Breach(.directory, "the directory lists \(shown[0]), not \(shown[1])"))
        }
        return found
    }

    // MARK: Signing up

    private func raceToSignUp() {
        let invite = Invite(id: InviteID(.version4(using: &generator)), createdAt: 0, maxUses: UInt32(Self.maxUses))
        apply([change(.create(invite))]) { watch in
            for user in watch.strangers {
                let use = Command(UseSignUpInviteCommand(invite.id, for: user))
                watch.insist(use) { watch, _, result in
                    if result == .done { watch.signedUp += 1 }
                    watch.expect(result == .done ? .done : .rejected(.inviteEnded), of: use, .signUp)
                }
            }
        }
    }

    /// Checks that a revoked invite admits nobody, even if it is created again after the revocation, as a repeated
    /// import would do.
    private func revokeSignUp() {
        let invite = Invite(id: InviteID(.version4(using: &generator)), createdAt: 0)
        let uses = [founder, outcast].map { Command(UseSignUpInviteCommand(invite.id, for: $0)) }
        apply([change(.create(invite)), uses[0], change(.revoke(invite.id)), change(.create(invite))]) { watch in
            for use in uses { watch.expect(.rejected(.unknownInvite), of: use, .signUp) }
        }
    }

    private func change(_ step: ChangeInvitesCommand.Step) -> Command {
        Command(ChangeInvitesCommand(of: nil, by: ChangeMembersCommand.theOperator, step))
    }

    // MARK: Groups

    private func tryGroups() {
        found(.open) { watch, group in
            watch.expected[group] = 1 + watch.strangers.count
            let ban = RestrictCommand(conversation: group, actor: watch.founder, users: [watch.outcast], .ban)
            watch.apply([Command(ban)]) { watch in
                watch.expect(.rejected(.banned), of: Command(JoinCommand(group, as: watch.outcast)), .openGroups)
                for user in watch.strangers {
                    watch.expect(.done, of: Command(JoinCommand(group, as: user)), .openGroups)
                }
            }
        }
        found(.private) { watch, group in watch.expectShut(group) }
        found(.open) { watch, group in
            let heir = watch.strangers[0]
            let closing = ChangeConversationCommand(group, by: heir, rules: RulesChange(visibility: .private))
            watch.apply([Command(JoinCommand(group, as: heir)), watch.leaving(group), Command(closing)]) {
                $0.expectShut(group)
            }
        }
        found(.open) { watch, group in watch.apply([watch.leaving(group)]) { $0.expectShut(group) } }
    }

    private func found(
        _ visibility: ConversationRules.Visibility, then next: @escaping (AdmissionWatch, ConversationID) -> Void
    ) {
        let group = ConversationID(.version4(using: &generator))
        let creation = CreateConversationCommand(id: group, type: .group, name: nil, creator: founder, members: [])
        let change = ChangeConversationCommand(group, by: founder, rules: RulesChange(visibility: visibility))
        apply([Command(creation), Command(change)]) { next($0, group) }
    }

    private func leaving(_ group: ConversationID) -> Command {
        Command(ChangeMembersCommand(conversation: group, actor: founder, users: [founder], action: .remove))
    }

    private func expectShut(_ group: ConversationID) {
        expect(.rejected(.unknownConversation), of: Command(JoinCommand(group, as: outcast)), .openGroups)
    }

    private func readDirectory() {
        let partitions = PartitionSet(count: cluster.configuration.partitions).all
        let read = DirectoryRead(named: "", for: outcast, after: nil, limit: 100)
        ask { node -> [Listing]? in
            let found = await node.gather(from: partitions) { _ in read }
            return found.failure == nil ? found.value.flatMap(\.answer) : nil
        } then: { watch, listings in
            watch.listed = Dictionary(listings.map { ($0.id, Int($0.memberCount)) }, uniquingKeysWith: +)
        }
    }

    private func expect(_ wanted: CommandResult, of command: Command, _ promise: Promise) {
        insist(command) { watch, _, result in
            if result != wanted { watch.history.broke(promise, "\(command) gets \(result), not \(wanted)") }
        }
    }
}

extension Promise {
    /// An invite to sign up admits exactly `maxUses` different users, and nobody once it is revoked.
    static let signUp = Self(rawValue: "sign-up")
    /// Anybody who is not banned can join an open group, and nobody can join a private group uninvited.
    static let openGroups = Self(rawValue: "open-groups")
    /// The directory lists exactly the open groups that have members.
    static let directory = Self(rawValue: "directory")
}
