import RoostCore
import RoostModel
import RoostNode
import RoostSimulation
import RoostStorage
import RoostTesting
import Testing

/// A follower that the majority does not need gets its entries in batches.
@Suite(.simulated) struct SpareFollowerTests {
    /// One partition, whose commits take 0.3 ms with the `near` follower and 0.7 ms with the `far` one.
    private struct Setup {
        let world: World
        let group: ConversationID
        let ada: SimulationDevice
        let leader: NodeID, near: NodeID, far: NodeID

        init(delay: Int = 100) throws {
            world = try World(seed: 1, partitions: 1) { $0.timing.spareDelayMilliseconds = delay }
            group = try world.conversation(.group, "ada", "bob")
            world.run(5_000)
            let leader = try #require(world.cluster.leader(of: 0))
            let followers = world.cluster.nodeIDs.filter { $0 != leader }
            (self.leader, near, far) = (leader, followers[0], followers[1])
            ada = try world.device("ada", "phone", at: leader)
            world.cluster.network.latency = 100_000...100_000
            for node in world.cluster.nodeIDs { world.cluster.changeDisk(node) { $0.commit = 100_000...100_000 } }
            // Whichever was the spare so far, it stops being one after a slow commit.
            world.cluster.network.slow(from: leader, to: far, 50_000_000...50_000_000)
            try world.user("cyd")
            world.cluster.network.slow(from: leader, to: far, 500_000...500_000)
            world.run(100)
            send()
            world.run(20)
        }

        /// Returns the whole milliseconds until the message is accepted.
        @discardableResult func send() -> UInt64 {
            let start = world.cluster.executor.now
            let id = ada.send(to: group, "hello")
            #expect(world.run(1_000) { ada.accepted[id] != nil })
            return (world.cluster.executor.now - start) / 1_000_000
        }
    }

    @Test(arguments: [(100, 1...2), (10, 2...15), (0, 40...40)])
    func itSyncsTheSameEntriesLessOften(delay: Int, expectedSyncs: ClosedRange<Int>) throws {
        let setup = try Setup(delay: delay)
        var batches: [NodeID: [Int]] = [:]
        setup.world.cluster.onSynced = { node, writes in
            let entries = writes.flatMap(\.entries).count
            if entries > 0 { batches[node, default: []].append(entries) }
        }
        for _ in 1...40 {
            #expect(setup.send() < 3)
            setup.world.run(1)
        }
        setup.world.run(delay + 1)
        let far = try #require(batches[setup.far])
        #expect(batches[setup.near]?.count == 40)
        #expect(far.reduce(0, +) == 40 && expectedSyncs.contains(far.count))
    }

    @Test func allPartitionsOfALeaderChooseTheSameSpare() throws {
        let world = try World(seed: 1, partitions: 12)
        let groups = try (1...24).map { _ in try world.conversation(.group, "ada", "bob") }
        world.run(15_000)
        world.cluster.network.latency = 100_000...400_000
        for node in world.cluster.nodeIDs { world.cluster.changeDisk(node) { $0.commit = 100_000...400_000 } }
        let ada = try world.device("ada", "phone")
        var syncs = 0
        world.cluster.onSynced = { _, writes in syncs += writes.contains { !$0.entries.isEmpty } ? 1 : 0 }
        for number in 0..<240 {
            ada.send(to: groups[number % groups.count], "hello")
            world.run(10)
        }
        // The leader and one follower sync each message. Each of the three spares syncs ten times a second.
        #expect(ada.accepted.count == 240 && syncs < 240 * 2 + 3 * 24 + 20)
    }

    @Test func whenTheOtherFollowerStallsOneMessageWaits() throws {
        let setup = try Setup()
        setup.world.cluster.pause(setup.near)
        #expect((10...12).contains(setup.send()))
        for _ in 1...5 { #expect(setup.send() < 3) }
    }

    @Test func aSecondMessageEndsTheWait() throws {
        let setup = try Setup()
        setup.world.cluster.pause(setup.near)
        setup.ada.send(to: setup.group, "first")
        setup.world.run(2)
        #expect(setup.send() < 3)
    }

    @Test func nothingWaitsOnceTheOtherFollowerIsKnownToBeGone() throws {
        let setup = try Setup()
        setup.world.cluster.kill(setup.near)
        setup.world.run(50)
        #expect(setup.send() < 3)
    }

    @Test func whatADeadLeaderHeldBackIsNotLost() throws {
        let setup = try Setup()
        let bob = try setup.world.device("bob", "phone", at: setup.far)
        for _ in 1...3 { setup.send() }
        setup.world.cluster.kill(setup.leader)
        #expect(setup.world.run(5_000) { bob.received[setup.group]?.count == 4 })
    }
}
