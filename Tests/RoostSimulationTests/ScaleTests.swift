import NIOCore
import RoostChat
import RoostCore
import RoostModel
import RoostProtocol
import RoostSimulation
import RoostTesting
import Testing

@testable import RoostNode

/// Many nodes, and many members.
@Suite(.simulated) struct ScaleTests {
    @Test func aRingOf65Nodes() throws {
        let world = try World(seed: 1, nodes: 65, partitions: 4)
        let group = try world.conversation(.group, "ada", "bob")
        let ada = try world.device("ada", "phone", at: world.node(64))
        let bob = try world.device("bob", "phone", at: world.node(65))
        ada.send(to: group, "hello")
        #expect(world.run(10_000) { bob.received[group]?.count == 1 })
    }

    /// Bob comes after the crowd, so each event reaches him in its last step.
    private func channel() throws -> (world: World, id: ConversationID, ada: SimulationDevice, bob: SimulationDevice) {
        let world = try World(seed: 1, partitions: 1) {
            $0.limits.maxMembers = 100_000
            $0.limits.deliveriesPerSecondUser = 0
        }
        let id = try world.conversation(.channel, "ada", "bob")
        try world.addCrowd(4_000, to: id, by: "ada")
        let leader = try #require(world.cluster.leader(of: 0))
        // The leader passes over the crowd only if it has as many subscribers. They are another partition's, and get nothing.
        let sessions = (UInt64(1)...4_000).map {
            SubscribedSession(
                slot: UInt32(100_000 + $0), session: SessionID($0), generation: Generation(term: 1, count: 1),
                user: UserID(UUID128(high: 0, low: $0)), device: DeviceID(validated: "phone"), startAt: 0,
                signals: false)
        }
        _ = world.cluster.onNode(leader) { $0.subscriptions.open(1, to: leader, sessions: sessions, reset: false) }
        let away = world.cluster.nodeIDs.first { $0 != leader }
        return (world, id, try world.device("ada", "phone", at: away), try world.device("bob", "phone", at: away))
    }

    @Test func otherMessagesPassALargeFanOut() throws {
        let (world, channel, ada, bob) = try channel()
        let group = try world.conversation(.group, "ada", "bob")
        for number in 1...40 { ada.send(to: channel, "m\(number)") }
        ada.send(to: group, "quick")
        #expect(world.run(1_000) { bob.received[group] != nil })
        #expect(bob.received[channel]?.count ?? 0 < 40)
        // What was sent while he was a member still arrives.
        #expect(try world.change(channel, by: "bob", .remove, "bob") == .done)
        let later = ada.send(to: channel, "later")
        world.run(500)
        #expect(bob.received[channel]?.map(\.seq) == Array(2...41))
        // The crowd's joining and his leaving took a seq each.
        #expect(ada.accepted[later]?.seq == 43)
    }

    @Test func aLargeChannelHasTypingAndReceipts() throws {
        let (world, channel, ada, bob) = try channel()
        let desk = try world.device("bob", "desk") { $0.wantsSignals = true }
        let tablet = try world.device("ada", "tablet") { $0.wantsSignals = true }
        func typing(_ device: SimulationDevice) -> [TypingFrame] {
            (device.session?.frames ?? []).compactMap {
                if case .signal(.typing(let frame)) = $0 { frame } else { nil }
            }
        }
        func receipts(_ device: SimulationDevice) -> [ReceiptsFrame] {
            (device.session?.frames ?? []).compactMap {
                if case .signal(.receipts(let frame)) = $0 { frame } else { nil }
            }
        }
        desk.session?.say(ClientFocus(channel))
        world.run(10_000)
        // Bob may not post, so his typing is not shown.
        for device in [bob, ada, ada, ada, ada] { device.session?.type(in: channel) }
        world.run(500)
        #expect(typing(desk).last == TypingFrame(conversation: channel, users: [ada.user]))
        #expect(typing(desk).count <= 2 && typing(tablet).isEmpty)
        ada.send(to: channel, "hello")
        #expect(world.run(10_000) { receipts(desk).last?.receipts == .count(.init(seq: 2, delivered: 2, read: 1)) })
        bob.session?.markRead(channel, 2)
        #expect(world.run(10_000) { receipts(desk).last?.receipts == .count(.init(seq: 2, delivered: 2, read: 2)) })
        #expect(receipts(tablet).isEmpty)
    }

    @Test func changesOfMembersWaitForAFanOutThatIsBehind() throws {
        let (world, channel, ada, bob) = try channel()
        let cyd = try world.user("cyd")
        for _ in 1...200 { ada.send(to: channel, "more") }
        #expect(world.run(1_000) { ada.outbox.isEmpty })
        #expect(try world.change(channel, by: "ada", .add, "cyd") == .done)
        #expect(bob.message(120, in: channel) != nil)
        let desk = try world.device("cyd", "desk")
        #expect(desk.session?.messages.last?.change?.kind == .members(MembersChange(added: [cyd])))
    }

    @Test func theBacklogOfALargeChannelLeavesOutChangesOfOtherMembers() throws {
        let (world, channel, ada, _) = try channel()
        let cyd = try world.user("cyd")
        #expect(try world.change(channel, by: "ada", .add, "cyd") == .done)
        // So many that one read of the log finds nothing else.
        for _ in 1...70 {
            #expect(try world.change(channel, by: "ada", .promote, "bob") == .done)
            #expect(try world.change(channel, by: "ada", .demote, "bob") == .done)
        }
        ada.send(to: channel, "hello")
        #expect(world.run(1_000) { ada.outbox.isEmpty })
        #expect(try world.change(channel, by: "ada", .promote, "cyd") == .done)
        #expect(try world.change(channel, by: "ada", .remove, "bob") == .done)
        let desk = try world.device("cyd", "desk")
        #expect(desk.session?.messages.map(\.seq) == [2, 143, 144])
        #expect(desk.session?.messages.first?.change?.kind == .members(MembersChange(added: [cyd])))

        // Once the device has caught up, it hears of everybody.
        #expect(try world.change(channel, by: "ada", .add, "bob") == .done)
        #expect(world.run(1_000) { desk.session?.messages.last?.seq == 146 })
    }

    @Test func aFanOutSurvivesDeletionsAndItsLeader() throws {
        let (world, channel, ada, bob) = try channel()
        // Each of these needs a pass of its own, so the last one waits.
        for _ in 1...5 { ada.send(to: channel, String(repeating: "x", count: 33_000)) }
        for _ in 1...200 { ada.send(to: channel, "secret") }
        #expect(world.run(1_000) { ada.outbox.isEmpty })
        ada.change(channel, 206, .delete)
        #expect(world.run(1_000) { bob.message(206, in: channel) != nil })
        #expect(bob.session?.messages.first { $0.seq == 206 }?.state?.isDeleted == true)

        for _ in 1...40 { ada.send(to: channel, "more") }
        #expect(world.run(1_000) { ada.outbox.isEmpty })
        world.cluster.kill(try #require(world.cluster.leader(of: 0)))
        #expect(bob.message(247, in: channel) == nil)
        #expect(world.run(10_000) { bob.message(247, in: channel) != nil })
        #expect(bob.breaches.isEmpty)
    }
}
