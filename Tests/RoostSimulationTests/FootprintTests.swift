import NIOCore
import RoostChat
import RoostCore
import RoostModel
import RoostProtocol
import RoostSimulation
import RoostTesting
import Testing

@testable import RoostNode

extension World {
    var partitions: [PartitionID] { PartitionSet(count: cluster.configuration.partitions).all }

    func home(of name: String) throws -> PartitionID {
        PartitionID(of: try user(name).uuid, count: cluster.configuration.partitions)
    }

    var areFootprintsComplete: Bool {
        partitions.allSatisfy { id in
            let stage = cluster.leader(of: id).flatMap { leader in
                cluster.onNode(leader) { $0.replicas[id]?.onCore { $0.state.footprintStage } }
            }
            return stage == .complete
        }
    }

    func completeFootprints() throws {
        try #require(run(30_000) { areFootprintsComplete }, "seed \(seed): footprints do not become complete")
    }

    func ask<T: Sendable>(at id: NodeID? = nil, _ body: @escaping @Sendable (Node) async -> T) throws -> T {
        let nodes = (id.map { [$0] } ?? cluster.nodeIDs).compactMap { cluster.running[$0]?.node }
        let node = try #require(nodes.first)
        return try #require(cluster.await { await body(node) })
    }

    func footprint(of name: String) throws -> [PartitionID] {
        let user = try user(name)
        return try ask { await $0.footprint(of: user) }
    }

    func list(of name: String, at id: NodeID? = nil) throws -> Gathered<ConversationList> {
        let read = ConversationListRead(of: try user(name), after: nil, limit: 50)
        return try ask(at: id) { await $0.list(read, in: $0.footprint(of: read.user)) }
    }

    /// A new group in this partition. The first of the names is the owner.
    func group(in partition: PartitionID, _ names: String...) throws -> ConversationID {
        let members = try names.map { try user($0) }
        var id = ConversationID(UUID128.version4(using: &generator))
        while cluster.partition(of: id) != partition { id = ConversationID(UUID128.version4(using: &generator)) }
        let command = CreateConversationCommand(
            id: id, type: .group, name: nil, creator: members[0], members: members.dropFirst().sorted())
        if case .conversation? = propose(Command(command)) { return id }
        Issue.record("seed \(seed): no group in partition \(partition)")
        return id
    }
}

/// A user's own partition knows which partitions have something of theirs.
@Suite(.simulated) struct FootprintTests {
    @Test func everyWayIntoAConversationIsNoted() throws {
        let world = try World(seed: 1, partitions: 16)
        try world.completeFootprints()
        #expect(try world.footprint(of: "ada") == [])
        let (ada, group) = (try world.user("ada"), try world.conversation(.group, "ada", "created"))
        #expect(try world.change(group, by: "ada", .add, "added") == .done)
        try world.device("ada", "phone").send(toUser: world.user("written").description, "hi")
        world.run(500)
        #expect(
            world.propose(Command(SetBlockedCommand(ada, by: try world.user("blocker"), true, opens: true))) == .done)
        let member = ArchivedMember(
            user: try world.user("imported"), role: .owner, memberships: [.init(after: 0, through: nil)],
            hasWritten: false, readSeq: 0, settings: MemberSettings())
        let archive = ArchivedConversation(
            id: ConversationID(UUID128.version4(using: &world.generator)), type: .group, name: nil, avatar: nil, ttl: 0,
            createdAt: 1, creator: member.user, members: [member])
        #expect(world.propose(Command(archive)) == .done)

        for (name, conversation) in [
            ("created", group), ("added", group), ("imported", archive.id),
            ("written", ConversationID(direct: ada, try world.user("written"))),
            ("blocker", ConversationID(direct: ada, try world.user("blocker"))),
        ] {
            #expect(try world.footprint(of: name) == [world.cluster.partition(of: conversation)], "\(name)")
        }

        #expect(world.propose(Command(ChangeAccountCommand(try world.user("added"), .deleted(.keepMessages)))) == .done)
        let added = try world.user("added")
        func isKept() -> Bool {
            let states = world.cluster.onNode(world.node(1)) { $0.snapshots() } ?? [:]
            return states.values.contains { $0.footprints.contains { $0.user == added } }
        }
        #expect(isKept())
        for _ in 0..<30 where isKept() { world.run(2_000) }
        #expect(!isKept())
        #expect(try world.read(ConversationRead(group, for: nil)).get()?.memberCount == 2)
        world.expectWhole()
    }

    @Test func aThousandMembersTakeAnEntryInEachPartition() throws {
        let world = try World(seed: 1, partitions: 8)
        try world.completeFootprints()
        let channel = try world.conversation(.channel, "ada")
        func entries() throws -> UInt64 {
            world.run(2_000)
            return try world.ask { await $0.view().partitions.reduce(0) { $0 + $1.lastIndex } }
        }
        world.run(8_000)
        let before = try entries()
        try world.addCrowd(1_000, to: channel, by: "ada")
        #expect(try entries() - before == 8 + 1)
    }

    /// The first waits for its footprints, and neither kind of later send may overtake it.
    @Test(arguments: World.seeds(3)) func theFirstSendsToSomebodyKeepTheirOrder(seed: UInt64) throws {
        let world = try World(seed: seed, partitions: 8)
        try world.completeFootprints()
        let (ada, bob) = (try world.device("ada", "phone"), try world.device("bob", "phone"))
        let direct = ConversationID(direct: ada.user, bob.user)
        let ids = (0..<20).map { number in
            defer { world.run(world.random(0...2)) }
            return number % 2 == 0 ? ada.send(toUser: "bob", "m") : ada.send(to: direct, "m")
        }
        #expect(world.run(1_000) { bob.received[direct]?.map(\.id) == ids }, "seed \(seed): \(ada.summary)")
        #expect(ada.session?.errors.isEmpty == true, "seed \(seed)")
        world.expectWhole()
    }

    /// The survivor has the membership, but may lack the note that came before it in another partition.
    @Test func aRecoveredClusterSweepsAgain() throws {
        let world = try World(seed: 1, partitions: 4)
        try world.completeFootprints()
        _ = try world.group(in: 2, "ada")
        world.run(3_000)
        for number in [2, 3] { try world.cluster.wipe(world.node(number)) }
        world.cluster.kill(world.node(1))
        try world.cluster.recover(from: [world.node(1)])
        try world.cluster.start(world.node(1))
        #expect(world.run(20_000) { world.partitions.allSatisfy { world.cluster.leader(of: $0) != nil } })
        #expect(!world.areFootprintsComplete)
        try world.completeFootprints()
        #expect(try world.footprint(of: "ada") == [2])
    }

    @Test(arguments: [false, true]) func aSessionFollowsItsUserIntoNewPartitions(isPlanted: Bool) throws {
        let world = try World(seed: 1, partitions: 8) { if isPlanted { $0.planted = .footprintNotAnnounced } }
        world.run(10_000)
        let bob = try world.device("bob", "phone", at: world.node(2))
        let groups = try world.partitions.map { try world.group(in: $0, "ada", "bob") }
        for group in groups { try world.write(in: group, by: "ada") }
        #expect(world.run(500) { groups.allSatisfy { bob.received[$0]?.count == 1 } } != isPlanted)
    }

    /// Five nodes, of which the first two are down.
    @Test func onlyThoseWhosePartitionsAreDownNoticeIt() throws {
        let world = try World(seed: 1, nodes: 5, partitions: 16)
        try world.completeFootprints()
        let (gone, node) = ([world.node(1), world.node(2)], world.node(3))
        let holders = try world.ask { await $0.partitionPlacement().holders }
        let down = world.partitions.filter { gone.allSatisfy(holders[Int($0.value)].contains) }
        let up = world.partitions.filter { !down.contains($0) }
        let names = (0..<30).map { "user-\($0)" }
        let lucky = try names.filter { try up.contains(world.home(of: $0)) }
        let homeless = try #require(names.first { !lucky.contains($0) })
        let (whole, partial, homelessID) = (lucky[0], lucky[1], try world.user(homeless))
        let shared = try world.group(in: up[0], whole, partial, homeless)
        _ = try world.group(in: down[0], partial)
        let stranded = try world.device(homeless, "phone", at: node)
        for id in gone { world.cluster.kill(id) }
        world.run(6_000)

        let start = world.cluster.executor.now
        let (full, part) = (try world.list(of: whole, at: node), try world.list(of: partial, at: node))
        #expect(full.failure == nil && full.value.conversations.map(\.id) == [shared])
        #expect(part.failure == .unavailable && part.value.conversations.map(\.id) == [shared])
        let people = try world.ask(at: node) { await $0.findPeople([homelessID]) }
        #expect(people.failure == nil && people.value[homelessID]?.username == homeless)
        let device = try world.device(whole, "phone", at: node)
        #expect(world.cluster.executor.now - start < 500_000_000, "nobody waits")

        device.send(to: shared, "hello")
        #expect(world.run(500) { stranded.received[shared]?.count == 1 })
        world.run(6_000)
        let slots = world.cluster.onNode(node) { $0.users.allDevices.filter { $0.user.id == homelessID }.map(\.slot) }
        let subscribed = try #require(world.cluster.leader(of: up[2]))
        let found = world.cluster.onNode(subscribed) { $0.subscriptions[up[2]].subscribers(of: homelessID).map(\.slot) }
        #expect(found == slots, "without a home, it listens everywhere")
        for id in gone { try world.cluster.start(id) }
        world.expectWhole()
    }
}
