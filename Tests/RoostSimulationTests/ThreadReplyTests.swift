import NIOCore
import RoostChat
import RoostCore
import RoostModel
import RoostProtocol
import RoostSimulation
import RoostStorage
import RoostTesting
import Testing

@testable import RoostNode

/// Replies on their way through a cluster.
@Suite(.simulated) struct ThreadReplyTests {
    private func reply(to seq: UInt64, in group: ConversationID, mentions: [UserID] = []) -> ClientSend {
        var details: MessageDetails = MessageDetails(mentions: mentions)
        details.thread = ThreadReply(root: seq)
        return ClientSend(id: nil, conversation: group, content: ByteBuffer(string: "\"reply\""), details: details)
    }

    /// Returns the seq of the accepted message.
    @discardableResult
    private func post(_ send: ClientSend, by device: SimulationDevice, in world: World) throws -> UInt64 {
        let id: MessageID = device.send(send)
        world.run(10_000) { device.outbox.isEmpty }
        return try #require(device.accepted[id], "seed \(world.seed): \(device.summary)").seq
    }

    private func thread(_ root: UInt64, in group: ConversationID, of name: String, _ world: World) throws
        -> MemberThread
    {
        try world.read(ThreadRead(ThreadRootRead(conversation: group, seq: root, user: world.user(name)))).get()
    }

    @Test(arguments: World.seeds(4)) func repliesThatAreSentAgainStayOneEachAndInOrder(seed: UInt64) throws {
        let world: World = try World(seed: seed, partitions: 1)
        let group: ConversationID = try world.conversation(.group, "ada", "bob")
        try world.write(in: group, by: "bob")
        let leader: NodeID = try #require(world.cluster.leader(of: 0))
        let ada: SimulationDevice = try world.device("ada", "phone", at: world.cluster.nodeIDs.first { $0 != leader })
        try world.device("bob", "phone")
        func sendPairs() -> [MessageID] {
            (0..<3).flatMap { _ in [ada.send(reply(to: 1, in: group)), ada.send(to: group, "plain")] }
        }
        var ids: [MessageID] = sendPairs()
        // The first reply is committed, but its sender does not hear of that. Later ones are still being looked up.
        #expect(world.run(5_000) { world.cluster.onNode(leader) { $0.ledMessages()[group]?.count ?? 0 } ?? 0 > 1 })
        #expect(ada.accepted.isEmpty, "seed \(seed)")
        ids += sendPairs()
        world.cluster.kill(leader)
        ada.disconnect()
        #expect(world.run(20_000) { ada.outbox.isEmpty }, "seed \(seed): \(ada.summary)")
        #expect(ada.attempted[ids[0]] ?? 0 > 1, "seed \(seed)")
        #expect(ids.map { ada.accepted[$0]?.seq } == Array(2...13), "seed \(seed)")
        let seen: MemberThread = try thread(1, in: group, of: "bob", world)
        #expect(seen.replies?.count == 6 && seen.unread == 6, "seed \(seed)")
        try world.cluster.start(leader)
        world.expectWhole()
    }

    /// Until all nodes are upgraded, the former rule applies, by which nobody follows in a large group.
    @Test(arguments: [6, 7] as [UInt16]) func mentioningEverybodyReachesAllOfALargeGroup(version: UInt16) throws {
        let world = try World(seed: 1, partitions: 1) { $0.speaks = version }
        let group = try world.conversation(.group, "ada", "bob")
        try world.write(in: group, by: "ada")
        try world.addCrowd(2_000, to: group, by: "ada")
        try post(reply(to: 1, in: group, mentions: [.everybody]), by: world.device("ada", "phone"), in: world)
        let seen = try thread(1, in: group, of: "bob", world)
        #expect(seen.isFollowing == (version == 7) && seen.mentions == (version == 7 ? 1 : 0))
        world.expectAgreement()
    }

    @Test func noMarkIsDroppedWhenManyThreadsAreReadAtOnce() throws {
        let world = try World(seed: 1, nodes: 1, partitions: 1) { $0.limits.messagesPerSecondUser = 1_000 }
        let group = try world.conversation(.group, "ada", "bob")
        let roots: ClosedRange<UInt64> = 1...300
        for _ in roots { try world.write(in: group, by: "bob") }
        let ada = try world.device("ada", "phone")
        for root in roots { try post(reply(to: root, in: group), by: ada, in: world) }
        let bob = try world.device("bob", "phone")
        let unread = ThreadsRead(user: bob.user, after: nil, limit: 1_000, onlyUnread: true, withRoots: false)
        #expect(try world.read(unread).get().threads.count == roots.count)
        let user = bob.user
        world.cluster.onNode(world.node(1)) { node in
            for root in roots {
                var mark = ClientRead(group, seq: 2 * roots.upperBound)
                mark.thread = root
                node.features.threads.noteRead(mark, by: user, knowsThreads: true)
            }
        }
        world.run(1_000)
        #expect(try world.read(unread).get().threads.isEmpty)
    }

    @Test func aRefusalNamesTheFieldThatIsWrong() throws {
        let world = try World(seed: 1, partitions: 1)
        let group = try world.conversation(.group, "ada", "bob")
        try world.write(in: group, by: "ada")
        let bob = try #require(try world.device("bob", "phone").session)
        var quoting = reply(to: 1, in: group)
        quoting.details?.replyTo = 9
        var plain = quoting
        plain.details?.thread = nil
        bob.send([reply(to: 9, in: group), quoting, plain])
        world.run(2_000)
        #expect(bob.errors.map { $0.detail.prefix { $0 != ":" } } == ["thread", "reply_to", "reply_to"])
    }

    /// Once its sender has left, the node cannot find the root any more, and has only the seq that they named.
    @Test(arguments: [false, true]) func aRepeatedReplyToAReplyIsRecognized(afterLeaving: Bool) throws {
        let world: World = try World(seed: 1, partitions: 1)
        let group: ConversationID = try world.conversation(.group, "ada", "bob")
        try world.write(in: group, by: "ada")
        let follower: NodeID? = world.cluster.nodeIDs.first { $0 != world.cluster.leader(of: 0) }
        let bob: SimulationDevice = try world.device("bob", "phone", at: follower)
        try post(reply(to: post(reply(to: 1, in: group), by: bob, in: world), in: group), by: bob, in: world)
        if afterLeaving { try world.change(group, by: "ada", .remove, "bob") }
        let sent: SimulationDevice.Sent = try #require(bob.sent.last)
        let answer: AcceptedFrame = try #require(bob.accepted[sent.id])
        bob.repeatSend(sent.send, answered: answer)
        world.run(1_000)
        #expect(bob.session?.errors.map(\.codeText) == [] && bob.session?.accepted.suffix(2) == [answer, answer])
        var other: ClientSend = sent.send
        other.content = ByteBuffer(string: "\"another\"")
        bob.reuse(other)
        world.run(1_000)
        #expect(bob.session?.errors.map(\.code) == [.idReused])
    }

    @Test(arguments: World.seeds(2)) func onlyFollowersAreToldOfTheirNewCount(seed: UInt64) throws {
        let world: World = try World(seed: seed, partitions: 1)
        let group: ConversationID = try world.conversation(.group, "ada", "bob", "cyd", "dan")
        try world.write(in: group, by: "ada")
        let executor: SimulationExecutor = world.cluster.executor
        let devices: [SimulationDevice] = try ["ada", "bob", "cyd", "dan"].map { name in
            try world.device(name, "phone") { device in
                device.wantsSignals = true
                device.describe = { id, _, done in
                    executor.schedule(after: 1_000) { done(ConversationFrame(left: id, settings: nil, revision: nil)) }
                }
            }
        }
        /// Who gets a `conversation` frame within a second.
        func told(by action: () throws -> Void) rethrows -> [Bool] {
            let before: [Int] = devices.map { $0.session?.frames.count ?? 0 }
            try action()
            world.run(1_000)
            return zip(devices, before).map {
                $0.session?.frames.dropFirst($1).contains(.conversation(group, nil)) == true
            }
        }
        world.run(1_000)
        let (ada, bob, cyd): (SimulationDevice, SimulationDevice, SimulationDevice) = (
            devices[0], devices[1], devices[2]
        )
        #expect(told { bob.send(to: group, "plain") } == [false, false, false, false], "seed \(seed)")
        let mentioning: ClientSend = reply(to: 1, in: group, mentions: [cyd.user])
        #expect(try told { try post(mentioning, by: bob, in: world) } == [true, true, true, false], "seed \(seed)")
        var mark: ClientRead = ClientRead(group, seq: 3)
        mark.thread = 1
        #expect(told { cyd.session?.say(mark) } == [false, false, true, false], "seed \(seed)")
        let unfollow: Command = Command(
            FollowThreadCommand(conversation: group, root: 1, user: ada.user, isFollowing: false))
        #expect(told { _ = world.propose(unfollow) } == [true, false, false, false], "seed \(seed)")
        #expect(told { bob.change(group, 3, .react(["👍"])) } == [false, false, false, false], "seed \(seed)")
        #expect(told { bob.change(group, 3, .delete) } == [false, true, true, false], "seed \(seed)")
    }

    /// The entries have lost their texts and mentions, and must still make the same followers.
    @Test func strippedEntriesAreReplayedToTheSameThreads() throws {
        let world: World = try World(seed: 1, partitions: 1)
        let group: ConversationID = try world.conversation(.group, "ada", "bob", "cyd", "dan")
        let (ada, bob): (SimulationDevice, SimulationDevice) = try (world.device("ada", "a"), world.device("bob", "b"))
        let root: UInt64 = try post(
            ClientSend(id: nil, conversation: group, content: ByteBuffer(string: "\"root\"")), by: ada, in: world)
        let seq: UInt64 = try post(reply(to: root, in: group, mentions: [world.user("cyd")]), by: bob, in: world)
        bob.change(group, seq, .edit(type: "text", content: ByteBuffer(string: "1")), mentions: [try world.user("dan")])
        try post(reply(to: seq, in: group), by: bob, in: world)
        bob.change(group, seq, .delete)
        ada.change(group, root, .delete)
        world.expectWhole()
        world.run(6_000)
        let victim: NodeID = try #require(world.cluster.nodeIDs.first { $0 != world.cluster.leader(of: 0) })
        let disk: SQLiteStore = try #require(world.cluster.disk(of: victim))
        let rows: [String] = try disk.dump(ThreadFollow.table, of: 0)
        #expect(try rows.count == 4 && !disk.logTexts(of: 0).contains { $0.contains("\"root\"") })
        world.cluster.kill(victim)
        try disk.clearState(0)
        try world.cluster.start(victim)
        world.expectWhole()
        #expect(try disk.dump(ThreadFollow.table, of: 0) == rows)
    }
}
