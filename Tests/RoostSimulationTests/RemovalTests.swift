import NIOCore
import RoostChat
import RoostCore
import RoostModel
import RoostNode
import RoostSimulation
import RoostTesting
import Testing

/// Messages that one member deletes for themselves, and what a deleted account leaves behind.
@Suite(.simulated) struct RemovalTests {
    private func killLeader(of id: UUID128, in world: World) throws {
        let partition = PartitionID(of: id, count: world.cluster.configuration.partitions)
        let leader = world.cluster.nodeIDs.first { node in world.cluster.onNode(node) { $0.leads(partition) } ?? false }
        world.cluster.kill(try #require(leader))
    }

    @Test(arguments: World.seeds(1)) func aHiddenMessageIsGoneForOneUser(seed: UInt64) throws {
        let world = try World(seed: seed)
        let group = try world.conversation(.group, "ada", "bob")
        let (ada, away) = (try world.device("ada", "phone"), try world.device("bob", "phone"))
        let bob = away.user
        for number in 1...6 { ada.send(to: group, "apple \(number)") }
        #expect(world.run(10_000) { away.received[group]?.count == 6 })
        away.reconnects = false
        away.disconnect()
        func hide(_ seq: UInt64) -> CommandResult? {
            let id = MessageID(.version4(using: &world.generator))
            return world.propose(.send(SendCommand(.hide, of: seq, in: group, by: bob, id: id)))
        }
        for seq: UInt64 in [6, 2, 3] { _ = hide(seq) }
        #expect(hide(6) == .done && hide(7) == .rejected(.unknownMessage))
        try killLeader(of: group.uuid, in: world)
        world.run(5_000)

        func history(_ user: UserID, after: UInt64? = nil, skip: Int = 0) throws -> [UInt64] {
            let read = HistoryRead(of: group, for: user, before: nil, after: after, skip: UInt32(skip), limit: 9)
            return try world.read(read).get().map(\.seq)
        }
        let left: [UInt64] = [1, 4, 5]
        for skip in 0...4 {
            #expect(try history(bob, after: 0, skip: skip) == Array(left.dropFirst(skip)))
            #expect(try history(bob, skip: skip) == Array(left.reversed().dropFirst(skip)))
        }
        var time: Int64 = 0
        let synced = try world.sync(bob, of: world.cluster.partition(of: group), after: &time, limit: 2)
        #expect(synced.map(\.seq) == left)
        let reading = try world.read(ConversationRead(group, for: bob)).get()?.reading
        #expect(reading?.unread == 3 && reading?.lastMessage?.seq == 5)
        #expect(try world.device("bob", "new").received[group]?.map(\.seq) == left)
        away.connect()
        #expect(world.run(10_000) { away.isCaughtUp })
        #expect(away.received[group]?.filter { $0.state?.isDeleted != true }.map(\.seq) == left)
        #expect(try history(ada.user).count == 6)
        #expect(ada.sessions.flatMap(\.messages).isEmpty)
    }

    @Test(arguments: World.seeds(1)) func aFormerMemberHidesWhatTheyCanRead(seed: UInt64) throws {
        let world = try World(seed: seed)
        let group = try world.conversation(.group, "ada", "bob")
        let (ada, bob, eve) = (try world.user("ada"), try world.user("bob"), try world.user("eve"))
        try world.write(in: group, by: "ada", "bob")
        try world.change(group, by: "ada", .remove, "bob")
        try world.write(in: group, by: "ada")
        let phone = try #require(DeviceID("phone"))
        func change(_ kind: MessageChange.Kind, of seq: UInt64, by user: UserID) -> CommandResult? {
            let id = MessageID(.version4(using: &world.generator))
            var command = SendCommand(kind, of: seq, in: group, by: user, id: id)
            // A deletion without a device is the server's own.
            command.device = phone
            return world.propose(.send(command))
        }
        func history(_ user: UserID) throws -> [UInt64] {
            try world.read(HistoryRead(of: group, for: user, before: nil, after: 0, limit: 9)).get().map(\.seq)
        }
        _ = change(.hide, of: 1, by: bob)
        #expect(change(.hide, of: 1, by: bob) == .done)
        // What was sent since they left looks like what was never sent.
        for seq: UInt64 in [4, 99] { #expect(change(.hide, of: seq, by: bob) == .rejected(.unknownMessage)) }
        #expect(change(.delete, of: 2, by: bob) == .rejected(.notMember))
        #expect(change(.hide, of: 1, by: eve) == .rejected(.notMember))
        #expect(try history(bob) == [2])
        #expect(try history(ada) == [1, 2, 4])
    }

    @Test(arguments: World.seeds(1)) func theLastMessageOutlastsABlockOrAnAbsence(seed: UInt64) throws {
        let world = try World(seed: seed)
        let (ada, bob) = (try world.user("ada"), try world.user("bob"))
        let (direct, group) = (ConversationID(direct: ada, bob), try world.conversation(.group, "ada", "bob"))
        func block(_ isBlocked: Bool) {
            #expect(world.propose(Command(SetBlockedCommand(ada, by: bob, isBlocked, opens: true))) == .done)
        }
        func expect(last seq: UInt64?, unread: Int, in conversation: ConversationID) throws {
            let reading = try #require(try world.read(ConversationRead(conversation, for: bob)).get()?.reading)
            #expect(reading.lastMessage?.seq == seq && Int(reading.unread) == unread, "\(reading)")
        }
        func writeWhileBlocked() throws {
            block(true)
            try world.write(in: direct, by: "ada")
            block(false)
        }
        try writeWhileBlocked()
        try expect(last: nil, unread: 0, in: direct)
        try world.write(in: direct, by: "bob")
        try writeWhileBlocked()
        try expect(last: 2, unread: 0, in: direct)
        try world.write(in: direct, by: "ada")
        try expect(last: 4, unread: 1, in: direct)
        _ = world.propose(
            .send(SendCommand(.hide, of: 4, in: direct, by: bob, id: MessageID(UUID128(high: 1, low: 1)))))
        try expect(last: 2, unread: 0, in: direct)
        #expect(world.propose(Command(SetMemberSettingsCommand(direct, of: bob, clearedTo: 2))) == .done)
        try expect(last: nil, unread: 0, in: direct)

        try world.write(in: group, by: "ada")
        try world.change(group, by: "ada", .remove, "bob")
        try world.write(in: group, by: "ada")
        try world.change(group, by: "ada", .add, "bob")
        try expect(last: 1, unread: 0, in: group)
    }

    @Test(arguments: World.seeds(1), AccountCleanup.allCases)
    func aDeletedAccountIsCleanedUpThoughItsLeaderDies(seed: UInt64, cleanup: AccountCleanup) throws {
        let world = try World(seed: seed)
        let (owned, former) = (
            try world.conversation(.group, "ada", "bob"), try world.conversation(.group, "bob", "ada")
        )
        let (ada, bob) = (try world.device("ada", "phone"), try world.device("bob", "phone"))
        let removes = cleanup == .removeMessages
        // More than are deleted in one turn.
        let count = removes ? 140 : 1
        for _ in 0..<count { ada.send(to: owned, "mine") }
        ada.send(to: former, "mine")
        ada.send(toUser: "bob", "mine")
        bob.send(to: former, "stays")
        #expect(world.run(30_000) { ada.outbox.isEmpty && bob.outbox.isEmpty })
        try world.change(former, by: "ada", .remove, "ada")
        ada.reconnects = false
        func shown() -> Int { bob.received.values.joined().count { $0.state?.isDeleted != true } }
        #expect(world.run(10_000) { shown() == count + 2 })

        #expect(world.propose(Command(ChangeAccountCommand(ada.user, .deleted(cleanup)))) == .done)
        if removes { #expect(world.run(10_000) { shown() < count } && shown() > 0, "it dies halfway") }
        try killLeader(of: ada.user.uuid, in: world)
        world.run(25_000)

        let account = try world.read(AccountRead(ada.user)).get()
        #expect(account?.disabled == true && account?.cleanup == nil)
        #expect(shown() == (removes ? 0 : count + 2))
        let members = try world.read(ConversationRead(owned, for: bob.user)).get()?.members
        #expect(members?.map(\.user) == [bob.user] && members?.first?.role == .owner)
        let history = try world.read(HistoryRead(of: former, for: bob.user, before: nil, after: 0, limit: 9)).get()
        #expect(history.filter { $0.state?.isDeleted == true }.map(\.sender) == (removes ? [ada.user] : []))
        let late = SendCommand(
            conversation: ConversationID(direct: ada.user, bob.user), peer: nil, sender: bob.user, device: bob.device,
            id: MessageID(.version4(using: &world.generator)), type: "text", content: ByteBuffer(string: "1"),
            order: SendOrder(session: SessionID(1), run: 0, counter: 1, base: 1))
        #expect(world.propose(.send(late)) == .rejected(.unknownUser))
    }

    @Test func manyMessagesOfADeletedAccountGoWithinSeconds() throws {
        let world = try World(seed: 1, partitions: 1)
        let group = try world.conversation(.group, "bob", "ada")
        for _ in 0..<200 { try world.write(in: group, by: "ada", "ada", "ada", "bob") }
        #expect(world.propose(Command(ChangeAccountCommand(try world.user("ada"), .deleted(.removeMessages)))) == .done)
        world.run(2_000)
        let history = try stride(from: UInt64(0), to: 800, by: 100).flatMap {
            try world.read(HistoryRead(of: group, for: world.user("bob"), before: nil, after: $0, limit: 100)).get()
        }
        #expect(
            history.filter { $0.state?.isDeleted != true }.map(\.seq) == Array(stride(from: 4, through: 800, by: 4)))
    }
}
