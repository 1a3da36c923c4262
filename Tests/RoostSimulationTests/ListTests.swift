import NIOCore
import RoostChat
import RoostCore
import RoostModel
import RoostProtocol
import RoostStorage
import RoostTesting
import Testing

@testable import RoostNode
@testable import RoostSimulation

/// Ada, Bob and Cyd are in a group, and Ada and Bob also talk directly. Each holds a list.
private final class Chats {
    let world: World
    let ada, bob, cyd: UserID
    let group, direct: ConversationID
    var lists: [String: HeldList] = [:]

    init(
        nodes: Int = 3, replication: Int? = nil, partitions: Int = 4,
        configure: (inout ClusterConfig) -> Void = { _ in }
    ) throws {
        world = try World(seed: 1, nodes: nodes, replication: replication, partitions: partitions, configure: configure)
        try world.completeFootprints()
        (ada, bob, cyd) = (try world.user("ada"), try world.user("bob"), try world.user("cyd"))
        (group, direct) = (try world.conversation(.group, "ada", "bob", "cyd"), ConversationID(direct: ada, bob))
        try apply(CreateConversationCommand(id: direct, type: .direct, name: nil, creator: ada, members: [bob]))
        try world.write(in: group, by: "ada", "ada")
        try world.write(in: direct, by: "ada", "ada")
        for (name, user) in world.users { lists[name] = HeldList(of: user) }
        for name in ["ada", "bob", "cyd"] { #expect(try update(name) == .whole) }
    }

    func apply(_ command: some StoredCommand) throws { try apply(Command(command)) }

    func apply(_ command: Command) throws {
        if case .rejected(let why) = try #require(world.propose(command)) { Issue.record("\(why)") }
    }

    func send(in id: ConversationID, by user: UserID, _ details: MessageDetails? = nil) throws {
        var send = try #require(
            Command.send(ByteBuffer(string: #""привет""#), to: id, from: user, using: &world.generator).sending)
        send.details = details
        try apply(.send(send))
    }

    func reply(to root: UInt64, by user: UserID) throws {
        var details = MessageDetails()
        details.thread = ThreadReply(root: root)
        details.thread?.rootFollowers = []
        try send(in: group, by: user, details)
    }

    /// Strangers make groups in the conversation's partition, and write in each.
    func writeAsStrangers(chats count: Int, beside conversation: ConversationID) throws {
        let partition = world.cluster.partition(of: conversation)
        let strangers = try (0...count / 100).map { try world.user("stranger-\($0)") }
        var commands: [Command] = []
        while commands.count < 2 * count {
            let id = ConversationID(.version4(using: &world.generator))
            guard world.cluster.partition(of: id) == partition else { continue }
            let stranger = strangers[commands.count / 200]
            commands.append(.group(id, of: [stranger]))
            commands.append(.send(ByteBuffer(string: "1"), to: id, from: stranger, using: &world.generator))
        }
        for command in commands { try apply(command) }
    }

    /// Makes all replicas forget their journals of both conversations. Without a restart, these must be small.
    func forget(byRestart: Bool) throws {
        guard !byRestart else { return try restartAll() }
        for id in [group, direct] { try writeAsStrangers(chats: 20, beside: id) }
    }

    func change(_ kind: MessageChange.Kind, of seq: UInt64, by user: UserID) throws {
        try apply(.send(SendCommand(kind, of: seq, in: group, by: user, id: .init(.version4(using: &world.generator)))))
    }

    func advance(_ device: DeviceID, of user: UserID, to seq: UInt64) throws {
        let cursor = CursorAdvance(user: user, device: device, conversation: group, seq: seq)
        let partition = world.cluster.partition(of: group)
        _ = try world.ask { await $0.propose(atOnce: [Command(AdvanceCursorsCommand([cursor]))], to: partition) }
    }

    func change(accountOf user: UserID, _ change: AccountChange) throws {
        try apply(ChangeAccountCommand(user, change))
        try #require(change.touchesConversations)
        try world.ask { await $0.touchConversations(of: user) }
    }

    /// Ada's whole list.
    func show(at node: NodeID) throws -> ShownList {
        let read = ConversationListRead(of: ada, after: nil, limit: 50)
        return try world.ask(at: node) { await $0.show(read, in: $0.footprint(of: read.user)) }.value
    }

    private func updated(_ given: HeldList) throws -> (list: HeldList, news: HeldList.News) {
        try world.ask { node in
            var list = given
            let news = await list.update(at: node)
            return (list, news)
        }
    }

    /// Updates the list, which must then equal a whole one.
    func update(_ name: String, sourceLocation: SourceLocation = #_sourceLocation) throws -> HeldList.News {
        let (list, news) = try updated(try #require(lists[name]))
        lists[name] = list
        guard news != .incomplete else { return news }
        let whole = try updated(list.blank).list
        #expect(list.differences(from: whole) == [], "\(name)", sourceLocation: sourceLocation)
        return news
    }

    /// Expects these changes in the lists of Ada, Bob and Cyd.
    func expect(_ changed: [ConversationID]..., sourceLocation: SourceLocation = #_sourceLocation) throws {
        for (name, ids) in zip(["ada", "bob", "cyd"], changed) {
            let news = try update(name, sourceLocation: sourceLocation)
            #expect(news == .changes(changed: Set(ids), removed: []), "\(name)", sourceLocation: sourceLocation)
        }
    }

    func reading(of name: String) throws -> ReadingState? {
        _ = try update(name)
        return lists[name]?.rows[group]?.conversation.reading
    }

    var storageReads: UInt64 { world.cluster.running.values.reduce(0) { $0 + $1.storage.metrics().reads } }

    func restartAll() throws {
        world.run(3_000)
        for node in world.cluster.nodeIDs { world.cluster.kill(node) }
        try world.cluster.startAll()
        try #require(world.run(20_000) { world.cluster.isServing })
    }
}

@Suite(.simulated) struct ListTests {
    @Test func aChangeReachesThoseWhoCanSeeIt() throws {
        let chats = try Chats()
        let (group, direct) = (chats.group, chats.direct)
        try chats.expect([], [], [])
        try chats.send(in: direct, by: chats.bob)
        try chats.expect([direct], [direct], [])
        try chats.advance(DeviceID(validated: "phone"), of: chats.bob, to: 2)
        try chats.expect([group], [group], [group])
        try chats.advance(DeviceID(validated: "desk"), of: chats.bob, to: 2)
        try chats.expect([], [], [])
        try chats.advance(.reader, of: chats.bob, to: 1)
        try chats.expect([group], [group], [group])
        try chats.apply(SetMemberSettingsCommand(group, of: chats.bob, mutedUntil: 1))
        try chats.expect([], [group], [])
        try chats.change(accountOf: chats.bob, .profile(ProfileChange(name: "鲍勃")))
        try chats.expect([group, direct], [group, direct], [group])
        try chats.apply(ChangeConversationCommand(group, by: chats.ada, name: "نادي"))
        try chats.expect([group], [group], [group])
    }

    @Test func hiddenReceiptsAndBlocksStaySecret() throws {
        let chats = try Chats()
        try chats.advance(DeviceID(validated: "phone"), of: chats.cyd, to: 2)
        for partition in try [chats.world.home(of: "cyd")] + chats.world.partitions {
            try chats.apply(HideReceiptsCommand(chats.cyd, true, in: partition))
        }
        try chats.expect([chats.group], [chats.group], [chats.group])
        try chats.advance(.reader, of: chats.cyd, to: 2)
        try chats.expect([], [], [chats.group])

        try chats.send(in: chats.group, by: chats.ada, MessageDetails(mentions: [chats.bob]))
        #expect(try chats.reading(of: "bob")?.mentions == 1)
        _ = try (chats.update("ada"), chats.update("cyd"))
        try chats.change(accountOf: chats.bob, .block(chats.ada))
        try chats.apply(SetBlockedCommand(chats.ada, by: chats.bob, true))
        try chats.expect([], [chats.group, chats.direct], [])
        #expect(try chats.reading(of: "bob")?.mentions == 0)
    }

    @Test func whatLeavesTheListIsNamedOnce() throws {
        let chats = try Chats()
        #expect(try chats.world.change(chats.group, by: "ada", .remove, "cyd") == .done)
        #expect(try chats.update("cyd") == .changes(changed: [], removed: [chats.group]))
        try chats.send(in: chats.group, by: chats.ada)
        #expect(try chats.update("cyd") == .changes(changed: [], removed: []))

        chats.lists["bob"] = HeldList(of: chats.bob, onlyPinned: true)
        #expect(try chats.update("bob") == .whole)
        try chats.apply(SetMemberSettingsCommand(chats.direct, of: chats.bob, isPinned: true))
        #expect(try chats.update("bob") == .changes(changed: [chats.direct], removed: []))
        try chats.apply(SetMemberSettingsCommand(chats.direct, of: chats.bob, isPinned: false))
        #expect(try chats.update("bob") == .changes(changed: [], removed: [chats.direct]))
    }

    @Test func changesComeInPages() throws {
        let chats = try Chats()
        chats.lists["cyd"] = HeldList(of: chats.cyd, pageSize: 2)
        #expect(try chats.update("cyd") == .whole)
        let groups = try (0..<7).map { _ in try chats.world.conversation(.group, "bob", "cyd") }
        #expect(try chats.update("cyd") == .changes(changed: Set(groups), removed: []))
    }

    @Test func aNewLeaderKnowsWhatHasChanged() throws {
        let chats = try Chats()
        try chats.send(in: chats.direct, by: chats.bob)
        let partition = chats.world.cluster.partition(of: chats.direct)
        chats.world.cluster.kill(try #require(chats.world.cluster.leader(of: partition)))
        chats.world.run(5_000)
        try chats.expect([chats.direct], [chats.direct], [])
    }

    @Test(arguments: [false, true]) func whatTheJournalHasForgottenIsInTheTables(byRestart: Bool) throws {
        let chats = try Chats { if !byRestart { $0.durability.cacheBytes = 0 } }
        let (group, direct) = (chats.group, chats.direct)
        try chats.forget(byRestart: byRestart)
        try chats.expect([], [], [])
        try chats.send(in: direct, by: chats.bob)
        try chats.forget(byRestart: byRestart)
        try chats.expect([direct], [direct], [])
        try chats.advance(DeviceID(validated: "phone"), of: chats.bob, to: 2)
        try chats.forget(byRestart: byRestart)
        try chats.expect([group], [group], [group])
        try chats.apply(SetMemberSettingsCommand(group, of: chats.bob, mutedUntil: 1))
        try chats.forget(byRestart: byRestart)
        try chats.expect([], [group], [])
        try chats.change(accountOf: chats.cyd, .profile(ProfileChange(name: "Сид")))
        try chats.forget(byRestart: byRestart)
        try chats.expect([group], [group], [group])
        #expect(try chats.world.change(group, by: "ada", .remove, "cyd") == .done)
        try chats.forget(byRestart: byRestart)
        #expect(try chats.update("cyd") == .changes(changed: [], removed: [group]))
    }

    @Test func aThousandChatsOfStrangersChangeNoList() throws {
        // A journal is as small as with 1,024 partitions and the default cache.
        let chats = try Chats(nodes: 1) { $0.durability.cacheBytes = $0.durability.cacheBytes * $0.partitions / 1_024 }
        try chats.send(in: chats.direct, by: chats.bob)
        try chats.writeAsStrangers(chats: 1_000, beside: chats.group)
        try chats.expect([chats.direct], [chats.direct])
        try chats.restartAll()
        try chats.expect([], [], [])
    }

    @Test func aStateFromBeforeTheStoredJournalGetsTheWholeList() throws {
        let chats = try Chats(nodes: 1)
        let cluster = chats.world.cluster
        try chats.apply(SetMemberSettingsCommand(chats.group, of: chats.cyd, mutedUntil: 1))
        chats.world.run(3_000)
        cluster.kill(cluster.nodeIDs[0])
        // A salvage leaves the table empty, as a snapshot, a restore and an upgrade do.
        let disk = try #require(cluster.disk(of: cluster.nodeIDs[0]))
        let partition = cluster.partition(of: chats.group)
        let plan = try disk.planSalvage(of: partition, among: chats.world.partitions.count, mayGiveUp: false)
        var write = PartitionWrite(partition: partition)
        write.salvage = plan
        try disk.commit([write])
        try chats.restartAll()
        #expect(try chats.update("cyd") == .whole)
        try chats.send(in: chats.group, by: chats.bob)
        try chats.restartAll()
        #expect(try chats.update("cyd") == .changes(changed: [chats.group], removed: []))
    }

    @Test func openingAGroupAsksFewLeaders() throws {
        let chats = try Chats(partitions: 8)
        let (world, ada) = (chats.world, chats.ada)
        let names = (0..<24).map { "member-\($0)" }
        let users = try names.map(world.user)
        try chats.apply(ChangeMembersCommand(conversation: chats.group, actor: ada, users: users, action: .add))
        let snapshot = try #require(try world.read(ConversationRead(chats.group, for: ada)).get())
        func members(at node: NodeID) throws -> [UserID: Person] {
            try world.ask(at: node) { await $0.members(of: snapshot, for: ada) }.value
        }
        /// A node numbers its calls, including those that prove a leadership.
        func nextCall() throws -> UInt64 {
            try #require(
                world.cluster.onNode(world.node(1)) { $0.leaders.call(.read(AccountRead(ada).request)) { _ in } })
        }
        for (round, user) in users.prefix(3).enumerated() {
            world.run(12_000)
            for node in world.cluster.nodeIDs { #expect(try members(at: node).count == 27) }
            let start = try nextCall()
            let found = try members(at: world.node(1))
            let middle = try nextCall()
            let read = try world.ask(at: world.node(1)) { await $0.findPeople(found.keys) }.value
            let end = try nextCall()
            #expect(found == read)
            #expect(middle - start + 3 <= end - middle, "one leader is asked instead of all eight")
            try chats.change(accountOf: user, .profile(ProfileChange(name: "名 \(round)")))
            for node in world.cluster.nodeIDs { #expect(try members(at: node)[user]?.name == "名 \(round)") }
        }
    }

    @Test func whatAPartitionMissedWhileItWasAwayComesLater() throws {
        let chats = try Chats(replication: 1)
        let cluster = chats.world.cluster
        let homes = try ["ada", "bob", "cyd"].map { cluster.leader(of: try chats.world.home(of: $0)) }
        let away = try #require(cluster.nodeIDs.dropFirst().first { $0 != homes[2] })
        let partition = try #require(chats.world.partitions.first { cluster.leader(of: $0) == away })
        let group = try chats.world.group(in: partition, "cyd")
        cluster.pause(away)
        chats.world.run(4_000)
        #expect(try chats.update("cyd") == .incomplete)
        try chats.change(accountOf: chats.cyd, .profile(ProfileChange(name: "Сид")))
        cluster.resume(away)
        chats.world.run(10_000)
        _ = try chats.update("cyd")
        #expect(chats.lists["cyd"]?.rows[group]?.people.map { $0?.name } == ["Сид"])
    }

    @Test func aNewNameIsNotTakenFromAReplicaThatLacksIt() throws {
        let chats = try Chats { $0.timing.spareDelayMilliseconds = 50 }
        for round in 0..<6 {
            chats.world.run(12_000)
            try chats.change(accountOf: [chats.bob, chats.cyd][round % 2], .profile(ProfileChange(name: "\(round)")))
            for node in chats.world.cluster.nodeIDs {
                #expect(try chats.show(at: node).people.values.contains { $0.name == "\(round)" })
            }
        }
    }

    /// The group's partition is not in Dan's footprint when he sets his name, so it is not told of that.
    @Test func aNewMembersNameIsNotTakenFromAReplicaThatLacksIt() throws {
        let chats = try Chats()
        let world = chats.world
        for round in 0..<6 {
            let name = "dan-\(round)"
            let (dan, home) = (try world.user(name), try world.home(of: name))
            let elsewhere = try #require(world.partitions.first { $0 != home })
            world.run(12_000)
            for node in world.cluster.nodeIDs { _ = try chats.show(at: node) }
            try chats.change(accountOf: dan, .profile(ProfileChange(name: "Дан")))
            _ = try world.group(in: elsewhere, name, "ada")
            for node in world.cluster.nodeIDs { #expect(try chats.show(at: node).people[dan]?.name == "Дан") }
        }
    }

    @Test func aNodeThatStoodStillGivesNoOldName() throws {
        let chats = try Chats()
        let cluster = chats.world.cluster
        let leader = cluster.leader(of: try chats.world.home(of: "bob"))
        let paused = try #require(cluster.nodeIDs.dropFirst().first { $0 != leader })
        _ = try chats.show(at: paused)
        cluster.pause(paused)
        // It will go on for a while without being able to apply what it has missed.
        cluster.changeDisk(paused) { $0.commit = 400_000_000...400_000_000 }
        chats.world.run(3_000)
        try chats.change(accountOf: chats.bob, .profile(ProfileChange(name: "Боб")))
        chats.world.run(12_000)
        cluster.resume(paused)
        #expect(try chats.show(at: paused).people[chats.bob]?.name == "Боб")
    }

    @Test func aListOfPlainMessagesReadsNoRows() throws {
        let chats = try Chats()
        try chats.send(in: chats.group, by: chats.ada)
        var before = chats.storageReads
        #expect(try chats.reading(of: "bob")?.unread == 3)
        #expect(chats.storageReads == before)

        try chats.restartAll()
        let looked = try chats.reading(of: "bob")
        before = chats.storageReads
        #expect(try chats.reading(of: "bob") == looked && looked?.unread == 3)
        #expect(chats.storageReads == before, "the first lookup is remembered")
    }

    @Test func aSecondListOfChatsWithThreadsReadsNoRows() throws {
        let chats = try Chats()
        let (group, bob) = (chats.group, chats.bob)
        func expect(inThreads replies: UInt64, unread: UInt64, line: Int = #line) throws {
            _ = try chats.update("bob")
            let before = chats.storageReads
            let reading = try #require(try chats.reading(of: "bob"))
            #expect(chats.storageReads == before, "line \(line)")
            #expect((reading.details?.threads.unread.messages, reading.unread) == (replies, unread), "line \(line)")
            let list = try #require(chats.lists["bob"])
            #expect(try chats.world.ask { await list.miscounted(at: $0).map(\.text) } == [], "line \(line)")
        }
        try chats.reply(to: 1, by: chats.ada)
        try expect(inThreads: 0, unread: 2)
        try chats.apply(FollowThreadCommand(conversation: group, root: 1, user: bob, isFollowing: true))
        try chats.reply(to: 1, by: chats.cyd)
        try expect(inThreads: 1, unread: 2)
        try chats.advance(.reader, of: bob, to: 1)
        try expect(inThreads: 1, unread: 1)
        try chats.apply(MarkThreadsCommand([ThreadMark(user: bob, conversation: group, root: 1, seq: 4)]))
        try expect(inThreads: 0, unread: 1)
        try chats.apply(SetMemberSettingsCommand(group, of: bob, clearedTo: 99))
        try expect(inThreads: 0, unread: 0)

        try chats.send(in: group, by: chats.ada)
        try expect(inThreads: 0, unread: 1)
        let before = chats.storageReads
        try chats.advance(.reader, of: chats.cyd, to: 5)
        #expect(try chats.reading(of: "bob")?.unread == 1)
        #expect(chats.storageReads == before, "another member's receipt needs no lookup")
    }

    @Test func summariesFollowWhatBecomesOfMessages() throws {
        let chats = try Chats()
        func expect(_ name: String, unread: UInt64, mentions: UInt64 = 0, line: Int = #line) throws {
            // The second time, the first lookup has been remembered.
            for _ in 0..<2 {
                let reading = try #require(try chats.reading(of: name))
                let read = HistoryRead(
                    of: chats.group, for: try chats.world.user(name), before: 99, after: nil, limit: 9)
                let newest = try chats.world.read(read).get().first { $0.expiresAt == nil || $0.state == nil }
                #expect((reading.unread, reading.mentions) == (unread, mentions), "line \(line)")
                #expect(reading.lastMessage == newest, "line \(line)")
            }
        }
        try expect("bob", unread: 2)
        try chats.send(in: chats.group, by: chats.ada, MessageDetails(replyTo: 1, mentions: [chats.cyd]))
        try expect("bob", unread: 3)
        try expect("cyd", unread: 3, mentions: 1)
        try chats.change(.pin(true), of: 3, by: chats.ada)
        try expect("bob", unread: 3)
        try chats.change(.hide, of: 3, by: chats.cyd)
        try expect("bob", unread: 3)
        try expect("cyd", unread: 2)
        try chats.change(.delete, of: 3, by: chats.ada)
        try expect("bob", unread: 2)
        try chats.send(in: chats.group, by: chats.ada, MessageDetails(ttl: 5))
        try expect("bob", unread: 3)
        chats.world.run(8_000)
        try expect("bob", unread: 2)
        try chats.send(in: chats.group, by: chats.ada)
        try chats.apply(SetMemberSettingsCommand(chats.group, of: chats.bob, clearedTo: 99))
        try expect("cyd", unread: 3)
        try expect("bob", unread: 0)
    }
}
