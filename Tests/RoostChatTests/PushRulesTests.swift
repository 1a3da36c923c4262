import NIOCore
import RoostModel
import Testing

@testable import RoostChat

private let ada = UserID(UUID128(high: 1, low: 1))
private let bob = UserID(UUID128(high: 1, low: 2))
private let phone = DeviceID(validated: "phone")
private let desk = DeviceID(validated: "desk")

private func target(_ conversation: Int = 1, of user: UserID = bob) -> PushTarget {
    PushTarget(conversation: ConversationID(UUID128(high: 2, low: UInt64(conversation))), user: user, device: phone)
}

@Suite struct PushRulesTests {
    private let now: Int64 = 1_000_000_000_000

    private func message(_ seq: UInt64, age seconds: Int64 = 2, _ change: (inout Message) -> Void = { _ in }) -> Message
    {
        var message = Message(
            id: MessageID(.zero), conversation: target().conversation, seq: seq, sender: ada, originDevice: desk,
            type: "text", content: ByteBuffer(), sentAt: now - seconds * 1_000_000)
        change(&message)
        return message
    }

    private func decide(_ messages: Message..., change: (inout PushRules) -> Void = { _ in }) -> PushRules.Decision {
        var rules = PushRules(PushMark(target()), PushSubscription(.webhook, token: "t"))
        change(&rules)
        let tail = PushRules.Tail(messages.reversed(), after: messages[0].seq - 1, head: messages.last?.seq ?? 0)
        return rules.decide(tail, now: now)
    }

    private func push(_ message: Message, mention: Bool = false, head: UInt64? = nil) -> PushRules.Decision {
        .push(
            .message(message, mention: mention),
            then: PushMark(target(), settled: head ?? message.seq, shown: message.seq))
    }

    @Test func waitsLongerWhileAnotherDeviceIsInUse() {
        #expect(decide(message(1, age: 1)) == .wait(500_000))
        #expect(decide(message(1)) { $0.activeDevices = [phone] } == push(message(1)))
        #expect(decide(message(1)) { $0.activeDevices = [phone, desk] } == .wait(28_000_000))
        #expect(decide(message(1, age: 30)) { $0.activeDevices = [desk] } == push(message(1, age: 30)))
    }

    @Test func theNewestStandsForAllAndKeepsTheirMentions() {
        let mentioning = message(1) { $0.details = MessageDetails(mentions: [bob]) }
        let silent = message(3, age: 0) { $0.details = MessageDetails(isSilent: true) }
        #expect(decide(mentioning, message(2, age: 0), silent) == push(message(2, age: 0), mention: true, head: 3))
    }

    @Test func nothingPutsAPushOffForEver() {
        #expect(decide(message(900, age: 0)) == push(message(900, age: 0)))
        #expect(decide(message(1, age: -3_600)) == push(message(1, age: -3_600)))
    }

    @Test func whatIsKnownOrHiddenIsNotPushed() {
        for seq in [\PushRules.acknowledged, \.read, \.hidden, \.mark.settled] {
            #expect(decide(message(1)) { $0[keyPath: seq] = 1 } == .nothing)
        }
    }

    @Test func whatIsUnwantedIsSkippedForGood() {
        let skip = PushRules.Decision.skip(PushMark(target(), settled: 1))
        #expect(decide(message(1)) { $0.mutedUntil = now } == skip)
        #expect(decide(message(1)) { $0.blocked = [ada] } == skip)
        #expect(decide(message(1)) { $0.deleted = [1] } == skip)
        #expect(decide(message(1)) { $0.subscription.since = now } == skip)
        #expect(decide(message(1) { $0.sender = bob }) == skip)
        #expect(decide(message(1) { $0.state = MessageState(isDeleted: true) }) == skip)
        #expect(decide(message(1, age: 86_401)) == skip)
    }

    @Test func aNotificationIsClearedOnceItsMessageIsRead() {
        func decision(read: UInt64, cleared: UInt64 = 0) -> PushRules.Decision {
            decide(message(1), message(2)) {
                $0.mark = PushMark(target(), settled: 2, shown: 2, cleared: cleared)
                $0.read = read
            }
        }
        #expect(decision(read: 1) == .nothing)
        #expect(decision(read: 2) == .push(.read(2), then: PushMark(target(), settled: 2, cleared: 2)))
        #expect(decision(read: 2, cleared: 2) == .nothing)
    }
}

@Suite struct PushWindowTests {
    @Test func oneUserCannotFillIt() {
        var window = PushWindow()
        for number in 0..<100 where window.blockedUntil(target(number), token: "t", now: 0) == nil {
            window.begin(target(number))
        }
        #expect(window.count == PushWindow.capacityPerUser)
        #expect(window.blockedUntil(target(of: ada), token: "t", now: 0) == nil)
        window.end(target(0))
        #expect(window.blockedUntil(target(99), token: "t", now: 0) == nil)
        #expect(window.blockedUntil(target(1), token: "t", now: 0) != nil)
    }

    @Test func waitsDoubleUpToFiveMinutesForADay() throws {
        var window = PushWindow()
        var now: UInt64 = 0
        var waits: [UInt64] = []
        while window.failed(target(), token: "t", retryAfterSeconds: nil, now: now) {
            let next = try #require(window.blockedUntil(target(2), token: "t", now: now))
            waits.append((next - now) / 1_000_000_000)
            now = next
        }
        #expect(waits.prefix(4) == [1, 2, 4, 8] && waits.max() == 300)
        #expect((86_400..<86_700).contains(waits.reduce(0, +)))
        #expect(window.blockedUntil(target(), token: "new", now: now) == nil)
    }
}
