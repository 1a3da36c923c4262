import RoostChat
import RoostCore
import RoostModel
import RoostNode
import RoostStorage

/// Made-up accounts for measurements. Each is a copy of `user-0`, with a device and with direct conversations with the
/// five users before it and the five after it. The rows go straight into the tables, mostly in key order. They have no
/// log entries, so they can be neither replicated nor rebuilt.
struct Population {
    private static let neighbours = 5
    private let users: [UserID]
    private let template: AccountRecord

    /// Returns why it was not done, or nil.
    static func write(accounts: Int, config: ClusterConfig) -> String? {
        guard accounts > 2 * neighbours else { return "--accounts must be more than \(2 * neighbours)" }
        guard let node = config.nodes.first, config.nodes.count == 1 else {
            return "the cluster must have exactly one node"
        }
        do {
            var options = SQLiteStore.Options()
            options.writerCacheKiB = 256 << 10
            let store = try SQLiteStore(directory: node.dataDirectory, options: options)
            _ = try store.loadFacts()
            let present = try (0..<config.partitions).flatMap { partition in
                try store.accounts(partition: PartitionID(UInt16(partition)), after: nil, limit: 2)
            }
            guard present.map(\.username) == ["user-0"] else {
                return "the node must have exactly one account: start a new one, register user-0, and stop it"
            }
            let users = (0..<accounts).map { UserID(foldedUsername: "user-\($0)") }
            try Population(users: users, template: present[0]).write(to: store, partitions: config.partitions)
            try store.close()
            return nil
        } catch {
            return "writing to \(node.dataDirectory): \(error)"
        }
    }

    private typealias Pair = (id: ConversationID, creator: Int, peer: Int)

    private func write(to store: SQLiteStore, partitions: Int) throws {
        var numbers = [[Int]](repeating: [], count: partitions)
        var pairs = [[Pair]](repeating: [], count: partitions)
        var footprints = [PartitionSet](repeating: PartitionSet(), count: users.count)
        for (number, user) in users.enumerated() {
            numbers[Int(PartitionID(of: user.uuid, count: partitions).value)].append(number)
            for step in 1...Self.neighbours {
                let peer = (number + step) % users.count
                let id = ConversationID(direct: user, users[peer])
                let partition = PartitionID(of: id.uuid, count: partitions)
                pairs[Int(partition.value)].append((id, number, peer))
                for member in [number, peer] { footprints[member][partition] = true }
            }
        }
        for partition in 0..<partitions {
            let changes = accounts(numbers[partition], footprints) + conversations(pairs[partition])
            try store.commit([PartitionWrite(partition: PartitionID(UInt16(partition)), changes: changes)])
        }
    }

    private func accounts(_ numbers: [Int], _ footprints: [PartitionSet]) -> [StateChange] {
        numbers.sorted { users[$0] < users[$1] }.flatMap { number -> [StateChange] in
            var account = template
            (account.user, account.username) = (users[number], "user-\(number)")
            let device = DeviceRecord(
                user: account.user, device: DeviceID(validated: "phone"), startAt: 0, createdAt: account.createdAt)
            return [.account(account), .write(device), .write(Footprint(of: account.user, footprints[number]))]
        }
    }

    private func conversations(_ pairs: [Pair]) -> [StateChange] {
        var changes: [StateChange] = []
        var created: [UserID: Int] = [:]
        let always = [SeqRange(after: 0, through: nil)]
        for (id, creator, peer) in pairs.sorted(by: { $0.id < $1.id }) {
            let row = ConversationRow(
                id: id, type: .direct, name: nil, createdAt: template.createdAt, creator: users[creator],
                parametersHash: 0, lastSeq: 0, lastSentAt: 0)
            changes.append(.conversation(row))
            changes.append(.member(conversation: id, MemberRow(user: users[creator], role: .owner, ranges: always)))
            changes.append(.member(conversation: id, MemberRow(user: users[peer], role: .member, ranges: always)))
            created[users[creator], default: 0] += 1
        }
        for (user, count) in created.sorted(by: { $0.key < $1.key }) {
            changes.append(.quota(user, Quota(conversations: count, members: 2 * count)))
        }
        return changes
    }
}
