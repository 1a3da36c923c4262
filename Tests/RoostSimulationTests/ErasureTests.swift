import RoostChat
import RoostCore
import RoostModel
import RoostNode
import RoostSimulation
import RoostStorage
import RoostTesting
import Testing

@Suite(.simulated) struct ErasureTests {
    /// The nodes on whose disks the tables or the events have "mark".
    private func marked(_ world: World) throws -> [NodeID] {
        try world.cluster.nodeIDs.filter { node in
            let disk = try #require(world.cluster.disk(of: node))
            return try (0..<world.cluster.configuration.partitions).contains { number in
                let partition = PartitionID(UInt16(number))
                let state = try disk.wholeState(partition)
                let events = try state.conversations.flatMap {
                    try disk.page(
                        MessageQuery(
                            partition: partition, conversation: $0.id, wanted: .everything, at: 0, after: 0,
                            before: .max, limit: 99, maxBytes: .max)
                    ).messages
                }
                return "\(state) \(events)".contains("marked")
            }
        }
    }

    private static let planted: [PlantedFaults] = [[], .signaturesKept, .cursorsOutliveAccount]

    @Test(arguments: World.seeds(1), planted)
    func aDeletedAccountLeavesEveryDiskThoughItsLeaderDies(seed: UInt64, planted: PlantedFaults) throws {
        let world = try World(seed: seed) { $0.planted = planted }
        let group = try world.conversation(.group, "bob", "marked")
        let (user, bob) = (try world.device("marked", "marked-phone"), try world.device("bob", "phone"))
        user.send(to: group, "kept")
        user.send(toUser: "bob", "kept")
        bob.send(to: group, "acknowledged")
        #expect(world.run(10_000) { user.outbox.isEmpty && user.received[group]?.isEmpty == false })
        world.run(4_000)
        #expect(try marked(world).count == 3)

        user.reconnects = false
        #expect(world.propose(Command(ChangeAccountCommand(user.user, .deleted(.keepMessages)))) == .done)
        func isCleanedUp() -> Bool {
            guard case .success(let account) = world.read(AccountRead(user.user)) else { return false }
            return account?.cleanup == nil
        }
        #expect(world.run(30_000) { isCleanedUp() }, "seed \(seed)")
        world.run(world.random(0...1_000))
        let home = PartitionID(of: user.user.uuid, count: world.cluster.configuration.partitions)
        let leader = try #require(world.cluster.leader(of: home))
        world.cluster.kill(leader)
        world.run(6_000)
        try world.cluster.start(leader)
        world.run(10_000)
        #expect(try marked(world).isEmpty == planted.isEmpty, "seed \(seed)")
        world.expectAgreement()
    }
}
