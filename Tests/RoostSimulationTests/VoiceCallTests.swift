import NIOCore
import RoostChat
import RoostCore
import RoostModel
import RoostNode
import RoostProtocol
import RoostSimulation
import RoostTesting
import Testing

/// Ada calls bob, whose phone and desk are at the two other nodes.
@Suite(.simulated) struct VoiceCallTests {
    private let world: World
    private let ada: SimulationPhone
    private let phone: SimulationPhone
    private let desk: SimulationPhone
    private var direct: ConversationID { ConversationID(direct: ada.device.user, phone.device.user) }

    init() throws {
        world = try World(seed: 1)
        (ada, phone, desk) = try (
            world.phone("ada", at: 1), world.phone("bob", at: 2), world.phone("bob", "desk", at: 3)
        )
    }

    @discardableResult
    private func start(from caller: SimulationPhone, to callee: SimulationPhone) -> VoiceCall.Key {
        let id: MessageID = MessageID(.version4(using: &world.generator))
        caller.say(.start(id, to: callee.device.user.description, isVideo: false))
        return VoiceCall.Key(id, in: ConversationID(direct: caller.device.user, callee.device.user))
    }

    private func ring() -> VoiceCall.Key {
        let key: VoiceCall.Key = start(from: ada, to: phone)
        #expect(world.run(1_000) { phone.ringing?.key == key && desk.ringing?.key == key && ada.current?.key == key })
        return key
    }

    private func talk() -> VoiceCall.Key {
        let key: VoiceCall.Key = ring()
        phone.say(.answer(key, id: nil))
        #expect(world.run(1_000) { ada.current?.state == .active && phone.current != nil && desk.ringing == nil })
        return key
    }

    private func outcomes(at phone: SimulationPhone) -> [CallSummary.Outcome?] {
        phone.lines.map { $0.details?.call?.outcome }
    }
    private func errors(of phone: SimulationPhone) -> [ErrorCode?] {
        phone.device.sessions.flatMap(\.errors).map(\.code)
    }

    private func unread(of phone: SimulationPhone) throws -> UInt64? {
        let read: ConversationsRead = ConversationsRead([direct], for: phone.device.user)
        let node: Node = try #require(world.cluster.running[world.node(1)]?.node)
        let partition: PartitionID = world.cluster.partition(of: direct)
        return try world.cluster.await { await node.read(read, of: partition) }?.get().first?.reading?.unread
    }

    private func vanish(_ phone: SimulationPhone) {
        phone.device.reconnects = false
        phone.device.vanish()
    }

    @Test func oneOfTwoAnswersTakesTheCallAndOnlyItGetsSignals() throws {
        let key: VoiceCall.Key = ring()
        let late: SimulationPhone = try world.phone("bob", "tablet", at: 1)
        let old: SimulationDevice = try world.device("bob", "old")
        #expect(late.ringing?.key == key)
        for own in [phone, desk] { own.say(.answer(key, id: nil)) }
        #expect(world.run(1_000) { [ada, phone, desk, late].allSatisfy { $0.calls.last?.state == .active } })
        let (winner, loser) = phone.current != nil ? (phone, desk) : (desk, phone)
        #expect(Set([ada, phone, desk, late].flatMap(\.frames).compactMap(\.taker)) == [winner.device.device])

        let eve: SimulationPhone = try world.phone("eve", at: 1)
        for (number, sender) in [ada, ada, winner, loser, eve].enumerated() {
            sender.say(.signal(key, ByteBuffer(string: "\(number)")))
        }
        for other in [loser, eve] { other.say(.end(key)) }
        world.run(62_000)
        #expect([ada, winner, loser, late, eve].map { $0.signals.map(\.data) } == [["2"], ["0", "1"], [], [], []])
        #expect([errors(of: loser), errors(of: eve)] == [[.notAllowed], [.notAllowed]])
        #expect(ada.current?.state == .active && eve.frames.allSatisfy { $0.caller == nil })

        winner.say(.end(key))
        world.run(1_000)
        #expect(ada.calls.map(\.outcome) == [.answered] && [ada, phone, desk].allSatisfy { $0.lines.count == 1 })
        #expect(old.received[direct]?.map { String(buffer: $0.content) } == [#""Voice call (1:02)""#])
        #expect(old.session?.frames.contains(.unknown(op: "call")) == false)
        world.expectAgreement()
    }

    @Test func twoWhoCallEachOtherHaveOneCall() {
        let ids: Set<MessageID?> = [start(from: ada, to: phone).id, start(from: phone, to: ada).id]
        world.run(1_000)
        #expect(
            ada.calls.count == 1 && ada.current?.state == .active && ada.calls == phone.calls && desk.ringing == nil)
        #expect([ada.current?.key.id, ada.current?.answerID] == ids)
        start(from: desk, to: ada)
        world.run(1_000)
        #expect(errors(of: desk) == [.notAllowed])
    }

    @Test func onlyAMissedCallIsUnread() throws {
        let missed: VoiceCall.Key = ring()
        phone.device.send(toUser: "ada", "later")
        world.run(43_000)
        #expect(phone.ringing?.key == missed)
        #expect(world.run(4_000) { phone.ringing == nil && phone.lines.count == 1 })
        #expect(try [unread(of: phone), unread(of: ada)] == [1, 1], "what bob wrote meanwhile stays unread")
        desk.say(.decline(ring(), isBusy: false))
        world.run(1_000)
        ada.say(.end(talk()))
        world.run(1_000)
        ada.say(.end(ring()))
        world.run(35_000)
        #expect([ada, phone, desk].allSatisfy { outcomes(at: $0) == [.missed, .declined, .answered, .missed] })
        #expect(try [unread(of: phone), unread(of: ada)] == [2, 1])
        #expect(try world.read(VoiceCallRead(missed, for: ada.device.user)).get() == nil)
        world.expectAgreement()
    }

    @Test func aCalleeWhoTalksIsBusy() throws {
        _ = talk()
        let eve: SimulationPhone = try world.phone("eve", at: 3)
        start(from: eve, to: phone)
        world.run(1_000)
        #expect(outcomes(at: eve) == [.busy] && outcomes(at: desk) == [.busy])
        #expect(desk.frames.allSatisfy { $0.caller != eve.party || $0.state == .ended })
    }

    @Test func aBlockedCallLooksMissedAndRingsNobody() throws {
        #expect(world.propose(Command(ChangeAccountCommand(phone.device.user, .block(ada.device.user)))) == .done)
        let key: VoiceCall.Key = start(from: ada, to: phone)
        world.run(44_000)
        #expect(ada.current?.state == .ringing)
        let late: SimulationPhone = try world.phone("bob", "tablet", at: 1)
        start(from: phone, to: ada)
        world.run(3_000)
        #expect(ada.calls.map(\.key) == [key] && outcomes(at: ada) == [.missed] && errors(of: phone) == [.notAllowed])
        #expect([phone, desk, late].allSatisfy { $0.frames.isEmpty && $0.lines.isEmpty })
    }

    @Test func onlyThoseWhoMayWriteMayRing() {
        #expect(world.propose(Command(ChangeAccountCommand(phone.device.user, .reachability(.contacts)))) == .done)
        start(from: ada, to: phone)
        world.run(1_000)
        #expect(errors(of: ada) == [.notAllowed] && phone.frames.isEmpty)
        phone.device.send(toUser: "ada", "call me")
        world.run(1_000)
        _ = ring()
    }

    /// Each node has a device of the two users, and one of them leads the call's partition.
    @Test(arguments: 1...3) func aCallOutlivesANode(_ number: Int) {
        let key: VoiceCall.Key = talk()
        world.cluster.kill(world.node(number))
        world.run(40_000)
        #expect(ada.current?.state == .active && phone.current?.state == .active)
        ada.say(.signal(key, ByteBuffer(string: "1")))
        world.run(100)
        phone.say(.end(key))
        #expect(world.run(1_000) { outcomes(at: ada) == [.answered] && ada.current == nil } && phone.signals.count == 1)
    }

    @Test(arguments: [false, true]) func silenceEndsACallEvenIfItsLeaderDies(bothVanish: Bool) throws {
        _ = talk()
        world.run(11_000)
        for gone in bothVanish ? [ada, phone] : [phone] { vanish(gone) }
        world.run(15_000)
        world.cluster.kill(try #require(world.cluster.leader(of: world.cluster.partition(of: direct))))
        #expect(world.run(15_000) { outcomes(at: desk) == [.answered] })
        #expect((6...11).contains(desk.lines.first?.details?.call?.duration ?? 0))
    }

    @Test func ringingIsLimited() throws {
        for _ in 0..<11 {
            ada.say(.start(MessageID(.version4(using: &world.generator)), to: "\(UserID(.zero))", isVideo: false))
        }
        world.run(1_000)
        #expect(errors(of: ada) == [.rateLimited] + Array(repeating: .unknownUser, count: 10))
        let key: VoiceCall.Key = VoiceCall.Key(MessageID(.zero), in: direct)
        phone.say(.signal(key, ByteBuffer(string: "\"" + String(repeating: "x", count: 32_767) + "\"")))
        for _ in 0...100 { phone.say(.alive(key)) }
        start(from: desk, to: phone)
        world.run(1_000)
        #expect(errors(of: phone) == [.tooLarge, .rateLimited] && errors(of: desk) == [.invalidField])
    }

    @Test func nobodyForgesOrEditsTheMessageOfACall() throws {
        ada.say(.end(ring()))
        world.run(1_000)
        var details: MessageDetails = MessageDetails()
        details.call = CallSummary(.answered, isVideo: false, duration: 9)
        let text: ByteBuffer = ByteBuffer(string: "\"Voice call\"")
        _ = ada.device.send(ClientSend(id: nil, conversation: direct, type: "call", content: text, details: details))
        ada.device.change(direct, 1, .edit(type: "call", content: text))
        world.run(1_000)
        #expect(phone.device.received[direct]?.map { $0.details?.call?.outcome } == [.missed, nil])
        #expect(errors(of: ada) == [.notAllowed])
        ada.device.change(direct, 1, .delete)
        world.run(3_000)
        #expect(try unread(of: phone) == 1)
        world.expectAgreement()
    }

    @Test func aRingIsPushedAtOnceAndTakenBack() throws {
        let service: RingService = try RingService(in: world, for: phone.device.user)
        let key: VoiceCall.Key = ring()
        #expect(world.run(200) { service.taken == ["ring"] })
        phone.say(.answer(key, id: nil))
        world.run(1_000)
        ada.say(.end(key))
        world.run(5_000)
        #expect(service.taken == ["ring", "taken back"])
        ada.say(.end(ring()))
        world.run(5_000)
        #expect(service.taken.dropFirst(2) == ["ring", "taken back", "missed"])
    }
}

@Suite(.simulated) struct VoiceCallUpgradeTests {
}

/// Takes the pushes to one device that is not connected. Only the simulation's one thread touches it.
private final class RingService: @unchecked Sendable {
    private(set) var taken: [String] = []

    init(in world: World, for user: UserID) throws {
        for id in world.cluster.nodeIDs {
            let clock: SimulationClock = try #require(world.cluster.running[id]?.clock)
            let sender: PushSender = { [weak self] pushes, _, done in
                for push in pushes {
                    self?.take(push)
                    _ = clock.schedule(after: 40_000_000) { done(push, Push.Report(.sent)) }
                }
            }
            _ = world.cluster.onNode(id) { $0.sendPushes(by: sender) }
        }
        for number in UInt16(0)..<4 {
            let setup: PushSetup = PushSetup(in: PartitionID(number), key: ByteBuffer(string: "key"), isOn: true)
            #expect(world.propose(Command(setup)) == .done)
        }
        let registration = RegisterDeviceCommand(user: user, device: DeviceID(validated: "pocket"), startAt: 0)
        #expect(
            world.propose(Command(SubscribePushCommand(registration, PushSubscription(.webhook, token: "t")))) == .done)
        // Leaderships are still being balanced, and a new leader pushes again.
        world.run(8_000)
    }

    private func take(_ push: Push) {
        let ring: String? = push.urgent.map { $0.isWithdrawn ? "taken back" : "ring" }
        taken.append(ring ?? push.notice.message?.details?.call?.outcome.name ?? "\(push.notice)")
    }
}

extension World {
    fileprivate func phone(_ name: String, _ label: String = "phone", at number: Int) throws -> SimulationPhone {
        var phone: SimulationPhone?
        try device(name, label, at: node(number)) { phone = SimulationPhone($0, in: cluster) }
        return try #require(phone)
    }
}
