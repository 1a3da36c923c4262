import RoostChat
import RoostModel
import RoostNode
import RoostProtocol
import RoostSimulation
import RoostTesting
import Testing

/// What is never stored: told quickly, or not at all.
@Suite(.simulated) struct SignalTests {
    private func typing(_ device: SimulationDevice) -> [TypingFrame] {
        (device.session?.frames ?? []).compactMap { if case .signal(.typing(let frame)) = $0 { frame } else { nil } }
    }

    @Test func aSilencedMemberIsNotSeenTyping() throws {
        let world = try World(seed: 1)
        let group = try world.conversation(.group, "ada", "bob", "cyd")
        let ada = try world.device("ada", "phone") { $0.wantsSignals = true }
        let (bob, cyd) = try (world.device("bob", "phone"), world.device("cyd", "phone"))
        world.run(10_000)
        let silence = RestrictCommand(conversation: group, actor: ada.user, users: [bob.user], .silence)
        #expect(world.propose(Command(silence)) == .done)
        for device in [bob, cyd] { device.session?.type(in: group) }
        world.run(1_000)
        #expect(typing(ada) == [TypingFrame(conversation: group, users: [cyd.user])])
    }

    @Test(arguments: World.seeds(4)) func othersSeeWhoIsTyping(seed: UInt64) throws {
        let world = try World(seed: seed)
        let group = try world.conversation(.group, "ada", "bob")
        let other = try world.conversation(.group, "bob", "cyd")
        let ada = try world.device("ada", "phone", at: world.node(1)) { $0.wantsSignals = true }
        let bob = try world.device("bob", "phone", at: world.node(2)) { $0.wantsSignals = true }
        let old = try world.device("bob", "desk", at: world.node(3))
        let cyd = try world.device("cyd", "phone", at: world.node(3)) { $0.wantsSignals = true }
        // Leaderships have found their places.
        world.run(10_000)
        ada.session?.type(in: group)
        world.run(100)
        #expect(typing(bob) == [TypingFrame(conversation: group, users: [ada.user])], "seed \(seed)")
        ada.session?.type(in: group, false)
        world.run(100)
        #expect(typing(bob).last == TypingFrame(conversation: group, users: []), "seed \(seed)")
        // Nobody hears of themselves, of others' conversations, or what their client does not know; strangers say nothing.
        ada.session?.type(in: other)
        world.run(1_000)
        #expect(typing(bob).count == 2 && typing(ada).isEmpty && typing(old).isEmpty && typing(cyd).isEmpty)
        #expect(ada.session?.errors.isEmpty == true)
        // After her message, another member's signal does not bring her back.
        ada.session?.type(in: group)
        world.run(100)
        ada.send(to: group, "hello")
        #expect(world.run(5_000) { bob.received[group]?.count == 1 }, "seed \(seed)")
        bob.session?.type(in: group)
        world.run(100)
        #expect(typing(bob).last == TypingFrame(conversation: group, users: []), "seed \(seed)")
    }

    @Test(arguments: World.seeds(4)) func aNewNameReachesThoseWhoShareAConversation(seed: UInt64) throws {
        let world = try World(seed: seed)
        _ = try world.conversation(.group, "ada", "bob")
        let left = try world.conversation(.group, "ada", "cyd")
        try world.change(left, by: "ada", .remove, "cyd")
        let devices = try ["ada", "bob", "cyd"].enumerated().map { number, name in
            try world.device(name, "phone", at: world.node(number + 1)) { $0.wantsSignals = true }
        }
        world.run(10_000)
        // The second changes nothing.
        for _ in 0..<2 {
            _ = world.propose(Command(ChangeAccountCommand(devices[0].user, .profile(.init(name: "Ада")))))
            try world.ask { [user = devices[0].user] in await $0.touchConversations(of: user) }
        }
        world.run(1_000)
        let names = devices.map { device in
            (device.session?.frames ?? []).compactMap {
                if case .signal(.user(let told)) = $0 { told.name } else { nil }
            }
        }
        #expect(names == [["Ада"], ["Ада"], []], "seed \(seed)")
    }

    @Test(arguments: World.seeds(2)) func whoHidesWhatTheyReadIsNotToldOfOthers(seed: UInt64) throws {
        let world = try World(seed: seed)
        let group = try world.conversation(.group, "ada", "bob")
        let ada = try world.device("ada", "phone") { $0.wantsSignals = true }
        let desk = try world.device("ada", "desk") { $0.wantsSignals = true }
        let bob = try world.device("bob", "phone") { $0.wantsSignals = true }
        let partition = world.cluster.partition(of: group)
        #expect(world.propose(Command(HideReceiptsCommand(ada.user, true, in: partition))) == .done, "seed \(seed)")
        func told(_ device: SimulationDevice, of user: UserID) -> MemberMark? {
            let marks = (device.session?.frames ?? []).flatMap { frame -> [MemberMark] in
                if case .signal(.receipts(let told)) = frame, case .marks(let marks) = told.receipts {
                    marks
                } else {
                    []
                }
            }
            return marks.last { $0.user == user }
        }
        ada.send(to: group, "one")
        bob.send(to: group, "two")
        #expect(world.run(10_000) { ada.received[group]?.count == 1 && bob.received[group]?.count == 1 })
        ada.session?.markRead(group, 2)
        bob.session?.markRead(group, 2)
        #expect(world.run(10_000) { told(desk, of: ada.user)?.read == 2 }, "seed \(seed)")
        #expect(world.run(10_000) { told(bob, of: bob.user)?.read == 2 }, "seed \(seed)")
        #expect(
            world.run(10_000) { told(ada, of: bob.user) != nil && told(bob, of: ada.user) != nil }, "seed \(seed)")
        #expect(told(bob, of: ada.user)?.read == 0 && told(ada, of: bob.user)?.read == 0, "seed \(seed)")
    }

    /// Signals beyond their rate are left out, and messages are none the worse for them.
    @Test(arguments: World.seeds(2)) func aFloodIsNotPassedOn(seed: UInt64) throws {
        let world = try World(seed: seed)
        let group = try world.conversation(.group, "ada", "bob")
        let ada = try world.device("ada", "phone", at: world.node(1))
        let bob = try world.device("bob", "phone", at: world.node(2)) { $0.wantsSignals = true }
        world.run(10_000)
        for number in 0..<200 {
            ada.session?.type(in: group, number % 2 == 0)
            if number % 20 == 0 { ada.send(to: group, "\(number)") }
        }
        #expect(world.run(5_000) { bob.received[group]?.count == 10 }, "seed \(seed)")
        #expect((1...12).contains(typing(bob).count), "seed \(seed)")
        world.expectWhole()
    }
}
