import NIOCore
import RoostChat
import RoostCore
import RoostModel
import RoostNode
import RoostSimulation
import RoostTesting
import Testing

/// A block that is made while the blocked user's first message is on its way.
@Suite(.simulated) struct BlockRaceTests {
    /// Bob's block has reached his account, and has found no conversation. Ada's node had checked the account before.
    @Test(arguments: [1, 3], World.seeds(4)) func theBlockOutlivesTheLeader(nodes: Int, seed: UInt64) throws {
        let world = try World(seed: seed, nodes: nodes)
        let ada = try world.user("ada")
        let bob = try world.user("bob")
        let chat = ConversationID(direct: ada, bob)
        world.run(8_000)
        #expect(world.propose(Command(ChangeAccountCommand(bob, .block(ada)))) == .done)
        #expect(world.propose(Command(SetBlockedCommand(ada, by: bob, true))) == .done)
        func send(_ number: UInt64, at node: NodeID? = nil) -> CommandResult? {
            let send = SendCommand(
                conversation: chat, peer: bob, sender: ada, device: DeviceID(validated: "none"),
                id: MessageID(UUID128(high: 1, low: number)), type: "text", content: ByteBuffer(string: "\"hi\""),
                order: SendOrder(session: SessionID(number), run: 1, counter: 1, base: 1))
            return world.propose(.send(send), at: node)
        }
        let leader = try #require(world.cluster.leader(of: world.cluster.partition(of: chat)))
        // The leader fails as soon as it has accepted the message, before it has corrected the conversation.
        _ = send(1, at: leader)
        world.cluster.kill(leader)
        world.run(5_000)
        try world.cluster.start(leader)
        world.run(10_000)
        guard case .sent(_, 2, _, _)? = send(2) else {
            Issue.record("seed \(seed): the second message is not accepted")
            return
        }
        let history = HistoryRead(of: chat, for: bob, before: nil, after: nil, limit: 10)
        #expect(try world.read(history).get().map(\.seq) == [1], "seed \(seed)")
    }
}
