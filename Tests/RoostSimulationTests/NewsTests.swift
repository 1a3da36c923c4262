import NIOCore
import RoostChat
import RoostCore
import RoostModel
import RoostNode
import RoostProtocol
import RoostTesting
import Testing

@testable import RoostSimulation

/// Bob is connected to the first node. He shares a group with Ada, Cyd and Dan, and all but Dan have written there.
private final class Office {
    let world: World
    let ada, bob, cyd, dan: UserID
    let group: ConversationID
    let device: SimulationDevice
    let client: NewsClient

    init(seed: UInt64 = 1, replication: Int = 3, features: [String] = []) throws {
        world = try World(seed: seed, nodes: 3, replication: replication, partitions: 8)
        try world.completeFootprints()
        ada = try world.user("ada")
        bob = try world.user("bob")
        cyd = try world.user("cyd")
        dan = try world.user("dan")
        group = try world.conversation(.group, "ada", "bob", "cyd", "dan")
        try world.write(in: group, by: "ada", "bob", "cyd")
        device = SimulationDevice(user: bob, device: try #require(DeviceID("desk")), cluster: world.cluster)
        device.features = features
        client = NewsClient(device, in: world.cluster)
        try apply(SetUpTeamCommand(name: "Acme", link: nil))
        try apply(ChangeConversationCommand(group, by: ada, name: "Tea"))
        device.connect(to: world.node(1))
        world.run(6_000)
    }

    /// Every change is made through the last node, which no test harms.
    func apply(_ command: some StoredCommand) throws {
        if case .rejected(let why) = try #require(world.propose(Command(command), at: world.node(3))) {
            Issue.record("\(command): \(why)")
        }
    }

    /// Nobody touches the user's conversations, as if the node had died right after the change.
    func change(_ user: UserID, _ change: AccountChange) throws { try apply(ChangeAccountCommand(user, change)) }

    func read(by user: UserID, to seq: UInt64) throws {
        let cursor = CursorAdvance(user: user, device: .reader, conversation: group, seq: seq)
        let partition = world.cluster.partition(of: group)
        _ = try world.ask(at: world.node(3)) {
            await $0.propose(atOnce: [Command(AdvanceCursorsCommand([cursor]))], to: partition)
        }
    }

    func changeEverything() throws {
        try change(ada, .profile(ProfileChange(name: "Ада")))
        try apply(ChangeSecurityCommand(cyd, .guest(true)))
        try change(dan, .disabled(true))
        try apply(SetRoleCommand(bob, .admin))
        try change(bob, .notify(.mentions))
        try change(bob, .block(dan))
        try read(by: ada, to: 3)
        var rename = ChangeTeamCommand.nothing
        rename.name = "Ärzte"
        try apply(rename)
        try apply(ChangeConversationCommand(group, by: ada, name: "茶"))
        for _ in 0..<6 {
            let id = ConversationID(.version4(using: &world.generator))
            try apply(CreateConversationCommand(id: id, type: .group, name: nil, creator: ada, members: [bob]))
        }
    }

    func expectUpToDate(inSessions count: Int = 1, sourceLocation: SourceLocation = #_sourceLocation) throws {
        world.run(10_000)
        let shown = client.facts
        let wrong = shown.differences(from: try #require(client.fresh()))
        #expect(wrong.isEmpty, "\(wrong)", sourceLocation: sourceLocation)
        #expect(device.sessions.count == count, "\(device.closes)", sourceLocation: sourceLocation)
    }

    /// Collects the frames of one kind that Bob's session gets from now on.
    func record(_ op: String) throws -> () -> [JSONBody] {
        let session = try #require(device.session)
        var frames: [JSONBody] = []
        session.onText = { [former = session.onText] text in
            former?(text)
            if let frame = try? JSONBody(text), frame["op"] == op { frames.append(frame) }
        }
        return { frames }
    }
}

@Suite struct NewsTests {
    enum Fault: CaseIterable { case none, ownNodePaused, otherNodePaused, otherNodeKilled, linksDropped, slowReader }

    @Test(arguments: Fault.allCases, World.seeds(20))
    func aConnectedDeviceShowsWhatANewOneDoes(after fault: Fault, seed: UInt64) throws {
        let office = try Office(seed: seed)
        let (world, cluster) = (office.world, office.world.cluster)
        switch fault {
        case .none: break
        case .ownNodePaused: cluster.pause(world.node(1))
        case .otherNodePaused: cluster.pause(world.node(2))
        case .otherNodeKilled: cluster.kill(world.node(2))
        case .linksDropped: for other in 2...3 { cluster.network.drop(world.node(1), world.node(other)) }
        case .slowReader: office.device.session?.setWritable(false)
        }
        let end = cluster.executor.now + 8_000_000_000
        try office.changeEverything()
        world.run(8_000) { cluster.executor.now >= end }
        for node in cluster.nodeIDs where cluster.isPaused(node) { cluster.resume(node) }
        if fault == .otherNodeKilled { try cluster.start(world.node(2)) }
        office.device.session?.setWritable(true)
        try office.expectUpToDate()
    }

    @Test func aNewNameIsToldInAGroupOfEverybody() throws {
        let office = try Office()
        try office.world.addCrowd(2_000, to: office.group, by: "ada")
        office.world.run(2_000)
        let frames = try office.record("user")
        try office.change(office.ada, .profile(ProfileChange(name: "Ада")))
        office.world.run(5_000)
        #expect(frames().count == 1)
    }

    @Test func aDoctoredClientIsCaught() throws {
        let office = try Office()
        let before = office.client.facts
        try office.changeEverything()
        let found = before.differences(from: try #require(office.client.fresh())).joined(separator: "\n")
        for wrong in [
            "profile of \(office.ada)", "read by \(office.ada)", "the account", "the team", "members is unknown",
        ] {
            #expect(found.contains(wrong))
        }
    }

    @Test(arguments: 0..<12)
    func aChangeJustAfterTheWelcomeIsTold(afterMilliseconds delay: Int) throws {
        let office = try Office(seed: UInt64(delay + 1))
        office.device.disconnect()
        office.world.run(5_000) { office.device.session?.welcome != nil }
        office.world.run(delay)
        try office.apply(SetRoleCommand(office.bob, .admin))
        try office.expectUpToDate(inSessions: 2)
    }

    @Test func everyPartOfAnAccountThatItsUserSeesIsTold() throws {
        let office = try Office()
        let frames = try office.record("user")
        let shown: [AccountChange] = [
            .hidesLastSeen(true), .hidesReceipts(true), .reachability(.nobody), .profile(ProfileChange(meta: "1")),
            .block(office.ada), .unblock(office.ada), .quietUntil(1), .notify(.mentions),
        ]
        for (count, change) in shown.enumerated() {
            try office.change(office.bob, change)
            office.world.run(3_000)
            #expect(frames().count == count + 1, "\(change)")
        }
        try office.change(office.bob, .signedOn(subject: "b", name: nil))
        office.world.run(3_000)
        #expect(frames().count == shown.count)
    }

    @Test func aSlowReaderIsOwedOneFrameForManyChanges() throws {
        let office = try Office()
        let frames = try office.record("user")
        let session = try #require(office.device.session)
        session.setWritable(false)
        for number in 1...20 {
            try office.change(office.ada, .profile(ProfileChange(name: "\(number)")))
            office.world.run(500)
        }
        office.world.run(3_000)
        #expect(session.stuckBytes == 0)
        session.setWritable(true)
        try office.expectUpToDate()
        #expect(frames().count == 1)
    }

    @Test(arguments: [false, true], [false, true])
    func aFormerMemberIsToldOfWhereTheirMessagesCanBeRead(canBeRead: Bool, isPaused: Bool) throws {
        let office = try Office()
        let world = office.world
        try world.change(office.group, by: "ada", .remove, "cyd")
        if !canBeRead {
            try office.apply(SetMemberSettingsCommand(office.group, of: office.bob, clearedTo: .max))
        }
        world.run(3_000)
        let frames = try office.record("user")
        if isPaused { world.cluster.pause(world.node(1)) }
        try office.change(office.cyd, .profile(ProfileChange(name: "Сид")))
        world.run(8_000)
        if isPaused { world.cluster.resume(world.node(1)) }
        world.run(10_000)
        #expect(frames().map { ($0["user"] as JSONBody?)?["name"] } == (canBeRead ? ["Сид"] : []))
    }

    @Test func revealedReceiptsAreTold() throws {
        let office = try Office()
        let partition = office.world.cluster.partition(of: office.group)
        try office.apply(HideReceiptsCommand(office.ada, true, in: partition))
        try office.read(by: office.ada, to: 3)
        office.world.run(3_000)
        try office.apply(HideReceiptsCommand(office.ada, false, in: partition))
        try office.expectUpToDate()
    }

    @Test func aMarkThatMovesBySendingIsTold() throws {
        let office = try Office()
        let frames = try office.record("receipts")
        office.device.session?.acknowledges = false
        try office.world.write(in: office.group, by: "dan")
        office.world.run(3_000)
        let marks: [JSONBody] = frames().flatMap { $0["marks"] ?? [] }
        #expect(marks.contains { $0["user_id"] == office.dan && $0["read"] == 5 })
    }

    @Test func aChangeOfLeaderEndsNoSession() throws {
        let office = try Office(features: ["lean"])
        let world = office.world
        for node in [2, 3, 2].map(world.node) {
            world.cluster.kill(node)
            world.run(3_000)
            try world.write(in: office.group, by: "ada", "cyd")
            try world.cluster.start(node)
            for _ in 0..<30 {
                try world.write(in: office.group, by: "ada")
                world.run(500)
            }
        }
        #expect(office.device.sessions.count == 1)
    }

    @Test func leavingIsToldOnce() throws {
        let office = try Office()
        let frames = try office.record("conversation")
        try office.world.change(office.group, by: "ada", .remove, "bob")
        try office.expectUpToDate()
        #expect(frames().count { $0["left"] == true } == 1)
    }

    /// The only replica restarts, and so forgets whose profiles have changed. A lean row cannot make up for that.
    @Test(arguments: [false, true])
    func aSessionEndsOnlyIfNothingElseHelps(isLean: Bool) throws {
        let offices = try (1...8).lazy.map { try Office(seed: $0, replication: 1, features: isLean ? ["lean"] : []) }
        let office = try #require(offices.first { $0.groupLeader != $0.world.node(1) })
        let (world, cluster) = (office.world, office.world.cluster)
        let leader = try #require(office.groupLeader)
        cluster.pause(world.node(1))
        cluster.network.cut(world.node(1), leader)
        world.run(8_000)
        _ = world.propose(Command(ChangeConversationCommand(office.group, by: office.ada, name: "x")), at: leader)
        world.run(2_000)
        cluster.kill(leader)
        try cluster.start(leader)
        cluster.network.heal(world.node(1), leader)
        cluster.resume(world.node(1))
        try office.expectUpToDate(inSessions: isLean ? 2 : 1)
    }

    // MARK: Presence

    @Test func whomADeviceWatchesFollowsWritingBlocksAndMembership() throws {
        let office = try Office()
        let (world, dan) = (office.world, office.dan)
        try world.device("dan", "phone", at: world.node(2))
        func status() -> PresenceStatus? {
            world.run(10_000)
            return office.device.session?.presence[dan]
        }
        office.device.watch([dan])
        #expect(status() == nil)
        try world.write(in: office.group, by: "dan")
        #expect(status() == .online)
        try office.change(dan, .block(office.bob))
        #expect(status() == .offline(lastSeen: nil))
        try office.change(dan, .unblock(office.bob))
        #expect(status() == .online)
        try world.change(office.group, by: "ada", .remove, "dan")
        #expect(status()?.isOnline != true && office.device.session?.refusedToWatch == [dan])
    }

    @Test func hidingAndShowingLastSeenIsTold() throws {
        let office = try Office()
        let phone = try office.world.device("ada", "phone", at: office.world.node(2))
        phone.reconnects = false
        phone.disconnect()
        office.device.watch([office.ada])
        for hides in [false, true, false] {
            try office.change(office.ada, .hidesLastSeen(hides))
            office.world.run(10_000)
            #expect((office.device.session?.presence[office.ada] == .offline(lastSeen: nil)) == hides)
        }
    }

    // MARK: Disabled accounts

    @Test func onlyADisabledAccountIsToldToRemoveItsData() throws {
        let office = try Office()
        var frames = try office.record("signed_out")
        // A replica that catches up reports a disabling that has been undone since.
        try office.world.ask { [bob = office.bob] in await $0.revokeSessions(of: bob) }
        office.world.run(3_000)
        #expect(office.device.closes == [4401] && frames().isEmpty)
        frames = try office.record("signed_out")
        try office.change(office.bob, .disabled(true))
        office.world.run(1_000)
        #expect(office.device.closes == [4401, 4401] && frames().map { $0["reason"] } == ["disabled"])
    }
}

extension Office {
    var groupLeader: NodeID? { world.cluster.leader(of: world.cluster.partition(of: group)) }
}
