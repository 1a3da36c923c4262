import NIOCore
import RoostChat
import RoostCore
import RoostModel
import RoostNode

/// Checks a team's security rules in the simulator. An authenticator's code, a recovery code and a password reset link
/// are each used at several nodes at once. An owner leaves a group that has a guest, and the member who inherits the
/// group deletes it.
///
/// The class is `@unchecked Sendable` because only the simulation's single thread uses it.
final class TeamWatch: StoryWatch, @unchecked Sendable {
    /// The results that the simulated users have received.
    struct History {
        /// How often each secret was reported as accepted. The count may be 0, because the result of a command can be
        /// lost.
        var uses: [String: Int] = [:]
        var deletionByGuest: CommandResult?
        /// The number of messages that a former member can read after the deletion.
        var readable: Int?

        var breaches: [Breach] {
            var faults = uses.filter { $0.value > 1 }.map { "\($0.key) has worked \($0.value) times" }.sorted()
            if deletionByGuest != .rejected(.notAllowed) { faults.append("a guest was not refused as a plain member") }
            if readable != 0 { faults.append("a deleted group can still be read") }
            return faults.map { Breach(.team, $0) }
        }
    }

    static let rules: [PlantedRule] = []
    static func isPart(of seed: UInt64) -> Bool { seed % 8 == 7 }
    static func switchOn(in configuration: inout ClusterConfig) {}

    private static let names: [String] = ["team-owner", "team-guest", "team-heir"]

    let cluster: SimulationCluster
    var generator: SeededGenerator
    var pending: Int = 0
    private let users: [UserID] = TeamWatch.names.map { UserID(foldedUsername: $0) }
    private var hasBegun: Bool = false
    private var history = History()

    init(_ workload: Workload, seed: UInt64) {
        cluster = workload.cluster
        generator = SeededGenerator(seed: seed ^ 0x7ea4)
    }

    func act() {
        guard !exchange(&hasBegun, with: true) else { return }
        raceForSecrets()
        let group = ConversationID(.version4(using: &generator))
        let scene: [Command] = [
            Command(SetUpTeamCommand(name: "Team", link: nil)), Command(ChangeSecurityCommand(users[1], .guest(true))),
            .group(group, of: [users[0], users[1]]),
            Command(ChangeMembersCommand(conversation: group, actor: users[0], users: [users[2]], action: .add)),
            .send(ByteBuffer(string: "1"), to: group, from: users[0], using: &generator),
        ]
        apply(Self.names.map(Command.account) + scene[...]) { $0.handOver(group) }
    }

    func heal() {}

    func missing(of _: [SimulationDevice]) -> [Breach] {
        pending > 0 ? [Breach(.available, "the team's calls do not end")] : hasBegun ? history.breaches : []
    }

    /// Uses each secret three times at once. The account is created with its secrets already in it, because a late
    /// repetition of a separate command that sets a secret would bring a used one back.
    private func raceForSecrets() {
        let user = UserID(foldedUsername: "team-racer")
        let secret = InviteID(.version4(using: &generator))
        var account = AccountRecord(
            user: user, username: "team-racer", passwordHash: "-", role: .user, createdAt: SimulationClock.begin)
        account.security.factor = SecondFactor(secret: ByteBuffer(), recoveryCodes: [secret], lastStep: 1)
        account.security.resetLink = ResetLink(secret, for: account, by: nil, at: SimulationClock.begin)
        let tries: [(String, Command)] = [
            ("a code", Command(UseCodeCommand(of: user, step: 2, hash: InviteID(.zero)))),
            ("a recovery code", Command(UseCodeCommand(of: user, step: 0, hash: secret))),
            ("a reset link", Command(ChangeSecurityCommand(user, .resetPassword(link: secret, hash: "-")))),
        ]
        apply([Command(account)]) { watch in
            for (name, command) in tries + tries + tries {
                watch.insist(command) { watch, _, result in
                    if result == .done { watch.history.uses[name, default: 0] += 1 }
                }
            }
        }
    }

    private func handOver(_ group: ConversationID) {
        let leaving = ChangeMembersCommand(conversation: group, actor: users[0], users: [users[0]], action: .remove)
        ask {
            try? await $0.read(UnfitHeirsRead(after: leaving)).get()
        } then: { watch, unfit in
            watch.apply([leaving.passingOver(unfit)]) { $0.delete(group) }
        }
    }

    private func delete(_ group: ConversationID) {
        let deletions = users.map { Command(DeleteGroupCommand(group, by: $0)) }
        let read = HistoryRead(of: group, for: users[0], before: nil, after: 0, limit: 10)
        insist(deletions[1]) { watch, _, result in
            watch.history.deletionByGuest = result
            watch.apply([deletions[2]]) { watch in
                watch.ask {
                    try? await $0.read(read).get().count
                } then: {
                    $0.history.readable = $1
                }
            }
        }
    }
}

extension Promise {
    /// Codes and reset links work only once, guests never inherit a group, and nobody can read a deleted group.
    static let team = Self(rawValue: "team")
}
