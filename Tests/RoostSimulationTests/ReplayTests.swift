import RoostModel
import RoostNode
import RoostSimulation
import RoostStorage
import RoostTesting
import Testing

/// A partition's tables are made anew from its log.
@Suite(.simulated) struct ReplayTests {
    /// Reading and applying take a fraction of what writing does: without a brake all rows would wait in memory at once.
    @Test(arguments: World.seeds(2)) func aLongLogIsAppliedAsFastAsItsRowsAreWritten(seed: UInt64) throws {
        let world = try World(seed: seed)
        let group = try world.conversation(.group, "ada", "bob")
        let ada = try world.device("ada", "phone", at: world.node(1))
        let text = String(repeating: "x", count: 1_000)
        for _ in 0..<1_500 {
            ada.send(to: group, text)
            world.run(1_000) { ada.outbox.count < 50 }
        }
        #expect(world.run(10_000) { ada.outbox.isEmpty }, "seed \(seed): \(ada.summary)")
        // An entry of cursors may wait 5 s for a sync, and so may their rows.
        world.run(15_000)
        let partition = world.cluster.partition(of: group)
        let victim = world.node(3)
        let disk = try #require(world.cluster.disk(of: victim))
        let last = try disk.appliedIndex(partition)
        #expect(last > 1_500)
        world.cluster.kill(victim)
        try disk.clearState(partition)
        world.cluster.changeDisk(victim) { $0.commit = 20_000_000...40_000_000 }
        try world.cluster.start(victim)
        var most = 0
        let isDone = world.run(60_000) {
            most = max(most, world.cluster.running[victim]?.storage.metrics().queuedBytes ?? 0)
            return (try? disk.appliedIndex(partition)).map { $0 >= last } ?? false
        }
        #expect(isDone, "seed \(seed)")
        #expect(most > 0 && most < 128 << 10, "seed \(seed): \(most) bytes waited")
        world.expectWhole()
    }
}
