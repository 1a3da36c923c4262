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

@Suite(.simulated) struct WebhookTests {
    /// A cluster with a hook, its endpoint, and a group with a device that writes to it.
    private final class Scene {
        let world: World
        let group: ConversationID
        let ada: SimulationDevice
        var status = 200
        var calls: [SimulationWebhooks.Call] = []
        var taken: [WebhookEvent] = []

        init(events: String = "message.*", configure: (inout ClusterConfig) -> Void = { _ in }) throws {
            world = try World(seed: 1, partitions: 2) {
                $0.features.hooks = [
                    HookConfig(name: "app", endpoint: WebhookEndpoint(url: "http://app"), events: [events])
                ]
                configure(&$0)
            }
            group = try world.conversation(.group, "ada", "bob")
            ada = try world.device("ada", "phone")
            world.run(3_000)
            world.cluster.features.webhooks.answer = { [unowned self] call in
                calls.append(call)
                if status == 200 { taken += call.events }
                return WebhookResponse(status: status)
            }
        }

        var texts: [String] { taken.compactMap { $0.text("content") } }

        func send(_ texts: [String]) {
            for text in texts { ada.send(to: group, text) }
            #expect(world.run(10_000) { ada.outbox.isEmpty })
        }

        func change(_ seq: UInt64, _ kind: ClientChange.Kind) {
            ada.change(group, seq, kind)
            #expect(world.run(10_000) { !ada.isChanging })
        }

        func killLeader() throws {
            world.cluster.kill(try #require(world.cluster.leader(of: world.cluster.partition(of: group))))
        }

        func pass(hours: Int64) {
            for life in world.cluster.running.values { life.clock.wallOffset += hours * 3_600_000_000 }
            world.run(8_000)
        }
    }

    /// The same replica leads both terms, as it may after an election.
    @Test func anAnswerToAFormerTermPausesNothing() throws {
        let scene = try Scene()
        let (world, partition) = (scene.world, scene.world.cluster.partition(of: scene.group))
        world.cluster.features.webhooks.latency = 2_000_000_000...2_000_000_000
        scene.status = 410
        scene.send(["one"])
        #expect(world.run(1_000) { !scene.calls.isEmpty })
        scene.status = 200
        let leader = try #require(world.cluster.leader(of: partition))
        _ = world.cluster.onNode(leader) { $0.replicas[partition]?.onCore { $0.renewDuties() } }
        world.run(5_000)
        scene.send(["two"])
        world.run(5_000)
        #expect(scene.texts == ["one", "two"])
    }

    @Test func everyKindOfEventArrivesAndCanBePulled() throws {
        let scene = try Scene(events: "*") { $0.features.hooks[0].batch = 1 }
        let (world, group, ada) = (scene.world, scene.group, scene.ada.user)
        func expect(_ types: String..., after step: () throws -> Void) rethrows {
            let before = scene.taken.count
            try step()
            world.run(1_000)
            #expect(scene.taken[before...].map(\.type) == types)
        }
        expect("message.created") { scene.send(["hi"]) }
        expect("message.edited") { scene.change(1, .edit(type: "text", content: ByteBuffer(string: "\"ho\""))) }
        expect("message.pinned") { scene.change(1, .pin(true)) }
        expect("message.reactions") { scene.change(1, .react(["👍"])) }
        let report = Command(MessageReport(conversation: group, seq: 1, reporter: ada, reason: "rude"))
        expect("report.created") { for _ in 1...2 { _ = world.propose(report) } }
        expect("message.deleted") { scene.change(1, .delete) }
        try expect("user.created") { try world.user("cyd") }
        try expect("member.added") { for _ in 1...2 { try world.change(group, by: "ada", .add, "cyd") } }
        try expect("member.role") { try world.change(group, by: "ada", .promote, "cyd") }
        try expect { try world.change(group, by: "bob", .remove, "cyd") }
        try expect("member.removed") { try world.change(group, by: "ada", .remove, "cyd") }
        expect("conversation.updated") {
            _ = world.propose(Command(ChangeConversationCommand(group, by: ada, name: "Team")))
        }
        expect("user.updated") { _ = world.propose(Command(ChangeAccountCommand(ada, .profile(.init(name: "Ada"))))) }
        expect("conversation.created", "message.created") { scene.ada.send(toUser: "cyd", "one") }
        expect("message.created") { scene.ada.send(toUser: "cyd", "two") }
        let hide = SendCommand(.hide, of: 1, in: group, by: ada, id: MessageID(UUID128(high: 1, low: 1)))
        expect { _ = world.propose(.send(hide)) }
        let cyd = try world.user("cyd")
        expect("user.deleted") { _ = world.propose(Command(ChangeAccountCommand(cyd, .deleted(.keepMessages)))) }
        #expect(scene.taken.last?.text("user_id") == cyd.description)
        #expect(scene.texts == ["hi", "ho", "one", "two"])
        #expect(scene.calls.map(\.request.id) == scene.taken.map(\.id))

        let node = try #require(world.cluster.running[world.node(1)]).node
        let answers = try #require(world.cluster.await { await node.readAll(EventsRead(after: 0)) })
        let pulled = Set(try answers.flatMap { try $0.get().events.map(\.id) })
        #expect(scene.taken.filter { !pulled.contains($0.id) }.map(\.type) == ["message.edited"])
    }

    @Test func aDeletedAccountsCleanupArrivesWithoutItsText() throws {
        let scene = try Scene(events: "*")
        scene.status = 503
        scene.send(["secret"])
        #expect(scene.world.propose(Command(ChangeAccountCommand(scene.ada.user, .deleted(.removeMessages)))) == .done)
        scene.world.run(4_000)
        scene.status = 200
        scene.world.run(10_000)
        let types = scene.taken.map(\.type).sorted()
        #expect(types == ["member.removed", "message.created", "message.deleted", "user.deleted"])
        #expect(scene.texts.isEmpty)
    }

    @Test func theNextLeaderSendsWhatIsLeftInBatchesAndThenRests() throws {
        let scene = try Scene()
        scene.send(["before"])
        scene.world.run(2_000)
        scene.status = 500
        let texts = (1...150).map(String.init)
        scene.send(texts)
        scene.world.run(4_000)
        #expect(scene.calls.count > 2 && Set(scene.calls.dropFirst().map(\.request.id)).count == 1)
        try scene.killLeader()
        (scene.status, scene.calls) = (200, [])
        scene.world.run(15_000)
        #expect(scene.texts == ["before"] + texts && scene.calls.count == 2)

        var entries = 0
        scene.world.cluster.onSynced = { _, writes in entries += writes.flatMap(\.entries).count }
        scene.world.run(10_000)
        #expect(entries == 0)
    }

    @Test func aRetryHasNoTextThatWasErasedSince() throws {
        let scene = try Scene()
        scene.status = 503
        scene.send(["secret 1", "secret 2"])
        scene.world.run(500)
        scene.change(1, .edit(type: "text", content: ByteBuffer(string: "\"secret 3\"")))
        scene.change(1, .delete)
        scene.change(2, .edit(type: "text", content: ByteBuffer(string: "\"public\"")))
        scene.status = 200
        scene.world.run(5_000)
        #expect(scene.taken.map(\.type) == ["message.created", "message.created", "message.deleted", "message.edited"])
        #expect(scene.texts == ["public", "public"])
    }

    @Test func gonePausesEveryPartitionUntilItIsResumed() throws {
        let scene = try Scene(events: "*")
        scene.status = 410
        scene.send(["kept"])
        scene.world.run(1_000)
        scene.status = 200
        for name in ["cyd", "dan", "eve", "fay"] { try scene.world.user(name) }
        for id in scene.world.cluster.nodeIDs { scene.world.cluster.kill(id) }
        try scene.world.cluster.startAll()
        scene.world.run(8_000)
        #expect(scene.calls.count == 1)
        for partition: PartitionID in [0, 1] {
            #expect(scene.world.propose(Command(PauseFeedCommand("app", because: nil, in: partition))) == .done)
        }
        scene.world.run(1_000)
        #expect(scene.texts == ["kept"] && scene.taken.count == 5)
    }

    @Test(arguments: [71, 73] as [Int64]) func retentionWaitsForAHookFor72Hours(outage: Int64) throws {
        let scene = try Scene { $0.durability.retentionSeconds = 60 }
        scene.status = 500
        scene.send(["old"])
        scene.pass(hours: outage)
        scene.status = 200
        #expect(scene.world.run(40_000) { !scene.taken.isEmpty })
        #expect(scene.taken.map(\.type) == [outage < 72 ? "message.created" : "message.skipped"])
        scene.world.run(5_000)
        #expect(scene.world.cluster.storedSeqs(of: scene.group) == [[], [], []])
    }
}
