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

    /// Frames between nodes, without gossip, checks, statuses and the last session's end. It is the least of three tries,
    /// because heartbeats and moving leaders add theirs to some. `questions` omits the answers to reads and opens.
    private func frames(
        in world: World, after prepare: () -> Void = {}, during body: () throws -> Void
    ) rethrows -> (all: Int, questions: Int) {
        var (answers, questions) = (0, 0)
        world.cluster.network.onSend = { _, _, frames in
            for frame in frames {
                switch frame {
                case .swim, .presence, .clock, .linkCheck, .streamStatus, .unsubscribe: break
                case .readReplies, .opened, .footprints: answers += 1
                default: questions += 1
                }
            }
        }
        defer { world.cluster.network.onSend = nil }
        let counts: [(all: Int, questions: Int)] = try (0..<3).map { _ in
            prepare()
            world.run(330)
            (answers, questions) = (0, 0)
            try body()
            return (answers + questions, questions)
        }
        return counts.min { $0.all < $1.all } ?? (0, 0)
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
                "\(connect.all) frames to connect, \(list.all) to list")
            // A round asks each node once as a leader and once as a witness, and needs no heartbeat. The user's own
            // partition is asked first. A long list needs a second round for its page.
            let round: Int = 2 * min(asked + 1, nodes - 1)
            #expect(asked <= conversations)
            #expect(connect.questions <= 2 + round)
            #expect(list.questions <= 2 + (conversations > 5 ? 2 : 1) * round)
            // The answers to an open take a frame for every 16 partitions, and the footprint comes between two of them.
            #expect(connect.all <= 2 * connect.questions + asked / 16 + 2)
            // A partition that has to read from its database may answer in a frame of its own.
            #expect(list.all <= 2 * list.questions + min(50, asked))
        }
    }
}
