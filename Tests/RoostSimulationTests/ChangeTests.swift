import NIOCore
import RoostChat
import RoostCore
import RoostModel
import RoostNode
import RoostProtocol
import RoostSimulation
import RoostStorage
import RoostTesting
import Testing

/// Edits, deletions and reactions on their way through a cluster, and what is unread meanwhile.
@Suite(.simulated) struct ChangeTests {
    private func text(_ text: String) -> ByteBuffer { ByteBuffer(string: "\"\(text)\"") }

    private func history(_ world: World, _ group: ConversationID, _ name: String) throws -> [Message] {
        let read = HistoryRead(of: group, for: try world.user(name), before: .max, after: nil, limit: 50)
        return try world.read(read).get()
    }

    @Test(arguments: World.seeds(4)) func everybodySeesTheLastChange(seed: UInt64) throws {
        let world = try World(seed: seed)
        let group = try world.conversation(.group, "ada", "bob", "cyd")
        let ada = try world.device("ada", "phone", at: world.node(1))
        let bob = try world.device("bob", "phone", at: world.node(2))
        let away = try world.device("cyd", "phone", at: world.node(3))
        for word in ["one", "two", "three"] { ada.send(to: group, word) }
        #expect(world.run(10_000) { away.received[group]?.count == 3 && ada.outbox.isEmpty }, "seed \(seed)")
        away.reconnects = false
        away.disconnect()
        ada.change(group, 1, .edit(type: "text", content: text("eins")))
        bob.change(group, 1, .react(["👍"]))
        ada.change(group, 2, .delete)
        // Not his to change.
        bob.change(group, 3, .edit(type: "text", content: text("mine")))
        #expect(world.run(10_000) { !ada.isChanging && !bob.isChanging }, "seed \(seed)")
        let read = try history(world, group, "cyd")
        #expect(read.map(\.content) == [text("three"), ByteBuffer(string: "null"), text("eins")], "seed \(seed)")
        #expect(read.last?.state?.reactions == [ReactionCount(emoji: "👍", count: 1)])
        away.reconnects = true
        away.connect(to: world.node(1))
        world.expectWhole()
        #expect(away.received[group]?.first?.content == text("eins"), "seed \(seed)")
        // Tables are written when there is time.
        world.run(10_000)
        let partition = world.cluster.partition(of: group)
        for id in world.cluster.nodeIDs {
            let store = try #require(world.cluster.disk(of: id), "seed \(seed)")
            let texts = try store.logTexts(of: partition)
            #expect(texts.contains { $0.contains("three") }, "seed \(seed): \(id)")
            #expect(!texts.contains { $0.contains("\"one\"") || $0.contains("\"two\"") }, "seed \(seed): \(id)")
        }
    }

    /// A change tells what a message is like: only to those who may read it. What comes after somebody has left is not theirs.
    @Test(arguments: World.seeds(2)) func changesAreForThoseWhoMayReadTheMessage(seed: UInt64) throws {
        let world = try World(seed: seed)
        let group = try world.conversation(.group, "ada", "bob")
        let ada = try world.device("ada", "phone", at: world.node(1))
        ada.send(to: group, "salaries")
        #expect(world.run(10_000) { ada.outbox.isEmpty }, "seed \(seed)")
        try world.change(group, by: "ada", .add, "eve")
        let eve = try world.device("eve", "phone", at: world.node(2))
        ada.change(group, 1, .edit(type: "text", content: text("new salaries")))
        #expect(world.run(10_000) { !ada.isChanging }, "seed \(seed)")
        let late = try world.device("eve", "desk", at: world.node(3))
        ada.send(to: group, "hello")
        for device in [eve, late] {
            #expect(world.run(10_000) { device.received[group]?.count == 1 }, "seed \(seed)")
            #expect(device.session?.messages.allSatisfy { $0.change?.kind != .edit } == true, "seed \(seed)")
        }
        try world.change(group, by: "ada", .remove, "bob")
        ada.change(group, 1, .edit(type: "text", content: text("secret")))
        #expect(world.run(10_000) { !ada.isChanging }, "seed \(seed)")
        #expect(try history(world, group, "bob").last?.content == ByteBuffer(string: "null"), "seed \(seed)")
        #expect(try history(world, group, "ada").last?.content == text("secret"), "seed \(seed)")
    }

    /// However many react at once, readers are told once a second.
    @Test(arguments: World.seeds(2)) func reactionsGather(seed: UInt64) throws {
        let world = try World(seed: seed)
        let names = (0..<12).map { "user\($0)" }
        let group = try world.conversation(.group, "ada")
        for name in names { try world.change(group, by: "ada", .add, name) }
        let ada = try world.device("ada", "phone", at: world.node(1))
        let devices = try names.map { try world.device($0, "phone") }
        ada.send(to: group, "who comes?")
        #expect(world.run(10_000) { devices.allSatisfy { $0.received[group]?.count == 1 } }, "seed \(seed)")
        let seq = try #require(ada.accepted.values.first).seq
        for device in devices { device.change(group, seq, .react(["🎉"])) }
        #expect(world.run(10_000) { devices.allSatisfy { !$0.isChanging } }, "seed \(seed)")
        world.run(2_000)
        let told = (ada.session?.messages ?? []).filter { $0.change?.target == seq }
        #expect((1...3).contains(told.count), "seed \(seed): \(told.count) frames")
        guard case .reactions(let last)? = told.last?.change?.kind else {
            Issue.record("seed \(seed): not told of reactions")
            return
        }
        #expect(last.counts == [ReactionCount(emoji: "🎉", count: 12)], "seed \(seed)")
        world.expectWhole()
    }

    /// For some seconds after a message, the entry with its acknowledgement waits for a sync.
    @Test(arguments: [0, 1_500, 2_000, 4_000, 8_000]) func aReadIsToldWithinAboutASecond(delay: Int) throws {
        let world = try World(seed: 1)
        let group = try world.conversation(.group, "ada", "bob")
        let (ada, bob) = (try world.device("ada", "phone") { $0.wantsSignals = true }, try world.device("bob", "phone"))
        world.run(12_000)
        var isTold = false
        ada.onReceipts = { told in
            if case .marks(let marks) = told.receipts, marks.contains(where: { $0.user == bob.user && $0.read == 1 }) {
                isTold = true
            }
        }
        ada.send(to: group, "hi")
        #expect(world.run(1_000) { bob.received[group]?.count == 1 })
        world.run(delay)
        bob.session?.markRead(group, 1)
        #expect(world.run(1_500) { isTold })
    }

    /// An import adds the members after the messages, with what they have hidden, and makes no event for that.
    @Test(arguments: 1...3 as ClosedRange<UInt64>) func whatAnImportedMemberHasHiddenIsNotUnread(hidden: UInt64) throws
    {
        let world = try World(seed: 1)
        let group = try world.conversation(.group, "ada")
        try world.write(in: group, by: "ada", "ada", "ada")
        var settings = MemberSettings()
        settings.hidden = [hidden]
        let bob = ArchivedMember(
            user: try world.user("bob"), role: .member, memberships: [.init(after: 0, through: nil)],
            hasWritten: false, readSeq: 0, settings: settings)
        let archive = ArchivedConversation(
            id: group, type: .group, name: nil, avatar: nil, ttl: 0, createdAt: 1, creator: try world.user("ada"),
            members: [bob])
        #expect(world.propose(Command(archive)) == .done)
        let listed = try world.read(ConversationRead(group, for: bob.user)).get()
        #expect(listed?.lastSeq == 3)
        #expect(listed?.reading?.unread == 2)
    }

    @Test(arguments: World.seeds(4)) func whatIsUnreadIsCountedThroughTheLossOfALeader(seed: UInt64) throws {
        let world = try World(seed: seed)
        let group = try world.conversation(.group, "ada", "bob")
        let ada = try world.device("ada", "phone") { $0.wantsSignals = true }
        let bob = try world.device("bob", "phone") { $0.wantsSignals = true }
        for number in 0..<6 { ada.send(to: group, "\(number)") }
        #expect(world.run(10_000) { bob.received[group]?.count == 6 }, "seed \(seed)")
        func unread(_ name: String) throws -> UInt64? {
            try world.read(ConversationRead(group, for: world.user(name))).get()?.reading?.unread
        }
        #expect(try unread("bob") == 6 && unread("ada") == 0, "seed \(seed)")
        bob.session?.markRead(group, 4)
        let marks: () -> [MemberMark] = {
            (ada.session?.frames ?? []).flatMap { frame -> [MemberMark] in
                if case .signal(.receipts(let told)) = frame, case .marks(let marks) = told.receipts {
                    marks
                } else {
                    []
                }
            }
        }
        #expect(world.run(5_000) { marks().contains { $0.user == bob.user && $0.read == 4 } }, "seed \(seed)")
        #expect(try unread("bob") == 2, "seed \(seed)")
        let partition = world.cluster.partition(of: group)
        let leader = try #require(
            world.cluster.nodeIDs.first { id in world.cluster.onNode(id) { $0.leads(partition) } ?? false })
        world.cluster.kill(leader)
        #expect(world.run(15_000) { (try? unread("bob")) == 2 }, "seed \(seed)")
        bob.send(to: group, "here")
        #expect(world.run(10_000) { bob.outbox.isEmpty }, "seed \(seed)")
        #expect(try unread("bob") == 0 && unread("ada") == 1, "seed \(seed)")
    }
}
