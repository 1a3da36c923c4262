import NIOCore
import RoostChat
import RoostCore
import RoostModel
import RoostNode
import RoostSimulation
import RoostTesting
import Testing

/// An import has many messages under way at once, and each names the time of the one before it. One that overtook another
/// would leave that no place, since a conversation's times only rise.
@Suite(.simulated) struct PipelinedImportTests {
    /// The leader dies at moments from before the first has arrived until most are committed.
    @Test(arguments: World.seeds(2), [0, 1, 2, 4]) func aChangeOfLeaderLosesNothing(seed: UInt64, delay: Int) throws {
        let world = try World(seed: seed)
        let (group, ada) = (try world.conversation(.group, "ada"), try world.user("ada"))
        world.run(5_000)
        let partition = world.cluster.partition(of: group)
        let leader = try #require(world.cluster.leader(of: partition))
        let entry = try #require(world.cluster.nodeIDs.first { $0 != leader })
        let node = try #require(world.cluster.running[entry]?.node)
        let start = node.wall() - 1_000_000
        let sends = (0..<Int64(100)).map { number in
            var send = SendCommand(
                conversation: group, peer: nil, sender: ada, device: DeviceID(validated: "import"),
                id: MessageID(UUID128.version4(using: &world.generator)), type: "text",
                content: ByteBuffer(string: "\"\(String(repeating: "x", count: 2_000))\""), order: .none)
            send.importedTime = start + number
            send.order.base = number == 0 ? 0 : UInt64(start + number - 1)
            return Command.send(send)
        }
        // Later ones reach the next leader while earlier ones are in doubt or missing.
        world.cluster.ask(entry) {
            await $0.propose(atOnce: Array(sends[..<50]), to: partition)
        } then: { _ in
        }
        world.run(delay)
        world.cluster.kill(leader)
        let early = world.cluster.await { await node.propose(atOnce: Array(sends[70...]), to: partition) }
        #expect(
            early?.allSatisfy { $0 == .rejected(.outOfOrder) || $0 == .rejected(.unavailable) } == true, "seed \(seed)")

        var results: [CommandResult] = []
        for _ in 0..<10 where results.count < sends.count {
            let rest = Array(sends[results.count...])
            let answers = world.cluster.await { await node.propose(atOnce: rest, to: partition) } ?? []
            results += answers.prefix { $0 != .rejected(.unavailable) && $0 != .rejected(.outOfOrder) }
        }
        let expected = (0..<100).map {
            CommandResult.sent(conversation: group, seq: UInt64($0 + 1), sentAt: start + Int64($0))
        }
        #expect(results == expected, "seed \(seed)")
        try world.cluster.start(leader)
        world.expectAgreement()
        #expect(Set(world.cluster.storedSeqs(of: group)) == [Array(1...100)], "seed \(seed)")
    }
}
