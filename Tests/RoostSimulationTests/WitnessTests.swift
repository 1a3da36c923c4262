import NIOCore
import RoostChat
import RoostCore
import RoostModel
import RoostSimulation
import RoostTesting
import Testing

@testable import RoostNode

/// Whoever asks a leader gathers the proof of its leadership from a witness.
@Suite(.simulated) struct WitnessTests {
    /// Four nodes. The asker has no replica of the partition, and so hears of a new leader only once a second.
    private struct Scene {
        let world: World
        let partition: PartitionID = 0
        let asker: NodeID
        let leader: NodeID
        let followers: [NodeID]

        init(planted: PlantedFaults = []) throws {
            let world: World = try World(seed: 1, nodes: 4, replication: 3, partitions: 8) { $0.planted = planted }
            try world.completeFootprints()
            // The leaders are balanced by then.
            world.run(10_000)
            let holders: [NodeID] = world.cluster.nodeIDs.filter {
                world.cluster.onNode($0) { $0.snapshots()[0] != nil } == true
            }
            let leader: NodeID = try #require(world.cluster.leader(of: 0))
            asker = try #require(world.cluster.nodeIDs.first { !holders.contains($0) })
            (self.world, self.leader, followers) = (world, leader, holders.filter { $0 != leader })
        }

        /// Returns the name of a new user whose home is as wanted.
        func user(whoseHome isWanted: (PartitionID) -> Bool) throws -> String {
            let names: [String] = (0..<200).map { "user-\($0)" }
            let found: String? = names.first { isWanted(PartitionID(of: UserID(foldedUsername: $0).uuid, count: 8)) }
            let name: String = try #require(found)
            try world.user(name)
            return name
        }

        /// Cuts the leader off from its followers, just after the leaders have told the asker what they lead. Returns
        /// its successor, while it still believes that it leads.
        func depose() throws -> NodeID {
            var hasTold: Bool = false
            world.cluster.network.onSend = { from, to, frames in
                for case .streamStatus in frames where from == leader && to == asker { hasTold = true }
            }
            try #require(world.run(2_000) { hasTold })
            world.cluster.network.onSend = nil
            world.run(100)
            for follower in followers { world.cluster.network.cut(leader, follower) }
            try #require(world.run(400) { followers.contains(where: leads) })
            try #require(leads(leader))
            return try #require(followers.first(where: leads))
        }

        func leads(_ node: NodeID) -> Bool { world.cluster.onNode(node) { $0.leads(0) } == true }

        /// The names of the frames of reads, opens and proofs that are sent meanwhile.
        func frames(during body: () throws -> Void) rethrows -> [String] {
            var names: [String] = []
            world.cluster.network.onSend = { _, _, frames in
                for frame in frames {
                    switch frame {
                    case .witnessedRead: names.append("witnessed read")
                    case .read(let calls):
                        names += calls.map { $0.request.read is TestimoniesRead ? "inquiry" : "read" }
                    case .raft(let envelopes) where envelopes.contains { $0.partition == partition }:
                        names.append("raft")
                    default: break
                    }
                }
            }
            defer { world.cluster.network.onSend = nil }
            try body()
            return names
        }
    }

    @Test(arguments: [false, true]) func aDeposedLeadersAnswerIsNotAccepted(isPlanted: Bool) throws {
        let scene: Scene = try Scene(planted: isPlanted ? .witnessTermIgnored : [])
        let world: World = scene.world
        let user: UserID = try world.user(scene.user { $0 == scene.partition })
        let successor: NodeID = try scene.depose()
        #expect(world.propose(Command(ChangeAccountCommand(user, .disabled(true))), at: successor) == .done)
        let account: AccountRecord? = try world.read(AccountRead(user), at: scene.asker).get()
        #expect(account?.disabled == !isPlanted)
    }

    @Test(arguments: [false, true]) func aSessionDoesNotCatchUpWithADeposedLeader(isPlanted: Bool) throws {
        let scene: Scene = try Scene(planted: isPlanted ? .witnessTermIgnored : [])
        let world: World = scene.world
        let name: String = try scene.user { world.cluster.leader(of: $0) == scene.asker }
        let group: ConversationID = try world.group(in: scene.partition, name)
        // The first session of a node opens its streams, and this one only joins them.
        try world.device("first", "phone", at: scene.asker)
        let phone: SimulationDevice = try world.device(name, "phone", at: scene.asker)
        phone.reconnects = false
        phone.disconnect()
        let successor: NodeID = try scene.depose()
        let send: SendCommand = SendCommand(
            conversation: group, peer: nil, sender: phone.user, device: DeviceID(validated: "desk"),
            id: MessageID(UUID128.version4(using: &world.generator)), type: "text", content: .init(string: "\"hi\""),
            order: SendOrder(session: SessionID(1), run: 1, counter: 1, base: 1))
        let result: CommandResult? = world.propose(.send(send), at: successor)
        try #require(result.map { if case .sent = $0 { true } else { false } } == true)
        phone.connect(to: scene.asker)
        try #require(world.run(5_000) { phone.isCaughtUp })
        #expect(phone.received[group]?.count == (isPlanted ? nil : 1))
    }

    /// The asker learns of the new leader by a hint, without its term, and the session joins a stream that is opening.
    @Test(arguments: Array(stride(from: 0, through: 120, by: 8)))
    func aSessionThatOpensJustAfterAChangeOfLeaderGetsItsBacklog(delay: Int) throws {
        let scene: Scene = try Scene()
        let (world, network) = (scene.world, scene.world.cluster.network)
        let name: String = try scene.user { world.cluster.leader(of: $0) == scene.asker }
        let group: ConversationID = try world.group(in: scene.partition, name, "first")
        let first: SimulationDevice = try world.device("first", "phone", at: scene.asker)
        let phone: SimulationDevice = try world.device(name, "phone", at: scene.asker)
        phone.reconnects = false
        phone.disconnect()
        try world.write(in: group, by: "first")
        // A claim is answered at once, but the opening of a stream waits for a round between the replicas.
        let successor: NodeID = scene.followers[0]
        for other in [scene.leader, scene.followers[1]] {
            network.slow(from: other, to: successor, 60_000_000...60_000_000)
        }
        world.cluster.onNode(scene.leader) { node in
            let store = node.links.store(of: successor) ?? StoreID(0)
            node.replicas[0]?.onCore { $0.receive(.transferLeadership(to: RaftPeer(node: successor, store: store))) }
        }
        try #require(world.run(1_000) { scene.leads(successor) })
        // Nothing tells the asker of the change, except this hint.
        world.cluster.onNode(scene.asker) { [leader = scene.leader] in
            $0.streams.follow(successor, saidBy: leader, in: 0)
            $0.streams.reopen()
        }
        world.run(delay)
        phone.connect(to: scene.asker)
        #expect(world.run(5_000) { phone.isCaughtUp && first.isCaughtUp })
        #expect(phone.received[group]?.count == 1)
    }

    @Test func aReadCostsASleepingGroupNoHeartbeat() throws {
        let scene: Scene = try Scene()
        let user: UserID = try scene.world.user(scene.user { $0 == scene.partition })
        scene.world.run(5_000)
        func frames(at node: NodeID) throws -> [String] {
            try scene.frames { _ = try scene.world.read(AccountRead(user), at: node).get() }.sorted()
        }
        #expect(try frames(at: scene.followers[0]) == ["witnessed read"])
        #expect(try frames(at: scene.leader) == ["inquiry"])
        #expect(try frames(at: scene.asker) == ["inquiry", "witnessed read"])
        // The leader needs no proof for this one.
        let people: [String] = try scene.frames {
            _ = try scene.world.read(PeopleRead([user]), of: scene.partition, at: scene.leader).get()
        }
        #expect(people.isEmpty)
    }

    @Test func silentWitnessesDelayOnlyTheFirstReads() throws {
        let scene: Scene = try Scene()
        let world: World = scene.world
        let user: UserID = try world.user(scene.user { $0 == scene.partition })
        for follower in scene.followers { world.cluster.network.mute(from: follower, to: scene.asker) }
        let milliseconds: [UInt64] = try (0..<4).map { _ in
            let start: UInt64 = world.cluster.executor.now
            let account: AccountRecord? = try world.read(AccountRead(user), at: scene.asker).get()
            #expect(account?.user == user)
            return (world.cluster.executor.now - start) / 1_000_000
        }
        #expect(milliseconds.prefix(2).allSatisfy { $0 >= 150 && $0 < 270 }, "\(milliseconds)")
        #expect(milliseconds.suffix(2).allSatisfy { $0 < 20 }, "\(milliseconds)")
    }

    @Test func aSilentWitnessDoesNotCloseTheStreams() throws {
        let scene: Scene = try Scene()
        let world: World = scene.world
        let name: String = try scene.user { world.cluster.leader(of: $0) == scene.leader && $0 != scene.partition }
        let group: ConversationID = try world.group(in: scene.partition, name, "first")
        try world.device("first", "phone", at: scene.asker)
        let phone: SimulationDevice = try world.device(name, "phone", at: scene.asker)
        phone.reconnects = false
        phone.disconnect()
        try world.write(in: group, by: "first")
        for follower in scene.followers { world.cluster.network.mute(from: follower, to: scene.asker) }
        var opens: [OpenRequest] = []
        world.cluster.network.onSend = { _, to, frames in
            for case .open(let request) in frames where to == scene.leader { opens.append(request) }
        }
        phone.connect(to: scene.asker)
        #expect(world.run(900) { phone.isCaughtUp })
        #expect(phone.received[group]?.count == 1)
        #expect(opens.contains { $0.partitions == [scene.partition] } && !opens.contains(where: \.reset))
    }
}

extension World {
    fileprivate func read<Read: PartitionRead>(
        _ read: Read, of partition: PartitionID, at node: NodeID
    ) throws -> Result<Read.Answer, Rejection> {
        try ask(at: node) { await $0.read(read, of: partition) }
    }
}
