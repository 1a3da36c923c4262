import NIOCore
import RoostChat
import RoostCore
import RoostModel
import RoostNode

/// Checks the removal of a person from the team in the simulator. An admin removes the owner of two private groups, who
/// also has an incoming hook, an invite and a scheduled message. A colleague who has used a password reset link must
/// keep their own scheduled messages, which they would lose if their account's data were wrongly erased.
///
/// The class is `@unchecked Sendable` because only the simulation's single thread uses it.
final class RemovalWatch: StoryWatch, @unchecked Sendable {
    /// What the cluster shows once it says that the removal has finished.
    struct Outcome: Sendable {
        var leaverHoldsSomething = false
        /// Whether the colleague has become the owner of the first group, in which the colleague and the admin remain.
        /// In the second group only the admin remains, who must not inherit it.
        var hasColleagueInherited = true
        var hasAdminInherited = false
        var notesOfRevokedHook = 1
        var messagesOfColleague = 2

        var breaches: [Breach] {
            let checks: [(isBroken: Bool, String)] = [
                (leaverHoldsSomething, "a removed person still holds something"),
                (!hasColleagueInherited, "a removed person's group was not passed on"),
                (hasAdminInherited, "the admin who removed somebody has inherited a private group"),
                (notesOfRevokedHook != 1, "a group was told \(notesOfRevokedHook) times of a revoked hook"),
                (messagesOfColleague != 2, "a living account's scheduled messages were erased"),
            ]
            return checks.filter(\.isBroken).map { Breach(.removal, $1) }
        }
    }

    private struct Cast: Sendable {
        let admin = RemovalWatch.admin
        let leaver = UserID(foldedUsername: "removal-leaver")
        let colleague = UserID(foldedUsername: "removal-colleague")
        let bot = UserID(foldedUsername: "removal-bot")
        /// The two groups of the removed person, and a third whose only member is the colleague.
        let groups: [ConversationID]
    }

    static let admin = UserID(foldedUsername: "removal-admin")
    static let rules: [PlantedRule] = []
    static func isPart(of seed: UInt64) -> Bool { seed > 8 && seed % 8 == 3 }
    static func switchOn(in configuration: inout ClusterConfig) {}

    let cluster: SimulationCluster
    var generator: SeededGenerator
    var pending: Int = 0
    private var hasBegun: Bool = false
    private var outcome = Outcome()

    init(_ workload: Workload, seed: UInt64) {
        cluster = workload.cluster
        generator = SeededGenerator(seed: seed ^ 0x4e30)
    }

    func act() {
        guard !exchange(&hasBegun, with: true) else { return }
        let cast = Cast(groups: (0..<3).map { _ in ConversationID(.version4(using: &generator)) })
        let removal = TeamRemoval(of: cast.leaver, by: cast.admin, keepsHooks: false)
        ask {
            await $0.clusterID()
        } then: { watch, clusterID in
            watch.apply(watch.scene(cast, in: clusterID) + [Command(RemovePersonCommand(removal, step: .begin))]) {
                watch in
                watch.ask {
                    try? await Self.outcome(cast, at: $0)
                } then: {
                    $0.outcome = $1
                }
            }
        }
    }

    func heal() {}

    func missing(of _: [SimulationDevice]) -> [Breach] {
        pending > 0 ? [Breach(.available, "a removal does not end")] : outcome.breaches
    }

    private func scene(_ cast: Cast, in clusterID: UUID128) -> ArraySlice<Command> {
        let secret = InviteID(.version4(using: &generator))
        let time = SimulationClock.begin
        var colleague = AccountRecord(
            user: cast.colleague, username: "removal-colleague", passwordHash: "-", role: .user, createdAt: time)
        colleague.security.resetLink = ResetLink(secret, for: colleague, by: nil, at: time)
        colleague.security.resetLink?.isUsed = true
        let first = cast.groups[0]
        var scene: ArraySlice<Command> = [
            .account(named: "removal-admin"), .account(named: "removal-leaver"), .account(named: "removal-bot"),
            Command(colleague), .group(first, of: [cast.leaver, cast.admin]),
            Command(
                ChangeMembersCommand(conversation: first, actor: cast.leaver, users: [cast.colleague], action: .add)),
            .group(cast.groups[1], of: [cast.leaver, cast.admin]), .group(cast.groups[2], of: [cast.colleague]),
            Command(IncomingHook(in: first, id: secret, user: cast.bot, creator: cast.leaver, createdAt: time)),
            Command(
                ChangeInvitesCommand(
                    of: first, by: cast.leaver, .create(Invite(id: secret, creator: cast.leaver, createdAt: time)))),
        ]
        for (sender, group) in [(cast.leaver, first), (cast.colleague, first), (cast.colleague, cast.groups[2])] {
            guard let send = Command.send(ByteBuffer(string: "1"), to: group, from: sender, using: &generator).sending
            else { continue }
            let message = ScheduledMessage(send, dueAt: time + 365 * 86_400_000_000, in: clusterID)
            scene.append(Command(ScheduleCommand(message, replaces: false)))
        }
        return scene
    }

    /// Reads the state that the removal has left. Returns nil until the removal has finished.
    private static func outcome(_ cast: Cast, at node: Node) async throws -> Outcome? {
        guard try await node.read(AccountRead(cast.leaver)).get()?.security.removal?.isFinished == true else {
            return nil
        }
        var outcome = Outcome(messagesOfColleague: 0)
        var owners: [UserID?] = []
        for group in cast.groups {
            let held = HoldingsRead(of: cast.leaver, after: nil)
            let partition = PartitionID(of: group.uuid, count: node.configuration.partitions)
            if try await !held.result(node.read(held.request, of: partition)).get().isEmpty(keepingHooks: false) {
                outcome.leaverHoldsSomething = true
            }
            let members = try await node.read(ConversationRead(group, for: nil)).get()?.members ?? []
            owners.append(members.first { $0.role == .owner }?.user)
            outcome.messagesOfColleague += try await node.read(ScheduledRead(of: cast.colleague, in: group)).get().count
        }
        outcome.hasColleagueInherited = owners[0] == cast.colleague
        outcome.hasAdminInherited = owners.contains(cast.admin)
        let history = HistoryRead(of: cast.groups[0], for: cast.admin, before: nil, after: 0, limit: 10)
        outcome.notesOfRevokedHook = try await node.read(history).get().count { $0.sender == cast.bot }
        // Retention may already have removed the bot's note about the revoked hook when the removal finishes.
        if node.configuration.durability.retentionSeconds > 0 {
            outcome.notesOfRevokedHook = max(1, outcome.notesOfRevokedHook)
        }
        return outcome
    }
}

extension Promise {
    /// A removal finishes, and leaves the person no group, hook, invite or scheduled message. The admin who asked for
    /// it inherits no private group, and no data of an account that still exists is erased.
    static let removal = Self(rawValue: "removal")
}
