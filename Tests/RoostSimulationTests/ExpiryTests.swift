import NIOCore
import RoostChat
import RoostCore
import RoostModel
import RoostNode
import RoostProtocol
import RoostSimulation
import RoostStorage
import RoostTesting
import Testing

/// Messages that disappear, while nodes die about that time.
@Suite(.simulated) struct ExpiryTests {
    @Test func theWriterIsToldWhenItsMessageDisappears() throws {
        let world: World = try World(seed: 1, partitions: 1)
        let group: ConversationID = try world.conversation(.group, "ada", "bob")
        let (ada, bob) = (try world.device("ada", "phone"), try world.device("bob", "phone"))
        #expect(world.propose(Command(ChangeConversationCommand(group, by: ada.user, ttl: 600))) == .done)
        var send: ClientSend = ClientSend(
            id: nil, conversation: group, content: ByteBuffer(string: "1"), details: MessageDetails(ttl: 7_776_000))
        send.yieldsToTimer = true
        let id: MessageID = ada.send(send)
        world.run(3_000)

        let accepted: AcceptedFrame = try #require(ada.accepted[id])
        let expiresAt: Int64? = bob.message(accepted.seq, in: group)?.expiresAt
        #expect(expiresAt == accepted.sentAt + 600 * 1_000_000)
        #expect(accepted.expiresAt == expiresAt)

        send.id = id
        ada.repeatSend(send, answered: accepted)
        world.run(1_000)
        #expect(ada.session?.accepted == [accepted, accepted])
    }

    @Test(arguments: World.seeds(4)) func nobodyReadsThemAnyMore(seed: UInt64) throws {
        let world = try World(seed: seed)
        let group = try world.conversation(.group, "ada", "bob")
        let reader = try world.user("ada")
        let ada = try world.device("ada", "phone")
        let bob = try world.device("bob", "phone")
        let result = world.propose(Command(ChangeConversationCommand(group, by: reader, ttl: 20)))
        #expect(result == .done, "seed \(seed)")
        for number in 0..<3 { ada.send(to: group, "secret \(number)") }
        #expect(world.run(10_000) { bob.received[group]?.count == 3 && ada.outbox.isEmpty }, "seed \(seed)")
        let end = try #require(bob.received[group]?.compactMap(\.expiresAt).max(), "seed \(seed)")
        func left() -> Int { Int(end - SimulationClock.begin - Int64(world.cluster.executor.now / 1_000)) / 1_000 }

        world.run(left() + world.random(-1_500...1_500))
        let partition = world.cluster.partition(of: group)
        let leader = try #require(world.cluster.leader(of: partition), "seed \(seed)")
        world.cluster.kill(leader)
        world.run(max(0, left()) + 100)
        var reads = 0
        for _ in 0..<20 {
            let answer = world.read(HistoryRead(of: group, for: reader, before: nil, after: nil, limit: 50))
            if case .success(let messages) = answer {
                reads += 1
                #expect(messages.count == 3 && messages.allSatisfy { $0.state?.isDeleted == true }, "seed \(seed)")
            }
            world.run(500)
        }
        #expect(reads > 0, "seed \(seed)")
        try world.cluster.start(leader)
        world.expectWhole()

        #expect(bob.received[group]?.allSatisfy { $0.state?.isDeleted == true } == true, "seed \(seed)")
        for id in world.cluster.nodeIDs {
            let store = try #require(world.cluster.disk(of: id), "seed \(seed)")
            let texts = try store.logTexts(of: partition)
            #expect(!texts.isEmpty && !texts.contains { $0.contains("secret") }, "seed \(seed): \(id)")
        }
    }
}
