import RoostCore
import RoostModel
import Testing

@testable import RoostChat

/// The rule of who takes a call, and the clocks that end one.
@Suite struct StateVoiceCallTests {
    private typealias Party = VoiceCall.Party

    private static let caller: Party = Party(user(1), on: device(1))
    private static let callersDesk: Party = Party(user(1), on: device(2))
    private static let phone: Party = Party(user(2), on: device(1))
    private static let desk: Party = Party(user(2), on: device(2))
    private static let stranger: Party = Party(user(3), on: device(1))
    private static let second: UInt64 = 1_000_000_000

    private let key: VoiceCall.Key = VoiceCall.Key(message(1), in: ConversationID(direct: user(1), user(2)))
    private var ringing: VoiceCall { VoiceCall(key, from: Self.caller, to: user(2), isVideo: false, at: 0) }
    private func active() throws -> VoiceCall { try #require(ringing.after(.answer, by: Self.phone, at: 0)) }

    /// Everything that changes the call, and what it leads to.
    private func changes(of call: VoiceCall) -> [String] {
        let parties: KeyValuePairs<String, Party> = [
            "caller": Self.caller, "caller's desk": Self.callersDesk, "phone": Self.phone, "desk": Self.desk,
            "stranger": Self.stranger,
        ]
        return parties.flatMap { name, party in
            VoiceCall.Action.allCases.compactMap { action in
                call.after(action, by: party, at: 1).map { "\(name) \(action): \($0.end?.outcome.name ?? "taken")" }
            }
        }
    }

    @Test func anyDeviceOfTheCalleeDecidesWhileItRings() {
        let callees: [String] = ["phone", "desk"].flatMap {
            [
                "\($0) answer: taken", "\($0) decline: declined", "\($0) declineAsBusy: busy", "\($0) hangUp: declined",
                "\($0) fail: declined",
            ]
        }
        #expect(changes(of: ringing) == ["caller hangUp: missed", "caller fail: missed"] + callees)
    }

    @Test func onlyItsTwoDevicesEndAnActiveCall() throws {
        #expect(
            changes(of: try active()) == [
                "caller hangUp: answered", "caller fail: missed", "phone hangUp: answered", "phone fail: missed",
            ])
        #expect(changes(of: try active().ended(.answered, at: 1)).isEmpty)
    }

    @Test func theCalleeOfAHiddenCallCanDoNothing() {
        var hidden: VoiceCall = ringing
        hidden.isHidden = true
        #expect(
            changes(of: hidden) == ["caller hangUp: missed", "caller fail: missed"] && hidden.audience == [user(1)])
    }

    @Test func aTimeOutThatAnAnswerOvertakesEndsNothing() {
        var machine: Machine = Machine()
        let start = StartCallCommand(key, from: Self.caller, to: user(2), isVideo: true, isCalleeBusy: false)
        #expect(machine.apply(Command(start)) == .done)
        #expect(machine.apply(Command(ActOnCallCommand(.answer, key, by: Self.desk))) == .done)
        #expect(machine.apply(Command(ActOnCallCommand(.answer, key, by: Self.phone))) == .rejected(.ended))
        for command in [
            Command(TimeOutCallCommand(key, duration: nil)), Command(ForgetCallCommand(key)), Command(start),
        ] {
            #expect(machine.apply(command) == .done)
        }
        machine.restart()
        #expect(machine.state.voiceCalls.map(\.parties) == [[Self.caller, Self.desk]])
        machine.apply(Command(TimeOutCallCommand(key, duration: 7)))
        #expect(machine.state.voiceCalls.map(\.summary) == [CallSummary(.answered, isVideo: true, duration: 7)])
    }

    @Test func aCopyNeverGoesBackAndOnlyALeaderMakesItRing() throws {
        var known: KnownCalls = KnownCalls()
        let news: [CallNews] = [
            CallNews(ringing, from: Self.caller), CallNews(ringing), CallNews(try active(), from: Self.phone),
            CallNews(ringing),
        ]
        #expect(news.map { known.take($0, now: 0) } == [false, true, true, false])
        #expect(try known.calls(of: user(2), now: 9 * Self.second) == [active()])
        #expect(known.calls(of: user(2), now: 10 * Self.second).isEmpty, "nobody stays busy without a leader's word")
        known.prune(now: 30 * Self.second)
        #expect(known[key] == nil)
    }

    @Test func aCallThatNeverConnectedHasFailed() throws {
        var (known, restarted, call) = try (KnownCalls(), KnownCalls(), active())
        var alive = CallNews(call, from: Self.phone)
        for news in [CallNews(ringing), CallNews(call), alive] { _ = known.take(news, now: 0) }
        #expect(known.failure(of: call) == ActOnCallCommand(.fail, key, by: Self.caller))
        alive.isConnected = true
        _ = (known.take(alive, now: 0), restarted.take(CallNews(call), now: 0))
        #expect(known.failure(of: call) == nil && restarted.failure(of: call) == nil)
    }

    @Test func aSilentCallLastedUntilItsDeviceWasLastHeard() throws {
        var known: KnownCalls = KnownCalls()
        let call: VoiceCall = try active()
        func timeOut(at seconds: UInt64) -> TimeOutCallCommand? {
            known.timeOut(of: call, now: seconds * Self.second, time: Int64(seconds) * 1_000_000)
        }
        _ = known.take(CallNews(call), now: 0)
        #expect(timeOut(at: 25) == TimeOutCallCommand(key, duration: 0))
        _ = known.take(CallNews(call, from: Self.phone), now: 20 * Self.second)
        _ = known.take(CallNews(call, from: Self.caller), now: 40 * Self.second)
        #expect(timeOut(at: 44) == nil && timeOut(at: 45) == TimeOutCallCommand(key, duration: 20))
    }

    @Test(arguments: [
        (CallSummary(.answered, isVideo: false, duration: 65), "Voice call (1:05)"),
        (CallSummary(.answered, isVideo: true, duration: 3_725), "Video call (1:02:05)"),
        (CallSummary(.busy, isVideo: true), "Missed video call (busy)"),
    ])
    func olderClientsGetASentence(_ summary: CallSummary, _ text: String) { #expect(summary.text == text) }
}
