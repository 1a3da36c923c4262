import Foundation
import RoostChat
import RoostModel
import RoostNode
import RoostSimulation
import RoostTesting
import Testing

/// What a user costs depends on their conversations, not on the size of the cluster. It prints what it counts.
@Suite(.simulated) struct FootprintCostTests {
    /// `ROOST_SIM_NODES=3,128` chooses others.
    private static let sizes =
        ProcessInfo.processInfo.environment["ROOST_SIM_NODES"]?.split(separator: ",").compactMap { Int($0) }
        ?? [3, 9, 32]

    /// Frames between nodes, without gossip, statuses and the end of the last session. It is the least of three tries,
    /// because heartbeats and moving leaders add theirs to some.
    private func frames(in world: World, after prepare: () -> Void = {}, during body: () throws -> Void) rethrows -> Int
    {
        var count = 0
        world.cluster.network.onSend = { _, _, frames in
            for frame in frames {
                switch frame {
                case .swim, .presence, .clock, .streamStatus, .unsubscribe: break
                default: count += 1
                }
            }
        }
        defer { world.cluster.network.onSend = nil }
        let counts = try (0..<3).map { _ in
            prepare()
            world.run(330)
            count = 0
            try body()
            return count
        }
        return counts.min() ?? 0
    }

    @Test(arguments: sizes) func framesOfAConnectAndOfAList(nodes: Int) throws {
        let partitions = nodes <= 3 ? 32 : max(128, 2 * nodes)
        let world = try World(seed: 1, nodes: nodes, partitions: partitions)
        try world.completeFootprints()
        // The first session of a node opens its streams.
        let node = world.node(nodes)
        try world.device("first", "phone", at: node)
        for conversations in [5, 50, 500] {
            let name = "user-\(conversations)"
            for _ in 0..<conversations { _ = try world.conversation(.group, name) }
            let device = try world.device(name, "phone", at: node)
            device.reconnects = false
            // Until the partitions hibernate.
            world.run(world.cluster.configuration.timing.hibernateMilliseconds + 1_000)
            let connect = frames(in: world, after: device.disconnect) {
                device.connect(to: node)
                #expect(world.run(1_000) { device.isCaughtUp })
            }
            let list = try frames(in: world) {
                let page = try world.list(of: name, at: node).value
                #expect(page.conversations.count == min(50, conversations))
            }
            let asked = try world.footprint(of: name).count
            print(
                "\(nodes) nodes, \(partitions) partitions, \(conversations) conversations in \(asked):",
                "\(connect) frames to connect, \(list) to list")
            // A proven read is a question, a heartbeat with its answer, and an answer. Each of the user's
            // partitions gets one, and their own two more. A long list needs a second round for its page.
            let second = conversations > 5 ? min(50, asked) : 0
            #expect(asked <= conversations)
            #expect(connect <= 4 * (asked + 2) + 1)
            #expect(list <= 4 * (asked + 1 + second))
        }
    }
}
