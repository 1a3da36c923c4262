import NIOCore
import RoostChat
import RoostCore
import RoostModel
import RoostNode
import RoostSimulation
import RoostTesting
import Testing

/// A group of ada and bob, whose phone has subscribed, and the service that takes its pushes.
/// Only the simulation's one thread touches it.
private final class PushWorld: @unchecked Sendable {
    let world: World
    let group: ConversationID
    let bob: UserID
    /// What the service has taken, in order.
    private(set) var taken: [String] = []
    var outcome: (Push) -> Push.Outcome = { _ in .sent }

    init(seed: UInt64, planted: PlantedFaults = [], groupName: String? = nil) throws {
        world = try World(seed: seed) {
            $0.planted = planted
            $0.limits.maxMembers = 2_000
        }
        group = try world.conversation(.group, "ada", "bob", name: groupName)
        bob = try world.user("bob")
        for id in world.cluster.nodeIDs { try serve(id) }
        for number in UInt16(0)..<4 {
            let setup = PushSetup(in: PartitionID(number), key: ByteBuffer(string: "key"), isOn: true)
            #expect(world.propose(Command(setup)) == .done)
        }
        subscribe("phone")
        // Leaderships are still being balanced, and a new leader pushes later.
        world.run(8_000)
    }

    func subscribe(_ device: String) {
        let registration = RegisterDeviceCommand(user: bob, device: DeviceID(validated: device), startAt: 0)
        #expect(
            world.propose(Command(SubscribePushCommand(registration, PushSubscription(.webhook, token: device))))
                == .done)
    }

    func write() throws { try world.write(in: group, by: "ada") }

    /// Ada writes in the group, or to bob directly.
    func write(_ details: MessageDetails? = nil, directly: Bool) throws {
        let ada = try world.user("ada")
        let order = SendOrder(session: SessionID(nextID().uuid.low), run: 1, counter: 1, base: 1)
        let send = SendCommand(
            conversation: directly ? ConversationID(direct: ada, bob) : group, peer: directly ? bob : nil, sender: ada,
            device: DeviceID(validated: "none"), id: nextID(), type: "text", content: ByteBuffer(string: "\"hi\""),
            order: order, details: details)
        #expect(world.propose(.send(send))?.isSent == true)
    }

    func reply(to root: UInt64, mentioning users: [UserID] = [], alsoInMain: Bool = false) throws {
        var details = MessageDetails(mentions: users)
        details.thread = ThreadReply(root: root, isAlsoInMain: alsoInMain)
        try write(details, directly: false)
    }

    func mark(_ root: UInt64, _ seq: UInt64) {
        let mark = ThreadMark(user: bob, conversation: group, root: root, seq: seq)
        #expect(world.propose(Command(MarkThreadsCommand([mark]))) == .done)
    }

    func change(_ kind: MessageChange.Kind, of seq: UInt64, by name: String = "ada") throws {
        let send = SendCommand(kind, of: seq, in: group, by: try world.user(name), id: nextID())
        #expect(world.propose(.send(send))?.isSent == true)
    }

    private func nextID() -> MessageID { MessageID(UUID128(high: 1, low: UInt64(world.random(1...(.max))))) }

    func set(mutedUntil: Int64? = nil, isArchived: Bool? = nil, clearedTo: UInt64? = nil) {
        let command = SetMemberSettingsCommand(
            group, of: bob, mutedUntil: mutedUntil, isArchived: isArchived, clearedTo: clearedTo)
        #expect(world.propose(Command(command)) == .done)
    }

    /// Bob's unread messages in all partitions.
    func badge() throws -> UInt64 {
        let node = try #require(world.cluster.running[world.node(1)]?.node)
        return try (UInt16(0)..<4).reduce(0) { [bob] sum, number in
            let counts = world.cluster.await { await node.read(BadgesRead(of: [bob]), of: PartitionID(number)) }
            return try sum + #require(counts?.get().first)
        }
    }

    /// What the service takes in the next 4 seconds.
    func next() -> [String] {
        let count = taken.count
        world.run(4_000)
        return Array(taken.dropFirst(count))
    }

    func read(_ seq: UInt64) throws {
        let desk = try world.device("bob", "desk")
        desk.session?.markRead(group, seq)
    }

    func leader() throws -> NodeID { try #require(world.cluster.leader(of: world.cluster.partition(of: group))) }

    func restart(_ ids: [NodeID]) throws {
        for id in ids { world.cluster.kill(id) }
        world.run(6_000)
        for id in ids {
            try world.cluster.start(id)
            try serve(id)
        }
        world.run(12_000)
    }

    private func serve(_ id: NodeID) throws {
        let clock = try #require(world.cluster.running[id]?.clock)
        let sender: PushSender = { [weak self] pushes, _, done in
            for push in pushes {
                let outcome = self?.take(push) ?? .dropped
                _ = clock.schedule(after: 40_000_000) { done(push, Push.Report(outcome)) }
            }
        }
        _ = world.cluster.onNode(id) { $0.sendPushes(by: sender) }
    }

    private func take(_ push: Push) -> Push.Outcome {
        let outcome = outcome(push)
        guard outcome == .sent else { return outcome }
        switch push.notice {
        case .message(let message, _): taken.append("\(push.target.device) \(message.seq)")
        case .read(let seq): taken.append("\(push.target.device) read \(seq)")
        case .withdrawn(let seq): taken.append("\(push.target.device) withdrawn \(seq)")
        case .badge: taken.append("\(push.target.device) badge")
        }
        if let line = push.line { taken[taken.count - 1] += " in \(line)" }
        return outcome
    }
}

extension CommandResult {
    fileprivate var isSent: Bool { if case .sent = self { true } else { false } }
    fileprivate var isRejected: Bool { if case .rejected = self { true } else { false } }
}

@Suite(.simulated) struct PushTests {
    @Test func eachFollowedThreadHasANotificationOfItsOwn() throws {
        let push = try PushWorld(seed: 1)
        for _ in 1...2 { try push.write() }
        try push.reply(to: 1)
        #expect(push.next() == ["phone 2"], "a reply that bob does not follow hides no message")
        try push.reply(to: 1, mentioning: [push.bob])
        try push.write()
        try push.reply(to: 1)
        try push.reply(to: 2)
        #expect(push.next() == ["phone 5", "phone 6 in 1"])
        #expect(try push.badge() == 5)
        push.mark(1, 4)
        #expect(push.next() == [])
        push.mark(1, 6)
        #expect(push.next() == ["phone read 6 in 1"])
        try push.reply(to: 2, alsoInMain: true)
        #expect(push.next() == ["phone 8"])
        try push.reply(to: 1)
        #expect(push.next() == ["phone 9 in 1"])
        try push.change(.delete, of: 9)
        #expect(push.next().first == "phone withdrawn 9 in 1")
    }

    @Test func pushesAndNoticesFollowTheLevel() throws {
        let push = try PushWorld(seed: 1, groupName: "Team")
        var notices = 0
        try push.world.device("bob", "desk") {
            $0.features = ["notices"]
            $0.onText = { if String(buffer: $0).hasPrefix(#"{"op":"notice""#) { notices += 1 } }
        }
        func expect(_ pushes: [String], sourceLocation: SourceLocation = #_sourceLocation) {
            #expect(push.next() == pushes, sourceLocation: sourceLocation)
            #expect(notices == pushes.count, sourceLocation: sourceLocation)
            notices = 0
        }
        #expect(push.world.propose(Command(ChangeAccountCommand(push.bob, .notify(.mentions)))) == .done)
        try push.write()
        expect([])
        try push.reply(to: 1, mentioning: [push.bob], alsoInMain: true)
        expect(["phone 2"])
        try push.reply(to: 1)
        expect(["phone 3 in 1"])
        try push.write(directly: true)
        expect(["phone 1"])
        let notes = ConversationID(direct: push.bob, push.bob)
        _ = push.world.propose(
            Command(CreateConversationCommand(id: notes, type: .self, name: nil, creator: push.bob, members: [])))
        try push.world.schedule(in: notes, by: "bob", afterSeconds: 0)
        expect(["phone 1"])
        #expect(try push.badge() == 5)
        #expect(push.world.propose(Command(SetNotifyCommand(push.group, of: push.bob, to: .mentions))) == .done)
        #expect(try push.badge() == 4)
        #expect(push.world.propose(Command(SetNotifyCommand(push.group, of: push.bob, to: .all))) == .done)
        try push.write()
        expect(["phone 4"])
        #expect(push.world.propose(Command(ChangeAccountCommand(push.bob, .quietUntil(1 << 36)))) == .done)
        try push.write()
        expect([])
    }

    @Test func aReplyInADirectChatIsPushedAndInTheBadge() throws {
        let push = try PushWorld(seed: 1)
        try push.write(directly: true)
        let desk = try push.world.device("bob", "desk")
        desk.session?.markRead(ConversationID(direct: try push.world.user("ada"), push.bob), 1)
        _ = push.next()
        var details = MessageDetails()
        details.thread = ThreadReply(root: 1)
        try push.write(details, directly: true)
        desk.reconnects = false
        desk.disconnect()
        #expect(push.world.run(120_000) { push.taken.contains("phone 2 in 1") })
        #expect(try push.badge() == 1)
    }

    @Test func aReplyToEverybodyIsPushedToThoseWhoDoNotFollow() throws {
        let push = try PushWorld(seed: 1)
        try push.write()
        #expect(push.next() == ["phone 1"])
        try push.reply(to: 1, mentioning: [.everybody])
        #expect(push.next() == ["phone 2 in 1"])
    }

    @Test(arguments: [false, true]) func aPlainReadTakesAReplyBackUnlessTheAppKnowsThreads(knowsThreads: Bool) throws {
        let push = try PushWorld(seed: 1)
        try push.write()
        try push.reply(to: 1, mentioning: [push.bob])
        #expect(push.next() == ["phone 1", "phone 2 in 1"])
        let desk = try push.world.device("bob", "desk") { $0.features = knowsThreads ? ["polls"] : [] }
        desk.session?.markRead(push.group, 2)
        #expect(push.next().contains("phone read 2 in 1") == !knowsThreads)
        #expect(try push.badge() == (knowsThreads ? 1 : 0))
    }

    @Test func readingTheMainLineLeavesAThreadToBePushed() throws {
        let push = try PushWorld(seed: 1)
        try push.write()
        try push.reply(to: 1, mentioning: [push.bob])
        try push.world.write(in: push.group, by: "bob")
        #expect(push.next() == ["phone 2 in 1"])
        #expect(push.next() == [])
    }

    @Test func pushesTheNewestClearsItAndWaitsForAnActiveUser() throws {
        let push = try PushWorld(seed: 1)
        push.subscribe("tablet")
        try push.world.device("bob", "tablet")
        for _ in 1...3 { try push.write() }
        push.world.run(1_200)
        #expect(push.taken.isEmpty)
        push.world.run(700)
        #expect(push.taken == ["phone 3"])
        try push.read(3)
        push.world.run(3_000)
        try push.write()
        push.world.run(29_000)
        #expect(push.taken == ["phone 3", "phone read 3"])
        push.world.run(2_000)
        #expect(push.taken.dropFirst(2) == ["phone 4"])
    }

    @Test func aStreamedAnswerIsPushedWhenItEnds() throws {
        let push = try PushWorld(seed: 1)
        let bot = SimulationBot(try push.world.device("ada", "app"), in: push.group)
        push.world.run(3_000)
        #expect(push.taken.isEmpty)
        try push.write()
        push.world.run(3_000)
        bot.append("answer")
        bot.finish()
        push.world.run(3_000)
        #expect(push.taken == ["phone 2", "phone 1"])
    }

    @Test func aLargeGroupTakesSeveralRounds() throws {
        let push = try PushWorld(seed: 1)
        try push.world.addCrowd(1_100, to: push.group, by: "ada")
        try push.write()
        push.world.run(3_000)
        #expect(push.taken == ["phone 2"])
    }

    @Test func whatWasMutedIsNeitherCountedNorPushedLater() throws {
        let push = try PushWorld(seed: 2)
        let (world, bob) = (push.world, push.bob)
        func badge(mutedUntil time: Int64) throws -> [UInt64]? {
            let settings = SetMemberSettingsCommand(push.group, of: bob, mutedUntil: time)
            #expect(world.propose(Command(settings)) == .done)
            let node = try #require(world.cluster.running[world.node(1)]?.node)
            let partition = world.cluster.partition(of: push.group)
            return try world.cluster.await { await node.read(BadgesRead(of: [bob]), of: partition) }?.get()
        }
        for _ in 1...2 { try push.write() }
        #expect(try badge(mutedUntil: .max) == [0])
        world.run(3_000)
        #expect(try badge(mutedUntil: 0) == [2])
        try push.restart([push.leader()])
        #expect(push.taken.isEmpty)
    }

    @Test func changesAndHiddenMessagesAreNeitherCountedNorPushed() throws {
        let push = try PushWorld(seed: 6)
        let (world, group, bob) = (push.world, push.group, push.bob)
        try world.user("cyd")
        for _ in 1...2 { try push.write() }
        _ = world.propose(.send(SendCommand(.hide, of: 2, in: group, by: bob, id: MessageID(UUID128(high: 1, low: 1)))))
        try world.change(group, by: "ada", .add, "cyd")
        #expect(
            try world.propose(Command(ChangeConversationCommand(group, by: world.user("ada"), name: "Team"))) == .done)
        world.run(4_000)
        #expect(push.taken == ["phone 1"])
        let node = try #require(world.cluster.running[world.node(1)]?.node)
        let partition = world.cluster.partition(of: group)
        let badges = try world.cluster.await { await node.read(BadgesRead(of: [bob]), of: partition) }?.get()
        #expect(badges == [1])
    }

    @Test func aFailingServiceHoldsUpNoOtherAndGetsOnlyTheNewest() throws {
        let push = try PushWorld(seed: 3)
        for device in ["gone", "tablet"] { push.subscribe(device) }
        push.outcome = {
            ["gone": .rejected, "phone": .failed(retryAfterSeconds: nil)][$0.subscription.token] ?? .sent
        }
        for _ in 1...2 {
            try push.write()
            push.world.run(2_500)
        }
        #expect(push.taken == ["tablet 1", "tablet 2"])
        push.outcome = { _ in .sent }
        push.world.run(10_000)
        #expect(push.taken.dropFirst(2) == ["phone 2"])
        try push.write()
        push.world.run(2_500)
        #expect(push.taken.dropFirst(3) == ["phone 3", "tablet 3"])
    }

    @Test func aPostponedPushHoldsUpNoOther() throws {
        let push = try PushWorld(seed: 3)
        try push.write()
        #expect(push.next() == ["phone 1"])
        push.outcome = { $0.notice.message?.seq == 2 ? .postponed(seconds: 20) : .sent }
        try push.write()
        #expect(push.next().isEmpty)
        push.outcome = { _ in .sent }
        try push.write(directly: true)
        #expect(push.next() == ["phone 1"])
        try push.change(.delete, of: 1)
        #expect(push.next() == ["phone withdrawn 1"])
        push.world.run(25_000)
        #expect(push.taken.dropFirst(3) == ["phone 2"])
    }

    @Test func aPushHasTheTextOfTheLastEdit() throws {
        let push = try PushWorld(seed: 3)
        let fixed = ByteBuffer(string: "\"fixed\"")
        push.outcome = { $0.notice.message?.content == fixed ? .sent : .failed(retryAfterSeconds: 5) }
        try push.write()
        #expect(push.next().isEmpty)
        var edit = try SendCommand(.edit, of: 1, in: push.group, by: push.world.user("ada"), id: MessageID(.zero))
        (edit.device, edit.type, edit.content) = (DeviceID(validated: "none"), "text", fixed)
        #expect(push.world.propose(.send(edit))?.isSent == true)
        push.world.run(8_000)
        #expect(push.taken == ["phone 1"])
    }

    @Test func aMentionGetsThroughAMuteUnlessItsSenderIsBlocked() throws {
        let push = try PushWorld(seed: 2)
        push.set(mutedUntil: .max)
        try push.write(MessageDetails(mentions: [push.bob]), directly: false)
        try push.write()
        #expect(try push.next() == ["phone 1"] && push.badge() == 0)
        try push.change(.delete, of: 1)
        #expect(push.next() == ["phone withdrawn 1"])
        #expect(
            try push.world.propose(Command(ChangeAccountCommand(push.bob, .block(push.world.user("ada"))))) == .done)
        try push.write(MessageDetails(mentions: [push.bob]), directly: false)
        #expect(push.next().isEmpty)
    }

    @Test func theBadgeLeavesOutArchivedConversationsAndLooksPastReadOnes() throws {
        let push = try PushWorld(seed: 2)
        for _ in 1...5 { try push.write() }
        try push.write(directly: true)
        #expect(try push.badge() == 6)
        push.set(isArchived: true)
        #expect(try push.badge() == 1)
        push.set(isArchived: false)
        let partition = push.world.cluster.partition(of: push.group)
        let ids = (1...).lazy.map { ConversationID(UUID128(high: 7, low: $0)) }
        for id in ids.filter({ push.world.cluster.partition(of: $0) == partition }).prefix(32) {
            let create = CreateConversationCommand(id: id, type: .group, name: nil, creator: push.bob, members: [])
            #expect(push.world.propose(Command(create))?.isRejected == false)
        }
        #expect(try push.badge() == 6)
    }

    // MARK: Taking back

    enum Ending: CaseIterable {
        case deletion, deletionForOneself, expiry, clearing, muting, leaving, removal, blocking, accountDeletion
    }

    private func pushedAndEnded(by ending: Ending, planted: PlantedFaults = []) throws -> PushWorld {
        let push = try PushWorld(seed: 7, planted: planted)
        let (world, ada) = (push.world, try push.world.user("ada"))
        try push.write(ending == .expiry ? MessageDetails(ttl: 5) : nil, directly: ending == .blocking)
        #expect(push.next() == ["phone 1"])
        switch ending {
        case .deletion: try push.change(.delete, of: 1)
        case .deletionForOneself: try push.change(.hide, of: 1, by: "bob")
        case .expiry: break
        case .clearing: push.set(clearedTo: 1)
        case .muting: push.set(mutedUntil: .max)
        case .leaving: try world.change(push.group, by: "bob", .remove, "bob")
        case .removal: try world.change(push.group, by: "ada", .remove, "bob")
        case .blocking: _ = world.propose(Command(SetBlockedCommand(ada, by: push.bob, true)))
        case .accountDeletion: _ = world.propose(Command(ChangeAccountCommand(ada, .deleted(.removeMessages))))
        }
        return push
    }

    @Test(arguments: Ending.allCases) func whateverEndsAMessageTakesItsNotificationBack(ending: Ending) throws {
        let push = try pushedAndEnded(by: ending)
        push.world.run(8_000)
        #expect(push.taken == ["phone 1", "phone withdrawn 1"])
        // As in the SDKs, what came before a block stays unread.
        #expect(try push.badge() == (ending == .blocking ? 1 : 0))
    }

    @Test(arguments: [Ending.deletion, .removal]) func aNewLeaderTakesBackWhatIsOwedOnce(ending: Ending) throws {
        let push = try pushedAndEnded(by: ending)
        push.outcome = { _ in .failed(retryAfterSeconds: nil) }
        #expect(push.next().isEmpty)
        push.outcome = { _ in .sent }
        try push.restart(push.world.cluster.nodeIDs)
        try push.restart([push.leader()])
        #expect(push.taken == ["phone 1", "phone withdrawn 1"])
    }

    @Test func aDeletionThatIsNotLookedAtShows() throws {
        #expect(try pushedAndEnded(by: .deletion, planted: .deletionsNotPushed).next().isEmpty)
    }

    @Test func theBadgeFollowsEachMessageThatItCounts() throws {
        let push = try PushWorld(seed: 8)
        for _ in 1...5 { try push.write() }
        #expect(push.next() == ["phone 5"])
        try push.change(.delete, of: 2)
        #expect(push.next() == ["phone badge"])
        try push.change(.hide, of: 3, by: "ada")
        try push.change(.pin(true), of: 5)
        #expect(push.next().isEmpty)
        try push.change(.hide, of: 3, by: "bob")
        #expect(push.next() == ["phone badge"])
        try push.read(1)
        #expect(push.next() == ["phone badge"])
        try push.change(.delete, of: 1)
        #expect(push.next().isEmpty)
        try push.change(.delete, of: 5)
        #expect(try push.next() == ["phone withdrawn 5"] && push.badge() == 1)
        try push.change(.pin(true), of: 4)
        #expect(push.next().isEmpty)
        try push.read(4)
        #expect(try push.next() == ["phone withdrawn 5"] && push.badge() == 0)
        try push.read(5)
        #expect(push.next().isEmpty)
    }

    @Test func aMessageThatIsDeletedWhileItsPushIsUnderWayIsTakenBack() throws {
        let push = try PushWorld(seed: 4)
        try push.write()
        #expect(push.world.run(3_000) { !push.taken.isEmpty })
        try push.change(.delete, of: 1)
        #expect(push.next() == ["phone withdrawn 1"])
    }

    @Test func aStreamedAnswerIsTakenBackAlthoughAHigherSeqWasPushedBefore() throws {
        let push = try PushWorld(seed: 1)
        let bot = SimulationBot(try push.world.device("ada", "app"), in: push.group)
        push.world.run(1_000)
        try push.write()
        #expect(push.next() == ["phone 2"])
        try push.change(.delete, of: 2)
        #expect(push.next() == ["phone withdrawn 2"])
        bot.append("answer")
        bot.finish()
        #expect(push.next() == ["phone 1"])
        try push.change(.pin(true), of: 1)
        try push.change(.delete, of: 1)
        #expect(push.next() == ["phone withdrawn 1"])
    }

    // MARK: Failover

    private static let eachOnce = ["phone 1", "phone 2", "phone 3", "phone read 3"]

    /// The leader dies after a push and before one, is frozen while one falls due, and all nodes die with one owed.
    private func failovers(seed: UInt64, planted: PlantedFaults = []) throws -> [String] {
        let push = try PushWorld(seed: seed, planted: planted)
        let world = push.world
        try push.write()
        world.run(world.random(2_000...3_000))
        try push.restart([push.leader()])

        try push.write()
        world.run(world.random(500...1_400))
        try push.restart([push.leader()])

        try push.write()
        world.run(world.random(0...1_400))
        let frozen = try push.leader()
        world.cluster.pause(frozen)
        world.run(12_000)
        world.cluster.resume(frozen)
        world.run(8_000)

        push.outcome = { _ in .failed(retryAfterSeconds: nil) }
        try push.read(3)
        world.run(3_000)
        push.outcome = { _ in .sent }
        try push.restart(world.cluster.nodeIDs)
        world.expectAgreement()
        return push.taken
    }

    @Test(arguments: World.seeds(3)) func failoversRepeatNothingAndForgetNothing(seed: UInt64) throws {
        #expect(try failovers(seed: seed) == Self.eachOnce, "seed \(seed)")
    }

    @Test func plantedFaultsShow() throws {
        #expect(try !failovers(seed: 1, planted: .pushesNotResumed).contains("phone 2"))
        #expect(try failovers(seed: 1, planted: .pushMarksIgnored).count { $0 == "phone 1" } > 1)
    }

    /// The limit of the promise: no successor can know whether the service got it.
    @Test func aPushThatIsUnderWayWhenItsNodeDiesIsRepeated() throws {
        let push = try PushWorld(seed: 4)
        try push.write()
        #expect(push.world.run(3_000) { !push.taken.isEmpty })
        try push.restart([push.leader()])
        #expect(push.taken == ["phone 1", "phone 1"])
    }

    @Test func withoutSubscribersAMessageSchedulesNothing() throws {
        let world = try World(seed: 5)
        try world.write(in: world.conversation(.group, "ada", "bob"), by: "ada")
        for node in world.cluster.running.values.map(\.node) {
            let families = world.cluster.await { await node.metrics() }?.families
            #expect(families?.first { $0.name == "roost_push_conversations_waiting" }?.samples.first?.value == 0)
        }
    }
}
