import NIOCore
import RoostChat
import RoostCore
import RoostModel
import RoostSimulation
import RoostTesting
import Testing

@testable import RoostNode

/// A cluster is upgraded node by node: what a later version brings waits until the last one speaks it.
@Suite(.simulated) struct VersionTests {
    private static let later = PeerFrameCodec.later

    private func install(_ version: UInt16, on node: NodeID, in world: World) throws {
        world.cluster.kill(node)
        world.cluster.builds[node] = version
        try world.cluster.start(node)
        world.run(10_000) { world.cluster.isServing }
    }

    private func spoken(_ world: World) -> [UInt16] {
        world.cluster.nodeIDs.compactMap { id in world.cluster.onNode(id) { $0.links.spoken } }
    }

    /// A command and a frame of the later version, from every node that speaks it, to everybody.
    private func tryLater(_ world: World) -> [CommandResult?] {
        world.cluster.nodeIDs.filter { world.cluster.builds[$0] == Self.later }.map { id in
            world.cluster.onNode(id) { node in
                for other in node.links.nodes { node.links.send(control: .later, to: other) }
            }
            return world.propose(Command(LaterCommand()), at: id)
        }
    }

    @Test(arguments: World.seeds(3)) func anUpgradeNodeByNode(seed: UInt64) throws {
        let world = try World(seed: seed)
        let group = try world.busy()
        var nodes = world.cluster.nodeIDs.shuffled(using: &world.generator)
        let last = nodes.removeLast()
        for node in nodes {
            try install(Self.later, on: node, in: world)
            world.load(group, milliseconds: 1_000)
            #expect(tryLater(world).allSatisfy { $0 == .rejected(.unavailable) }, "seed \(seed)")
            #expect(spoken(world) == Array(repeating: PeerFrameCodec.versions.upperBound, count: 3), "seed \(seed)")
        }
        try install(Self.later, on: last, in: world)
        #expect(world.run(10_000) { spoken(world).allSatisfy { $0 == Self.later } }, "seed \(seed): \(spoken(world))")
        #expect(tryLater(world) == [.done, .done, .done], "seed \(seed)")
        world.load(group, milliseconds: 1_000)
        world.expectWhole()
    }

    @Test(arguments: World.seeds(3)) func revisedRulesWaitForTheLastNode(seed: UInt64) throws {
        let world = try World(seed: seed) { $0.speaks = PeerFrameCodec.oldest }
        let ada = try world.user("ada")
        let newest = PeerFrameCodec.versions.upperBound
        let rename = Command(ChangeAccountCommand(ada, .profile(ProfileChange(name: "Ада"))))
        let publish = Command(ChangeSecurityCommand(ada, .isPublic(true)))
        for number in 1...2 { try install(newest, on: world.node(number), in: world) }
        #expect(world.propose(rename) == .done && world.propose(publish) == .rejected(.unavailable), "seed \(seed)")
        try install(newest, on: world.node(3), in: world)
        #expect(world.run(10_000) { spoken(world) == [newest, newest, newest] }, "seed \(seed)")
        #expect(world.propose(publish) == .done, "seed \(seed)")
        world.expectWhole()
    }

    /// A node of 1.5 would stop at any of these entries.
    @Test func whatVersion7StoresWaitsForTheLastNode() throws {
        let world = try World(seed: 1) { $0.speaks = PeerFrameCodec.roost2 - 1 }
        let ada = try world.user("ada")
        let stamp = TokenStamp(id: .zero, generation: 0, expires: .max)
        var key = APIKey(id: UUID128(high: 1, low: 2), name: "shop", scope: .write, hash: ByteBuffer(), createdAt: 0)
        key.replaced = [1]
        var kim = AccountRecord(
            user: UserID(foldedUsername: "kim"), username: "kim", passwordHash: "", role: .user, createdAt: 1)
        kim.security.isSelfRegistered = true
        let commands = [
            Command(ChangeSecurityCommand(ada, .isPublic(true))), Command(ChangeAccountCommand(ada, .addSignOn(stamp))),
            Command(ChangeAPIKeysCommand(add: key)), Command(kim),
        ]
        for number in 1...2 { try install(PeerFrameCodec.roost2, on: world.node(number), in: world) }
        #expect(commands.allSatisfy { world.propose($0) == .rejected(.unavailable) })
        try install(PeerFrameCodec.roost2, on: world.node(3), in: world)
        #expect(world.run(10_000) { spoken(world).allSatisfy { $0 == PeerFrameCodec.roost2 } })
        #expect(commands.allSatisfy { world.propose($0) != .rejected(.unavailable) })
        world.expectWhole()
    }

    /// The ring of a stopped cluster still lists the versions that its nodes spoke before.
    @Test func aMemberThatIsTooOldHoldsNothingBack() throws {
        let world = try World(seed: 1)
        var ring = try #require(try world.read(RingRead()).get())
        world.cluster.kill(world.node(3))
        ring.version += 1
        for place in ring.members.indices { ring.members[place].speaks = 1 }
        #expect(world.propose(Command(ring)) == .done)
        #expect(world.run(10_000) { spoken(world) == [PeerFrameCodec.oldest, PeerFrameCodec.oldest] })
        #expect(world.propose(Command(SetUpTeamCommand(name: "Acme", link: nil))) == .done)
        try world.cluster.start(world.node(3))
        #expect(world.run(10_000) { spoken(world).allSatisfy { $0 == PeerFrameCodec.versions.upperBound } })
        world.expectWhole()
    }

    /// Its log may have what it can't read: it says so instead of ending over an entry.
    @Test func thereIsNoWayBack() throws {
        let world = try World(seed: 1)
        for node in world.cluster.nodeIDs { try install(Self.later, on: node, in: world) }
        #expect(world.run(10_000) { spoken(world).allSatisfy { $0 == Self.later } })
        try install(PeerFrameCodec.versions.upperBound, on: "node-2", in: world)
        let failures = world.cluster.failures
        #expect(failures.count == 1 && failures[0].contains("Install the version"), "\(failures)")
    }
}
