import NIOCore
import RoostChat
import RoostCore
import RoostModel
import RoostNode

/// Checks lists of conversations. Four users make every kind of change that a list shows. During the faults, each keeps
/// a copy of their list up to date by asking only for the changes `since` their last read.
///
/// The class is `@unchecked Sendable` because only the simulation's one thread touches it.
final class ListWatch: FeatureWatch, @unchecked Sendable {
    static let rules: [PlantedRule] = [
        PlantedRule("receipts-not-journaled", .receiptsNotJournaled, .mixed, "a receipt changes the others' lists"),
        PlantedRule("old-state-trusted", .oldStateTrusted, .mixed, "an old state is looked up in the tables"),
        PlantedRule("journal-not-stored", .journalNotStored, .mixed, "the tables have what the journal forgets"),
        PlantedRule("old-reading-kept", .oldReadingKept, .mixed, "a member's remembered counts end with their changes"),
    ]
    static func isPart(of seed: UInt64) -> Bool { seed % 3 == 0 }
    static func switchOn(in configuration: inout ClusterConfig) {}

    private static let names: [String] = (0..<4).map { "lister-\($0)" }

    private let cluster: SimulationCluster
    private let history: HistoryWatch
    private var generator: SeededGenerator
    private let users: [UserID] = names.map { UserID(foldedUsername: $0) }
    private var groups: [ConversationID] = []
    /// Each user's copy of their list. The last copy is rarely updated, so that its changes reach far back.
    private var lists: [HeldList]
    private var lastSeqs: [ConversationID: UInt64] = [:]
    /// The usernames whose accounts are not known to exist yet. As in a real cluster, nobody joins a conversation
    /// without an account.
    private var lackingAccounts: Set<String> = Set(names)
    /// A counter that rises when a user's renaming begins and again when it is complete. So it is odd while the names
    /// in lists cannot be compared.
    private var renamings: Int = 0
    /// The indexes in `lists` of the copies that have not been compared since the faults ended.
    private var uncompared: [Int] = Array(names.indices)
    /// Whether the final comparison of a list is under way. The renaming for the next list must wait, because a new
    /// name takes a while to reach all partitions.
    private var isComparingLast: Bool = false

    init(_ workload: Workload, seed: UInt64) {
        // The seed is altered so that this checker generates other ids than the other checkers do.
        cluster = workload.cluster
        history = workload.history
        generator = SeededGenerator(seed: StableHash.mix(seed ^ 0x115))
        lists = [
            HeldList(of: users[0]), HeldList(of: users[1], pageSize: 2), HeldList(of: users[2], onlyPinned: true),
            HeldList(of: users[3]),
        ]
    }

    func act() {
        guard lackingAccounts.isEmpty else { return makeAccounts() }
        switch random(0...11) {
        case 0...5: if let command = someCommand() { propose(command) }
        case 6, 7: compare(random(0...40) == 0 ? 3 : random(0...2))
        case 8 where renamings.isMultiple(of: 2) && random(0...3) == 0: rename(users[random(0...3)])
        default: break
        }
    }

    func heal() { makeAccounts() }

    /// Makes the final comparison of each list, one at a time, once the cluster has settled. Before each comparison, a
    /// member is renamed, which the list must notice.
    func missing(of devices: [SimulationDevice]) -> [Breach] {
        guard let place = uncompared.first else { return [] }
        let owed = [Breach(.lists, "list \(place) cannot be compared after the faults")]
        guard !exchange(&isComparingLast, with: true) else { return owed }
        let change = Command(ChangeAccountCommand(users[0], .profile(ProfileChange(name: "名 \(place)"))))
        ask { [users] node in
            _ = await node.propose(change)
            await node.touchConversations(of: users[0])
        } then: { [weak self] in
            self?.compare(place, isLast: true)
        }
        return owed
    }

    // MARK: Comparing

    private func compare(_ place: Int, isLast: Bool = false) {
        let before = renamings
        ask { [given = lists[place]] node in
            await given.compared(at: node, withNames: isLast || before.isMultiple(of: 2))
        } then: { [weak self] held, wrong in
            guard let self else { return }
            lists[place] = held
            if isLast { isComparingLast = false }
            guard renamings == before else { return }
            if isLast, wrong != nil { uncompared.removeAll { $0 == place } }
            for text in wrong ?? [] { history.broke(.lists, "list \(place) has missed a change: it has \(text)") }
        }
    }

    // MARK: Changing

    private func makeAccounts() {
        for name in lackingAccounts.sorted() {
            ask { node in
                await node.propose(.account(named: name))
            } then: { [weak self] result in
                if result != .rejected(.unavailable) { self?.lackingAccounts.remove(name) }
            }
        }
    }

    /// Renames a user as a node does: it changes the account, and then tells each partition that has conversations of
    /// the user. If the node dies in between, the partitions learn of the name late, so names are not compared again
    /// until the faults are over.
    private func rename(_ user: UserID) {
        renamings += 1
        let change = Command(ChangeAccountCommand(user, .profile(ProfileChange(name: "имя \(renamings)"))))
        ask { node -> Bool in
            guard await node.propose(change) != .rejected(.unavailable) else { return false }
            for partition in await node.footprint(of: user) {
                let touch = TouchConversationsCommand(of: user, in: partition, cause: .profile)
                guard await node.propose(Command(touch)) == .done else { return false }
            }
            return true
        } then: { [weak self] isComplete in
            if isComplete { self?.renamings += 1 }
        }
    }

    private func someCommand() -> Command? {
        let pair = users.shuffled(using: &generator)
        let user = pair[0]
        let other = pair[1]
        if groups.count < 3 {
            groups.append(ConversationID(.version4(using: &generator)))
            return groups.last.map { .group($0, of: users) }
        }
        let group = groups[random(0...2)]
        let direct = ConversationID(direct: user, other)
        let id = random(0...1) == 0 ? group : direct
        let seq: UInt64 = max(1, (lastSeqs[id] ?? 1) - UInt64(random(0...1)))
        let isOn = random(0...2) == 0
        switch random(0...13) {
        case 0:
            return Command(
                CreateConversationCommand(id: direct, type: .direct, name: nil, creator: user, members: [other]))
        case 1...4: return .send(ByteBuffer(string: "\"hi\""), to: id, from: user, using: &generator)
        case 5: return .send(SendCommand(isOn ? .hide : .delete, of: seq, in: id, by: user, id: newID()))
        case 6...8:
            let device: DeviceID = isOn ? .reader : DeviceID(validated: "phone")
            return Command(
                AdvanceCursorsCommand([CursorAdvance(user: user, device: device, conversation: id, seq: seq)]))
        case 9: return Command(SetMemberSettingsCommand(id, of: user, isPinned: !isOn, clearedTo: isOn ? seq : nil))
        case 10: return Command(SetBlockedCommand(other, by: user, isOn, opens: true))
        case 11: return Command(HideReceiptsCommand(user, isOn, in: cluster.partition(of: id)))
        case 12: return Command(ChangeConversationCommand(group, by: users[0], name: "name \(seq)"))
        default:
            guard user != users[0] else { return nil }
            return Command(
                ChangeMembersCommand(conversation: group, actor: users[0], users: [user], action: isOn ? .remove : .add)
            )
        }
    }

    private func propose(_ command: Command) {
        let partition: PartitionID? = command.as(AdvanceCursorsCommand.self)?.cursors.first.map {
            cluster.partition(of: $0.conversation)
        }
        ask { node in
            guard let partition else { return await node.propose(command) }
            return await node.propose(atOnce: [command], to: partition).first ?? .done
        } then: { [weak self] result in
            if case .sent(let conversation, let seq, _, _) = result { self?.lastSeqs[conversation] = seq }
        }
    }

    private func ask<Value: Sendable>(
        _ body: @escaping @Sendable (Node) async -> Value, then end: @escaping @Sendable (Value) -> Void
    ) {
        let running = cluster.nodeIDs.filter { cluster.running[$0] != nil }
        if let node = running.randomElement(using: &generator) { cluster.ask(node, body, then: end) }
    }

    private func random(_ range: ClosedRange<Int>) -> Int { .random(in: range, using: &generator) }
    private func newID() -> MessageID { MessageID(.version4(using: &generator)) }
}

extension Promise {
    /// A list of conversations that is kept up to date with only the changes `since` its last read equals the whole
    /// list.
    static let lists: Self = Self(rawValue: "lists")
}
