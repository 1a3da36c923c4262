import NIOCore
import RoostChat
import RoostCore
import RoostModel
import RoostNode
import RoostStorage

/// Checks backup and restore. It takes a backup during the faults, while accounts are being deleted with their
/// messages. After the run it restores the backup into a new cluster, in which one node sometimes still has its disk
/// from the old cluster.
///
/// The class is `@unchecked Sendable` because only the simulation's one thread touches it.
final class RestoreWatch: StoryWatch, @unchecked Sendable {
    static let rules: [PlantedRule] = [
        PlantedRule(
            "reconciliation-skipped", .reconciliationSkipped, .operators, "a restored cluster finishes its deletions",
            seconds: 5)
    ]

    static var scenario: Scenario? { .operators }
    static func isPart(of seed: UInt64) -> Bool { seed % 2 == 0 }
    static func switchOn(in configuration: inout ClusterConfig) {}

    private static let names: [String] = ["stayer", "quitter-1", "quitter-2"]
    private static let users: [UserID] = names.map { UserID(foldedUsername: $0) }
    private static let secret = ByteBuffer(string: "\"secret\"")

    let cluster: SimulationCluster
    var generator: SeededGenerator
    var pending: Int = 0
    private let history: HistoryWatch
    private var groups: [ConversationID] = []
    private var backup = SimulationBackup()
    private var deleted: [UserID] = []
    /// What had been accepted when the backup began, and so must be in the backup: each conversation's highest seq, and
    /// the deleted accounts.
    private var promised: (heads: [ConversationID: UInt64], deleted: [UserID]) = ([:], [])

    init(_ workload: Workload, seed: UInt64) {
        cluster = workload.cluster
        history = workload.history
        generator = SeededGenerator(seed: ~seed)
    }

    // MARK: The backup

    func act() {
        guard groups.isEmpty else { return }
        groups = (0..<4).map { _ in ConversationID(.version4(using: &generator)) }
        var commands: [Command] = Self.names.map { .account(named: $0) }
        for group in groups {
            commands.append(.group(group, of: Self.users))
            for user in Self.users.dropFirst() {
                commands += (0..<2).map { _ in .send(Self.secret, to: group, from: user, using: &generator) }
            }
        }
        apply(commands[...]) { watch in
            for user in Self.users.dropFirst() { watch.wait(milliseconds: 0...4_000) { $0.delete(user) } }
            watch.wait(milliseconds: 0...2_000) { $0.beginBackup() }
        }
    }

    private func wait(milliseconds: ClosedRange<UInt64>, _ body: @escaping @Sendable (RestoreWatch) -> Void) {
        pending += 1
        cluster.executor.schedule(after: .random(in: milliseconds, using: &generator) * 1_000_000) { [weak self] in
            guard let self else { return }
            pending -= 1
            body(self)
        }
    }

    private func delete(_ user: UserID) {
        insist(Command(ChangeAccountCommand(user, .deleted(.removeMessages)))) { watch, _, result in
            if result == .done { watch.deleted.append(user) }
        }
    }

    private func beginBackup() {
        cluster.note("command: backup")
        promised = (history.heads, deleted)
        copyNext()
    }

    private func copyNext() {
        guard backup.parts.count < cluster.configuration.partitions else { return copyDeletions(from: 0) }
        let partition = PartitionID(UInt16(backup.parts.count))
        ask {
            await SimulationBackup.copy(partition, through: $0)
        } then: { watch, part in
            watch.backup.parts.append(part)
            // One partition acts as if it were large: the backup stalls there for longer than the cleanup after a
            // deleted account takes.
            let isLarge = Int(part.header.partition.value) == watch.cluster.configuration.partitions / 2 - 1
            watch.wait(milliseconds: isLarge ? 20_000...30_000 : 0...300) { $0.copyNext() }
        }
    }

    /// Adds to each partition's part the accounts that were deleted after its snapshot. Half of the backups skip this
    /// step, to cover backups of version 1.1, which lack that list.
    private func copyDeletions(from place: Int) {
        guard place < backup.parts.count, place > 0 || Bool.random(using: &generator) else { return }
        let header = backup.parts[place].header
        ask {
            await SimulationBackup.deletions(after: header, through: $0)
        } then: { watch, accounts in
            watch.backup.parts[place].deleted = accounts
            watch.copyDeletions(from: place + 1)
        }
    }

    func heal() { act() }

    func missing(of devices: [SimulationDevice]) -> [Breach] {
        pending == 0 ? [] : [Breach(.available, "the backup has only \(backup.parts.count) partitions")]
    }

    // MARK: The restore

    func aftermath() throws -> [Breach] {
        let nodes = Int.random(in: 0...2, using: &generator) == 0 ? 1 : 3
        let restored = try SimulationCluster(
            seed: generator.next(), nodes: nodes, partitions: cluster.configuration.partitions
        ) { $0.planted = cluster.configuration.planted }
        restored.run(milliseconds: cluster.executor.now / 1_000_000)
        restored.trace = cluster.trace
        restored.note("command: restore")
        let order = restored.nodeIDs.shuffled(using: &generator)
        let former: UUID128? = try cluster.allDisks.last?.loadFacts()?.founded?.clusterID
        let id = try backup.restore(former ?? .zero, to: order[0], of: restored)
        try start(restored, forgetting: Bool.random(using: &generator) ? order.dropFirst().last : nil)
        var found: [Breach] = []
        try restored.supervise(seconds: 120) {
            found = breachesOfService(restored, id: id)
            if found.isEmpty { found = breachesOfData(restored) }
            return found.isEmpty
        }
        return found + restored.checkInvariants()
    }

    /// Starts the restored cluster's nodes in a random order. The node `forgotten` starts with its disk from the old
    /// cluster, until the operator notices that and wipes the disk.
    private func start(_ restored: SimulationCluster, forgetting forgotten: NodeID?) throws {
        let old: SQLiteStore? = try forgotten.flatMap { try cluster.copyOfDisk($0) }
        if let forgotten, let old {
            restored.putBack(old, at: forgotten)
        }
        for node in restored.nodeIDs.shuffled(using: &generator) {
            try restored.start(node)
            restored.run(milliseconds: .random(in: 0...3_000, using: &generator))
        }
        if let forgotten, old != nil { try restored.wipe(forgotten) }
    }

    private func breachesOfService(_ restored: SimulationCluster, id: UUID128) -> [Breach] {
        let strays = restored.nodeIDs.filter {
            (try? restored.disk(of: $0)?.loadFacts())?.founded?.clusterID != id
        }
        let found: [String] = strays.map { "\($0) is not in the restored cluster" } + restored.unsettled()
        return (found + (restored.isServing ? [] : ["not every node serves"])).map {
            Breach(.selfHealing, "after a restore: \($0)")
        }
    }

    private func breachesOfData(_ restored: SimulationCluster) -> [Breach] {
        let logs = restored.logs()
        var found: [Breach] = promised.heads.filter { logs[$0.key]?.count ?? 0 < $0.value }.map {
            Breach(.durable, "after a restore: \($0.key) lacks \($0.value), which was accepted before the backup")
        }
        for user in Self.users.dropFirst() {
            let account: AccountRecord?? = restored.read(AccountRead(user))
            if account??.isDeleted == false, !promised.deleted.contains(user) { continue }
            let texts: Int = groups.flatMap { logs[$0] ?? [] }.count {
                $0.message?.sender == user && $0.message?.content == Self.secret
            }
            let memberships: Int = groups.count { group in
                let members = restored.read(ConversationRead(group, for: nil))??.members
                return members?.contains { $0.user == user && $0.current } ?? true
            }
            guard account??.isDeleted != true || texts + memberships > 0 else { continue }
            let text = "after a restore: \(user) was deleted, but has \(texts) texts and is in \(memberships) groups"
            found.append(Breach(.erased, text))
        }
        return found
    }
}
