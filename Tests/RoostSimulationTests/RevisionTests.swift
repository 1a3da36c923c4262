import NIOCore
import RoostChat
import RoostCore
import RoostModel
import RoostNode
import RoostProtocol
import RoostSimulation
import RoostTesting
import Testing

/// What sessions with `features=state` are told.
@Suite(.simulated) struct RevisionTests {
    /// A device that keeps the copies which it is sent.
    private final class Client {
        var held: HeldCopies
        var reloads: Int = 0
        var updates: Int = 0
        var device: SimulationDevice?

        init(_ name: String, _ world: World, isDeaf: Bool = false) throws {
            held = HeldCopies(of: try world.user(name))
            device = try world.device(name, isDeaf ? "deaf" : "phone") { device in
                device.features = ["state"]
                device.onText = { [weak self] text in
                    let frame: StateFrame? = try? StateFrame(parsing: text)
                    if case .reload? = frame { self?.reloads += 1 }
                    if case .updated? = frame { self?.updates += 1 }
                    if frame == nil || !isDeaf { self?.held.take(text) }
                }
            }
        }

        func message(_ seq: UInt64, in id: ConversationID) -> Message? {
            if case .shown(let message)? = held.copy(of: seq, in: id) { message } else { nil }
        }
    }

    private let world: World
    private let group: ConversationID

    init() throws {
        world = try World(seed: 1, partitions: 1)
        group = try world.conversation(.group, "ada", "bob")
    }

    @Test func aDeletionBringsTheNewCopyAndTheNewCounts() throws {
        let (ada, bob) = try (world.device("ada", "desk"), Client("bob", world))
        for text in ["one", "two"] { ada.send(to: group, text) }
        world.run(1_000)
        ada.change(group, 2, .delete)
        world.run(1_000)
        #expect(bob.message(2, in: group).map { ($0.revision, $0.state?.isDeleted) == (3, true) } == true)
        #expect(bob.held.row(of: group).map { [$0.unread, $0.totalUnread] } == [1, 1])
    }

    @Test func aPlainMessageBringsNothingElse() throws {
        let (ada, bob) = try (world.device("ada", "desk"), Client("bob", world))
        world.run(1_000)
        let before: Int = bob.device?.session?.frames.count ?? 0
        ada.send(to: group, "one")
        world.run(2_000)
        #expect(bob.device?.session?.frames.count == before + 1)
    }

    @Test func aCopyThatWasNotAcknowledgedComesAgain() throws {
        let (ada, bob) = try (world.device("ada", "desk"), Client("bob", world))
        ada.send(to: group, "one")
        world.run(6_000)
        bob.device?.session?.acknowledges = false
        ada.change(group, 1, .pin(true))
        world.run(6_000)
        bob.held = HeldCopies(of: try world.user("bob"))
        bob.device?.disconnect()
        world.run(2_000)
        #expect(bob.message(1, in: group)?.revision == 2)
    }

    @Test func leavingAndReturningEachBringAReload() throws {
        let bob = try Client("bob", world)
        try world.write(in: group, by: "ada")
        try world.change(group, by: "ada", .remove, "bob")
        world.run(1_000)
        #expect(bob.reloads == 1 && bob.held.row(of: group)?.hasLeft == true)
        try world.change(group, by: "ada", .add, "bob")
        world.run(1_000)
        #expect(bob.reloads == 2 && bob.held.row(of: group)?.hasLeft == false)
    }

    /// To a former member, a message that was edited later appears deleted.
    @Test func aCopyThatWasReadBeforeAReturnIsReadAgain() throws {
        func setReadTime(_ nanoseconds: UInt64) {
            for id in world.cluster.nodeIDs { world.cluster.changeDisk(id) { $0.read = nanoseconds...nanoseconds } }
        }
        let (ada, bob) = try (world.device("ada", "desk"), Client("bob", world))
        ada.send(to: group, "one")
        world.run(1_000)
        try world.change(group, by: "ada", .remove, "bob")
        world.run(2_000)
        // The first slow read decides the edit. He returns during the second, which is for his copy.
        setReadTime(400_000_000)
        ada.change(group, 1, .edit(type: "text", content: ByteBuffer(string: #""two""#)))
        world.run(550)
        setReadTime(100_000)
        try world.change(group, by: "ada", .add, "bob")
        world.run(2_000)
        #expect(bob.message(1, in: group)?.content == ByteBuffer(string: #""two""#))
    }

    @Test func aReplyThatAMemberHasMissedDoesNotReviseTheirRoot() throws {
        let (ada, bob) = try (world.device("ada", "desk"), world.user("bob"))
        var details = MessageDetails()
        details.thread = ThreadReply(root: 1)
        ada.send(to: group, "root")
        world.run(1_000)
        try world.change(group, by: "ada", .remove, "bob")
        _ = ada.send(ClientSend(id: nil, conversation: group, content: ByteBuffer(string: "1"), details: details))
        world.run(1_000)
        try world.change(group, by: "ada", .add, "bob")
        ada.change(group, 3, .delete)
        world.run(2_000)
        let node = try #require(world.cluster.running[world.node(1)]?.node)
        for (user, revision) in [(ada.user, UInt64(5)), (bob, 1)] {
            let read = HistoryRead(of: group, for: user, before: 2, after: nil, limit: 1)
            let page = world.cluster.await { await node.read(read) }
            #expect(try page?.get().first?.revision == revision)
        }
    }

    @Test func aFormerMembersRevisionRisesWithEachLossAndHidesHowFarTheGroupHasCome() throws {
        let (ada, bob) = try (world.device("ada", "desk"), Client("bob", world))
        var details = MessageDetails()
        details.thread = ThreadReply(root: 1)
        ada.send(to: group, "root")
        world.run(1_000)
        for _ in 2...3 {
            _ = ada.send(ClientSend(id: nil, conversation: group, content: ByteBuffer(string: "1"), details: details))
        }
        world.run(1_000)
        ada.change(group, 1, .react(["👍"]))
        world.run(2_000)
        try world.change(group, by: "ada", .remove, "bob")
        for _ in 0..<40 { ada.send(to: group, "later") }
        world.run(2_000)

        var revisions: [UInt64] = []
        for (seq, kind) in [(UInt64(1), ClientChange.Kind.react(["🎉"])), (2, .delete), (3, .delete), (1, .delete)] {
            ada.change(group, seq, kind)
            world.run(2_000)
            revisions.append(try #require(bob.message(1, in: group)).revision)
        }
        #expect(revisions == [7, 8, 9, 25])
        #expect((1...3).allSatisfy { bob.message($0, in: group)?.state?.isDeleted == true })
    }

    @Test func aFormerMemberWhoWasAwayGetsTheNewCopiesOnce() throws {
        let (ada, bob) = try (world.device("ada", "desk"), Client("bob", world))
        let seqs: ClosedRange<UInt64> = 1...UInt64(DeliveryWindow.readLimit + 6)
        for _ in seqs { ada.send(to: group, "secret") }
        world.run(3_000)
        try world.change(group, by: "ada", .remove, "bob")
        world.run(6_000)
        bob.device?.reconnects = false
        bob.device?.disconnect()
        ada.send(to: group, "later")
        world.run(1_000)
        for seq in seqs + [seqs.upperBound + 2] { ada.change(group, seq, .delete) }
        world.run(6_000)

        for _ in 1...2 {
            bob.device?.connect()
            world.run(8_000)
            #expect(seqs.allSatisfy { bob.message($0, in: group)?.state?.isDeleted == true })
            #expect(bob.updates == seqs.count && bob.reloads == 1)
            bob.device?.disconnect()
            world.run(1_000)
        }
    }

    @Test func aClientThatLosesUpdatesIsNoticed() throws {
        let (ada, bob, deaf) = try (
            world.device("ada", "desk"), Client("bob", world), Client("bob", world, isDeaf: true)
        )
        ada.send(to: group, "one")
        world.run(1_000)
        #expect(deaf.held.differences(from: bob.held) == [])
        ada.change(group, 1, .delete)
        world.run(1_000)
        #expect(deaf.held.differences(from: bob.held).count == 1)
    }
}
