import RoostChat
import RoostCore
import RoostModel
import RoostNode
import RoostProtocol
import RoostSimulation
import RoostStorage
import RoostTesting
import Testing

/// What one user asks for, or sends, costs the others little: counted, not timed.
@Suite(.simulated) struct ReadCostTests {
    private func storageReads(_ world: World) -> UInt64 {
        world.cluster.running.values.reduce(0) { $0 + $1.storage.metrics().reads }
    }

    /// Of a user with very many conversations: a page reads what it shows.
    @Test func aCallReadsItsPage() throws {
        let world = try World(seed: 1)
        let (ada, bob) = (try world.user("ada"), try world.user("bob"))
        let phone = try world.device("bob", "phone", at: world.node(1))
        let groups = try (0..<300).map { _ in try world.conversation(.group, "bob", "ada") }
        for group in groups { phone.send(to: group, "hi") }
        #expect(world.run(30_000) { phone.outbox.isEmpty })
        world.run(2_000)
        let node = try #require(world.cluster.running[world.node(2)]).node

        // The first read of any kind fetches the list of their conversations.
        _ = world.cluster.await { await node.readAll(ConversationCountRead(of: ada)) }
        var before = storageReads(world)
        let list = world.cluster.await { await node.readAll(ConversationListRead(of: ada, after: nil, limit: 50)) }
        let places = try (list ?? []).flatMap { try $0.get() }
        #expect(places.count == 200)
        let watched = world.cluster.await { await node.readAll(ContactsRead(of: ada, among: [bob])) }
        #expect(watched?.contains(.success([bob])) == true)
        let anything = SyncRequest(user: ada, after: 0, limit: 0)
        _ = world.cluster.await { await node.readAll(anything) }
        #expect(storageReads(world) == before, "lists, presence and the look for news read no rows")

        before = storageReads(world)
        let step = SyncRequest(user: ada, after: 0, limit: 1)
        guard case .success(let reply)? = world.cluster.await({ await node.read(step, of: 0) }) else {
            Issue.record("no answer")
            return
        }
        #expect(reply.messages.count == 1 && reply.next != nil)
        #expect(storageReads(world) == before + 1)
    }

    @Test func aUsersDevicesShareThePaceOfTheirBacklogs() throws {
        let world = try World(seed: 1) { $0.limits.deliveriesPerSecondUser = 200 }
        let group = try world.conversation(.group, "ada", "bob", "eve")
        let ada = try world.device("ada", "phone", at: world.node(1))
        for number in 1...200 { ada.send(to: group, "m\(number)") }
        #expect(world.run(5_000) { ada.outbox.isEmpty })

        let greedy = try (1...8).map { try world.device("eve", "device-\($0)", at: world.node(2), waits: false) }
        let bob = try world.device("bob", "phone", at: world.node(2), waits: false)
        #expect(world.run(1_500) { bob.received[group]?.count == 200 })
        #expect(greedy.reduce(0) { $0 + ($1.received[group]?.count ?? 0) } < 800)
        #expect(world.run(10_000) { greedy.allSatisfy { $0.received[group]?.count == 200 } })
    }

    /// A message to many is as much work as it has receivers, and counts so; it loses nothing by it, nor its place.
    @Test(arguments: World.seeds(2)) func whoWritesToManyWritesLess(seed: UInt64) throws {
        let world = try World(seed: seed) { $0.limits.deliveriesPerSecondUser = 40 }
        let crowd = (0..<19).map { "u\($0)" }
        let members = try crowd.map { try world.user($0) }
        let large = ConversationID(UUID128.version4(using: &world.generator))
        let made = world.propose(
            Command(
                CreateConversationCommand(
                    id: large, type: .group, name: nil, creator: try world.user("ada"), members: members)))
        guard case .conversation? = made else {
            Issue.record("seed \(seed): \(String(describing: made))")
            return
        }
        let small = try world.conversation(.group, "ada", "u0")
        let ada = try world.device("ada", "phone", at: world.node(1))
        let reader = try world.device("u0", "phone", at: world.node(2))
        // A new leader counts anew, and soon after the start leaderships move.
        world.run(10_000)
        for number in 0..<30 {
            ada.send(to: large, "l\(number)")
            ada.send(to: small, "s\(number)")
        }
        world.run(1_000)
        #expect(reader.received[small]?.count == 30, "seed \(seed)")
        let atOnce = reader.received[large]?.count ?? 0
        #expect((3...5).contains(atOnce), "seed \(seed): \(atOnce)")
        let refusals = ada.session?.errors ?? []
        #expect(!refusals.isEmpty && refusals.allSatisfy { $0.code == .rateLimited || $0.code == .unavailable })
        #expect(world.run(60_000) { reader.received[large]?.count == 30 }, "seed \(seed)")
        world.expectWhole()
    }

    /// Bytes count, not only messages.
    @Test(arguments: World.seeds(2)) func largeMessagesAreFewer(seed: UInt64) throws {
        let world = try World(seed: seed) { $0.limits.bytesPerSecondUser = 15_000 }
        let group = try world.conversation(.group, "ada", "bob")
        let phone = try world.device("ada", "phone", at: world.node(1))
        let desk = try world.device("ada", "desk", at: world.node(1))
        let text = String(repeating: "x", count: 10_000)
        for _ in 0..<20 {
            phone.send(to: group, text)
            desk.send(to: group, text)
        }
        world.run(900)
        let atOnce = (phone.accepted.count, desk.accepted.count)
        #expect((4...6).contains(atOnce.0 + atOnce.1), "seed \(seed): \(atOnce)")
        #expect(world.run(60_000) { phone.outbox.isEmpty && desk.outbox.isEmpty }, "seed \(seed)")
        world.expectWhole()
    }
}
