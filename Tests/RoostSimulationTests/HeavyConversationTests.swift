import RoostChat
import RoostCore
import RoostModel
import RoostProtocol
import RoostSimulation
import RoostStorage
import RoostTesting
import Testing

@testable import RoostNode

/// A channel of 2,000 rows, at nodes that read 100 at once and keep nothing in memory once it is written.
@Suite(.simulated) struct HeavyConversationTests {
    private static let rowsAtOnce = 100
    /// The attempt that shows the channel to be heavy, and a few lookups by key.
    private static let rowsATurn = 3 * rowsAtOnce

    private struct Scene {
        let world: World
        let channel: ConversationID
        /// The most rows that a node has read on its core executor in one instant of `run`.
        var mostRows = 0

        init(rowsAtOnce: Int = HeavyConversationTests.rowsAtOnce, retentionSeconds: Int = 0) throws {
            world = try World(seed: 1, partitions: 1) {
                $0.rowsAtOnce = rowsAtOnce
                $0.durability.cacheBytes = 0
                $0.durability.scrubDays = 0
                $0.durability.retentionSeconds = retentionSeconds
            }
            let channel = try world.conversation(.channel, "ada", "bob")
            self.channel = channel
            try world.addCrowd(1_000, to: channel, by: "ada")
            let cursors = (1...1_000).map {
                CursorAdvance(user: UserID(UUID128(high: 0, low: $0)), device: .reader, conversation: channel, seq: 1)
            }
            #expect(world.propose(Command(AdvanceCursorsCommand(cursors))) == .done)
        }

        func replicas<Value: Sendable>(_ body: @Sendable (isolated Partition) -> Value) -> [Value?] {
            world.cluster.nodeIDs.map { world.cluster.onNode($0) { $0.replicas[0]?.onCore(body) } ?? nil }
        }

        var isEvicted: Bool { replicas { [channel] in $0.state.isCached(channel) }.allSatisfy { $0 == false } }

        @discardableResult
        mutating func run(_ milliseconds: UInt64, until isDone: (Scene) -> Bool = { _ in false }) -> Bool {
            let scene = self
            func rowsRead() -> [Int] { scene.replicas { $0.tables.rowsRead }.map { $0 ?? 0 } }
            var (instant, before, last) = (world.cluster.executor.now, rowsRead(), rowsRead())
            var most = mostRows
            defer { mostRows = most }
            return world.cluster.run(milliseconds: milliseconds) {
                if scene.world.cluster.executor.now > instant {
                    (instant, before) = (scene.world.cluster.executor.now, last)
                }
                last = rowsRead()
                most = max(most, zip(last, before).map(-).max() ?? 0)
                return isDone(scene)
            }
        }

        mutating func coolDown() { #expect(run(20_000) { $0.isEvicted }) }
    }

    private func mostRows(rowsAtOnce: Int) throws -> Int {
        var scene = try Scene(rowsAtOnce: rowsAtOnce)
        let (world, channel) = (scene.world, scene.channel)
        let ada = try world.device("ada", "phone", at: world.node(1))
        let bob = try world.device("bob", "phone", at: world.node(2))
        scene.coolDown()
        var news: [Message] { bob.received[channel]?.filter { $0.change == nil } ?? [] }
        let sent = (1...3).map { ada.send(to: channel, "news \($0)") }
        #expect(scene.run(200) { _ in news.count == 3 && ada.accepted.count == 3 }, "no send is repeated")
        #expect(news.map(\.id) == sent)
        let head = try #require(news.last).seq
        #expect(world.propose(Command(MarkUnreadCommand(channel, of: bob.user, from: head))) == .done)
        scene.coolDown()
        bob.session?.markRead(channel, head)
        scene.run(8_000)
        let found = try world.read(ConversationRead(channel, for: bob.user)).get()
        #expect(found?.reading?.readSeq == head)
        #expect(found?.settings.unreadFrom == nil)
        world.expectWhole()
        return scene.mostRows
    }

    @Test func noTurnLoadsItForAMessageOrAMark() throws {
        #expect(try mostRows(rowsAtOnce: Self.rowsAtOnce) <= Self.rowsATurn)
    }

    @Test func aLoadAtOnceWouldBeCounted() throws { #expect(try mostRows(rowsAtOnce: 10_000) > 2_000) }

    @Test func noTurnLoadsItAfterARestart() throws {
        var scene = try Scene()
        let world = scene.world
        let follower = try #require(world.cluster.nodeIDs.last { $0 != world.cluster.leader(of: 0) })
        scene.coolDown()
        world.cluster.kill(follower)
        try world.write(in: scene.channel, by: "ada", "ada")
        try world.cluster.start(follower)
        #expect(scene.run(10_000) { Set($0.replicas { $0.state.appliedIndex }).count == 1 })
        #expect(scene.mostRows <= Self.rowsATurn)
        world.expectAgreement()
    }

    @Test func retentionWaitsForItsLastReader() throws {
        var scene = try Scene(retentionSeconds: 2)
        let (world, channel) = (scene.world, scene.channel)
        func removed() -> UInt64? { world.cluster.running[world.node(1)]?.node.context.counters.messagesRemoved.value }
        let bob = try world.device("bob", "phone")
        scene.run(12_000)
        bob.disconnect()
        let before = removed()
        try world.write(in: channel, by: "ada")
        scene.run(5_000)
        #expect(removed() == before, "bob comes after the crowd")
        bob.connect()
        #expect(scene.run(20_000) { _ in removed() != before })
        #expect(scene.mostRows <= Self.rowsATurn)
    }
}
