import RoostChat
import RoostCore
import RoostModel
import RoostNode
import RoostProtocol
import RoostStorage
import RoostTesting
import Testing

@testable import RoostSimulation

/// A device that names its newest message is told when the cluster has gone back in time, and only then.
@Suite(.simulated) struct RewindTests {
    private struct Scene {
        let world: World
        let group: ConversationID
        let bob: SimulationDevice

        init(nodes: Int) throws {
            world = try World(seed: 1, nodes: nodes)
            group = try world.conversation(.group, "ada", "bob")
            bob = try world.device("bob", "phone") { $0.followsSDKRules = true }
            try write(3, to: group)
        }

        /// Ada writes, and Bob receives it if he is connected.
        func write(_ count: Int, to conversation: ConversationID) throws {
            for _ in 0..<count { try world.write(in: conversation, by: "ada") }
            world.run(1_000)
        }

        func copyDisks() throws -> [SQLiteStore] {
            try world.cluster.nodeIDs.map { try #require(try world.cluster.copyOfDisk($0)) }
        }

        /// Kills all nodes and starts them again, on the old disks if there are any. Bob stays away.
        func restart(on disks: [SQLiteStore] = []) throws {
            bob.reconnects = false
            for node in world.cluster.nodeIDs { world.cluster.kill(node) }
            for (node, disk) in zip(world.cluster.nodeIDs, disks) { world.cluster.putBack(disk, at: node) }
            try world.cluster.startAll()
            try #require(world.run(20_000) { world.cluster.isServing })
        }

        func welcome() throws -> WelcomeFrame {
            bob.connect()
            world.run(5_000) { bob.session?.welcome != nil }
            return try #require(bob.session?.welcome)
        }
    }

    /// Bob's newest seq is then unused, the last one, or an earlier one.
    @Test(arguments: [1, 3], [0, 1, 2, 5])
    func oldDisksAreNoticed(nodes: Int, writtenAfterwards: Int) throws {
        let scene = try Scene(nodes: nodes)
        let disks = try scene.copyDisks()
        try scene.write(2, to: scene.group)
        try scene.restart(on: disks)
        try scene.write(writtenAfterwards, to: scene.group)
        #expect(try scene.welcome().rewound)
        // The simulator's runs lose no disks like this, so its devices report the flag as a false alarm.
        #expect(scene.bob.breaches.contains { $0.promise == .durable && $0.text.contains("has lost seq 5") })
    }

    @Test func aLostConversationIsNoticed() throws {
        let scene = try Scene(nodes: 1)
        let disks = try scene.copyDisks()
        try scene.write(1, to: scene.world.conversation(.group, "ada", "bob"))
        try scene.restart(on: disks)
        #expect(try scene.welcome().rewound)
    }

    @Test(arguments: [1, 3], [0, 2])
    func aCrashIsNoAlarm(nodes: Int, writtenAfterwards: Int) throws {
        let scene = try Scene(nodes: nodes)
        try scene.restart()
        try scene.write(writtenAfterwards, to: scene.group)
        #expect(try !scene.welcome().rewound)
    }

    @Test func leavingTheGroupIsNoAlarm() throws {
        let scene = try Scene(nodes: 1)
        try scene.restart()
        try scene.world.change(scene.group, by: "ada", .remove, "bob")
        try scene.write(2, to: scene.group)
        #expect(try !scene.welcome().rewound)
    }

    @Test func aStrangerLearnsNothingAboutAConversation() throws {
        let scene = try Scene(nodes: 1)
        let eve = try scene.world.user("eve")
        for conversation in [scene.group, ConversationID(.zero)] {
            for seq: UInt64 in 1...4 {
                let guess = SeenMessage(by: eve, in: conversation, seq: seq, sentAt: 1)
                #expect(scene.world.read(guess) == .success(false))
            }
        }
    }
}
