import RoostChat
import RoostCore
import RoostModel
import RoostSimulation
import RoostStorage
import RoostTesting
import Synchronization
import Testing

@testable import RoostNode

/// Nodes that keep no account or conversation in memory once it is written.
@Suite(.simulated) struct ColdStateTests {
    private func make(rowsPerSecond: Int = 0) throws -> World {
        try World(seed: 1, partitions: 1) {
            $0.durability.cacheBytes = 0
            $0.durability.scrubDays = 0
            $0.limits.coldRowsPerSecondUser = rowsPerSecond
        }
    }

    @Test func aUserWithManyConversationsGetsThemAll() throws {
        let world = try make()
        let phone = try world.device("bob", "phone", at: world.node(1))
        let groups = try (0..<12).map { _ in try world.conversation(.group, "bob", "ada", "cyd") }
        for group in groups { phone.send(to: group, "hi") }
        world.run(8_000)
        #expect(try world.device("ada", "phone", at: world.node(2)).received.count == 12)
        world.run(15_000)
        let (ada, bob, cyd) = (try world.user("ada"), try world.user("bob"), try world.user("cyd"))
        let node = try #require(world.cluster.running[world.node(2)]).node
        #expect(
            world.cluster.await { await node.readAll(ContactsRead(of: ada, among: [cyd, bob])) } == [.success([bob])])
        world.expectWhole()
    }

    @Test func whoLoadsTooMuchWaitsAlone() throws {
        let world = try make(rowsPerSecond: 100)
        let (ada, bob) = (try world.device("ada", "phone"), try world.device("bob", "phone"))
        let groups = try (0..<12).map { try world.conversation(.group, "u\($0)", "ada") }
        let other = try world.conversation(.group, "bob", "cyd")
        world.run(8_000)
        for group in groups { ada.send(to: group, "hi") }
        world.run(20)
        bob.send(to: other, "hi")
        world.run(100)
        #expect((1..<12).contains(ada.accepted.count) && bob.accepted.count == 1)
        #expect(world.run(30_000) { ada.accepted.count == 12 })
    }

    @Test func marksAboveTheRateAreCommittedLater() throws {
        let world = try make(rowsPerSecond: 100)
        let groups = try (0..<12).map { try world.conversation(.group, "u\($0)", "ada") }
        for (number, group) in groups.enumerated() { try world.write(in: group, by: "u\(number)", "u\(number)") }
        let ada = try world.device("ada", "phone")
        world.run(15_000)
        // The lower mark must not replace the higher one.
        for group in groups { for seq: UInt64 in [2, 1] { ada.session?.markRead(group, seq) } }
        world.run(15_000)
        let found = try world.read(ConversationsRead(groups, for: ada.user)).get()
        let own = found.flatMap(\.members).filter { $0.user == ada.user }
        #expect(own.map(\.read) == Array(repeating: 2, count: 12))
        ada.disconnect()
        #expect(try world.device("ada", "phone").received.isEmpty)
    }

    /// Makes the read twenty times at once, when nothing is cached.
    private func rowsRead(by read: some PartitionRead, in world: World) throws -> UInt64 {
        world.run(8_000)
        let node = try #require(world.cluster.leader(of: 0).flatMap { world.cluster.running[$0] }).node
        let before = node.context.counters.stateRowsRead.value
        let answers = Mutex(0)
        _ = world.cluster.onNode(node.context.id) { node in
            for _ in 0..<20 {
                node.leaders.ask(read, of: 0) { answer in
                    if case .success = answer { answers.withLock { $0 += 1 } }
                }
            }
        }
        #expect(world.run(1_000) { answers.withLock { $0 == 20 } })
        return node.context.counters.stateRowsRead.value - before
    }

    @Test func readsOfOneConversationShareALoad() throws {
        let world = try make()
        let (group, ada) = (try world.conversation(.group, "ada", "bob"), try world.user("ada"))
        try world.addCrowd(1_000, to: group, by: "ada")
        #expect((1_000..<3_000).contains(try rowsRead(by: ConversationsRead([group], for: ada), in: world)))
    }

    @Test func readsOfOneUsersListShareALoad() throws {
        let world = try make()
        for _ in 0..<40 { _ = try world.conversation(.group, "ada") }
        let ada = try world.user("ada")
        // One load counts about 700 rows.
        #expect((700..<3_000).contains(try rowsRead(by: ContactsRead(of: ada, among: []), in: world)))
    }

    @Test(arguments: ["read", "leader", "follower"]) func nothingIsDecidedFromADamagedRow(finder: String) throws {
        let world = try make()
        let group = try world.conversation(.group, "ada", "bob")
        world.run(8_000)
        let leader = try #require(world.cluster.leader(of: 0))
        let victim = try #require(world.cluster.nodeIDs.first { ($0 != leader) == (finder == "follower") })
        let life = try #require(world.cluster.running[victim])
        #expect(life.storage.damageState(0, table: finder == "read" ? "accounts" : "members"))
        if finder == "read" {
            #expect(try world.read(AccountRead(world.user("ada"))).get()?.username == "ada")
        } else {
            try world.write(in: group, by: "ada")
        }
        world.run(3_000)
        let rebuilds = life.node.context.counters.statesRebuilt.value
        #expect(rebuilds == 1)
        world.expectAgreement()
    }
}
