import RoostCore
import RoostModel
import RoostNode
import RoostSimulation
import RoostTesting
import Testing

/// `replication` changes while everybody sends.
@Suite(.simulated) struct ReplicationTests {
    private func settle(_ world: World, _ group: ConversationID) throws {
        for _ in 0..<60 {
            world.load(group, milliseconds: 100)
            world.run(400)
            if world.cluster.isSettled { return }
        }
        try #require(world.cluster.unsettled() == [], "seed \(world.seed)")
    }

    private func refusal(_ world: World, of copies: Int, force: Bool = false) throws -> RingRefusal? {
        let node = try #require(world.cluster.running[world.node(1)]).node
        let answer = try #require(world.cluster.await { await node.setReplication(copies, force: force) })
        return if case .failure(let refusal) = answer { refusal } else { nil }
    }

    @Test(arguments: World.seeds(2)) func oneNodeGrowsToThreeAndShrinksAgain(seed: UInt64) throws {
        let world = try World(seed: seed, nodes: 1)
        let group = try world.busy()
        for id: NodeID in ["node-2", "node-3"] { try world.cluster.join(id) }
        try settle(world, group)
        world.cluster.setReplication(3)
        try settle(world, group)
        #expect(world.cluster.wrongCopies() == [], "seed \(seed)")

        // The founder comes back blank, and learns the number from the others.
        try world.cluster.wipe("node-1")
        world.load(group, milliseconds: 1_000)
        try world.cluster.start("node-1")
        try settle(world, group)
        #expect(world.cluster.wrongCopies() == [], "seed \(seed)")

        world.cluster.setReplication(1)
        try settle(world, group)
        #expect(world.cluster.wrongCopies() == [], "seed \(seed)")
        for id: NodeID in ["node-2", "node-3"] { world.cluster.leave(id) }
        #expect(world.run(60_000) { world.cluster.nodeIDs == ["node-1"] }, "seed \(seed)")
        world.expectWhole()
    }

    @Test func theNumberOutlastsARecovery() throws {
        let world = try World(seed: 1, replication: 1)
        world.cluster.setReplication(3)
        #expect(world.run(60_000) { world.cluster.isSettled })
        for id in world.cluster.nodeIDs { world.cluster.kill(id) }
        for id: NodeID in ["node-1", "node-2"] { try world.cluster.wipe(id) }
        try world.cluster.recover(from: ["node-3"])
        try world.cluster.startAll()
        #expect(world.run(60_000) { world.cluster.isServing && world.cluster.isSettled })
        #expect(world.cluster.wrongCopies() == [])
    }

    @Test func whatCannotWorkIsRefused() throws {
        let world = try World(seed: 1, nodes: 4)
        #expect(world.run(10_000) { world.cluster.isSettled })
        #expect(try refusal(world, of: 3) == nil)
        #expect(try refusal(world, of: 5, force: true)?.reason.hasPrefix("5 copies need 5 nodes") == true)
        #expect(try refusal(world, of: 4)?.reason.hasPrefix("4 copies need 3 zones") == true)
        world.cluster.kill("node-4")
        world.run(100)
        #expect(try refusal(world, of: 1)?.reason.hasPrefix("start node-4 first") == true)
    }

    @Test func aClusterThatIgnoresItIsCaught() throws {
        let world = try World(seed: 1, replication: 1) { $0.planted = .replicationAsFounded }
        world.cluster.setReplication(3)
        #expect(world.run(60_000) { world.cluster.isSettled })
        #expect(world.cluster.wrongCopies().count == 4)
    }
}
