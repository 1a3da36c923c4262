import RoostCore
import RoostModel
import RoostNode
import RoostTesting
import Testing

@testable import RoostSimulation

@Suite(.simulated) struct SimulatedOperatorTests {
    @Test func aNodeThatHasLeftIsSwitchedOffOnlyIfItHasLostItsDisk() throws {
        let world = try World(seed: 1, nodes: 4)
        let administrator = Operator(cluster: world.cluster, seed: 1)
        var damage = DamageBook(cluster: world.cluster)
        try #require(try administrator.give(.leave, "node-4", damage: &damage))
        try #require(world.run(60_000) { world.cluster.onNode("node-1") { $0.knownRing?.removed } == ["node-4"] })
        #expect(!administrator.follow())
        try #require(world.cluster.running["node-4"] != nil)

        try world.cluster.wipe("node-4")
        world.run(1_000)
        try world.cluster.start("node-4")
        world.run(5_000)
        try #require(world.cluster.running["node-4"] != nil)
        #expect(world.run(30_000) { administrator.follow() })
        #expect(world.cluster.nodeIDs == ["node-1", "node-2", "node-3"])
    }

    @Test func aChangeIsNotOverWhileAPartitionWithoutALeaderLacksCopies() throws {
        let world = try World(seed: 1, nodes: 4, partitions: 1)
        let administrator = Operator(cluster: world.cluster, seed: 1)
        var damage = DamageBook(cluster: world.cluster)
        try #require(try administrator.give(.join, "node-1", damage: &damage))
        try #require(world.run(60_000) { world.cluster.isSettled })
        world.run(1_000)

        let holders = try #require(world.cluster.disks().values.first).wanted
        for node in holders { world.cluster.kill(node) }
        try world.cluster.wipe(holders[0])
        for node in holders { try world.cluster.start(node) }
        let isOver = world.run(60_000) { administrator.follow() }
        #expect(isOver && world.cluster.disks().values.first?.lost == [])
    }
}
