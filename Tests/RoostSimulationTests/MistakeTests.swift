import RoostModel
import RoostNode
import RoostSimulation
import RoostStorage
import RoostTesting
import Testing

/// An operator's mistakes: Roost heals what it can, and reports the rest.
@Suite(.simulated) struct MistakeTests {
    private func problems(_ world: World, at node: NodeID) -> String {
        world.cluster.onNode(node) { $0.problems.joined() } ?? "not running"
    }

    /// As if the disk had not been mounted for one start. It returns during or after the filling of its replacement.
    @Test(arguments: World.seeds(2), [900, 5_000])
    func aReplacedDiskThatReturnsIsFilled(seed: UInt64, milliseconds: Int) throws {
        let world = try World(seed: seed)
        let group = try world.busy()
        world.load(group, milliseconds: 200)
        try world.cluster.wipe(world.node(2))
        try world.cluster.start(world.node(2))
        for _ in 0..<3 {
            world.run(milliseconds)
            world.load(group, milliseconds: 200)
            try #require(try world.cluster.exchangeDisk(world.node(2)))
        }
        world.run(10_000)
        world.cluster.kill(world.node(3))
        let ada = try #require(world.devices.first)
        ada.send(to: group, "needs the vote of node 2")
        try #require(world.run(20_000) { ada.outbox.isEmpty }, "seed \(seed)")
        try world.cluster.start(world.node(3))
        world.expectWhole()
    }

    /// An old copy and a node that was behind form a majority. The third node alone has what was accepted in between.
    @Test func aSecondHistoryIsReportedAndKept() throws {
        let world = try World(seed: 1)
        let group = try world.conversation(.group, "ada", "bob")
        let partition = world.cluster.partition(of: group)
        world.run(8_000)
        let witness = try #require(world.cluster.leader(of: partition))
        let others = world.cluster.nodeIDs.filter { $0 != witness }
        let ada = try world.device("ada", "phone", at: witness)
        world.run(8_000)
        let copy = try #require(world.cluster.running[others[0]]?.storage.database)
        let disk = try #require(world.cluster.running[witness]?.storage.database)
        let last = try copy.loadPartition(partition).lastIndex
        world.cluster.kill(others[1])
        for _ in 0..<5 { ada.send(to: group, "a") }
        world.run(8_000)
        #expect(problems(world, at: witness).isEmpty)

        for id in world.cluster.nodeIDs { world.cluster.kill(id) }
        let held = try disk.loadPartition(partition).lastIndex
        try copy.commit([PartitionWrite(partition: partition, clearsState: true)])
        try copy.commit([PartitionWrite(partition: partition, truncateFrom: last + 1)])
        for id in others { try world.cluster.start(id) }
        world.run(3_000)
        try world.cluster.start(witness)
        world.run(5_000)
        #expect(problems(world, at: witness).contains("accepted writes that the leaders lack"))
        #expect(try disk.loadPartition(partition).lastIndex == held)
    }

    @Test func twoClocksThatDisagreeAreReported() throws {
        let world = try World(seed: 1)
        let pair = [world.node(1), world.node(2)]
        for id in world.cluster.nodeIDs { world.cluster.kill(id) }
        world.cluster.setWallOffset(pair[0], 3_600_000_000)
        for id in pair { try world.cluster.start(id) }
        #expect(world.run(5_000) { pair.allSatisfy { problems(world, at: $0).contains("the clocks of") } })
        world.cluster.setWallOffset(pair[0], 0)
        #expect(world.run(5_000) { pair.allSatisfy { problems(world, at: $0).isEmpty } })
    }
}
