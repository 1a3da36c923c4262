import RoostCore
import RoostModel
import RoostProtocol
import Testing

@testable import RoostChat

/// A leader whose group has users 1 to `members`, of whom the first `online` have a session in the slot of their
/// number. The `strangers` have sessions too, but are no members.
private struct Leader {
    var machine = Machine(limits: StateLimits(members: 2_000))
    var streams = LeaderStreams()
    var cursors = PendingCursors()
    var now: UInt64 = 0
    let sessions: [SubscribedSession]
    private var subscriptions = SubscriptionTable()

    init(members: UInt64, online: UInt64, strangers: UInt64 = 0) {
        sessions = (Array(1...online) + (0..<strangers).map { members + 1 + $0 }).map {
            SubscribedSession(
                slot: UInt32($0), session: SessionID($0), generation: Generation(term: 1, count: 1), user: user($0),
                device: device(9), startAt: 0, signals: true)
        }
        subscriptions.open(0, to: "n1", sessions: sessions, reset: true)
        machine.create(group(1), by: user(1), with: (2...members).map(user))
    }

    mutating func send(_ number: UInt64) -> StreamOutput {
        machine.send(number, to: group(1), from: user(1))
        var output = StreamOutput(to: subscriptions[0])
        streams.applied(machine.last, machine.state, &cursors, now: now, into: &output)
        return output
    }

    mutating func type(isAllowed: Bool = true) -> StreamOutput {
        var output = StreamOutput(to: subscriptions[0])
        let signal = ClientSignal(.typing(true), in: group(1))
        streams.signal(
            signal, from: user(2), machine.state, now: now, time: 0, charge: { _, _ in isAllowed }, into: &output)
        return output
    }

    /// Takes all steps, each when it is due.
    mutating func steps() -> [(at: UInt64, output: StreamOutput)] {
        var taken: [(UInt64, StreamOutput)] = []
        while let due = streams.nextStep {
            now = due
            var output = StreamOutput(to: subscriptions[0])
            streams.step(machine.state, &cursors, now: now, into: &output)
            taken.append((now, output))
        }
        return taken
    }
}

extension StreamOutput {
    fileprivate func slots(of seq: UInt64) -> [UInt32] {
        deliveries.flatMap(\.items).filter { $0.message.seq == seq }.flatMap(\.targets).map(\.slot)
    }
}

@Suite struct LeaderStreamsTests {
    @Test func aSmallGroupIsServedAtOnce() {
        var leader = Leader(members: 3, online: 2)
        #expect(leader.send(1).slots(of: 1) == [1, 2])
        #expect(leader.type().news.map(\.news.kind) == [.typing([user(2)])])
        #expect(leader.type(isAllowed: false).news.isEmpty)
        #expect(leader.streams.nextStep == nil)
    }

    @Test func aLargeGroupGetsEachEventOnceAndInSteps() {
        var leader = Leader(members: 200, online: 200)
        let outputs = [leader.send(1), leader.send(2)] + leader.steps().map(\.output)
        #expect(outputs[0].slots(of: 1).count == 64 && outputs[1].deliveries.isEmpty)
        for seq: UInt64 in [1, 2] { #expect(outputs.flatMap { $0.slots(of: seq) } == Array(1...200)) }
    }

    @Test func sendsAreRefusedWhileTooManyEventsWait() {
        var leader = Leader(members: 100, online: 100)
        for number in UInt64(1)...256 { _ = leader.send(number) }
        #expect(!leader.streams.refusesSends(to: group(1)))
        _ = leader.send(257)
        #expect(leader.streams.refusesSends(to: group(1)))
        _ = leader.steps()
        #expect(!leader.streams.refusesSends(to: group(1)))
    }

    @Test func aLargeGroupWithFewSubscribersIsServedInOneStep() {
        var leader = Leader(members: 2_000, online: 10, strangers: 10)
        #expect(leader.send(1).slots(of: 1) == Array(1...10))
        #expect(leader.streams.nextStep == nil)
        _ = leader.type()
        #expect(leader.steps().map { $0.output.news.flatMap(\.news.slots) } == [Array(1...10)])
    }

    @Test func eventsAndSignalsKeepTheirOwnPaces() {
        func times(events: Bool, signals: Bool) -> Set<UInt64> {
            var leader = Leader(members: 1_500, online: 10, strangers: 1_500)
            if events { _ = leader.send(1) }
            if signals { _ = leader.type() }
            return Set(leader.steps().map(\.at))
        }
        let (events, signals) = (times(events: true, signals: false), times(events: false, signals: true))
        #expect(signals == [5_000_000, 10_000_000, 15_000_000])
        #expect(events.count == 2 && events.allSatisfy { $0 < 5_000_000 })
        #expect(times(events: true, signals: true) == events.union(signals))
    }
}

@Suite struct OpeningQueueTests {
    private func replies(_ output: OpeningQueue.Output) -> [OpenReply] {
        output.frames.flatMap { if case .opened(let replies) = $0.frame { replies } else { [OpenReply]() } }
    }

    @Test func anAnswerCountsAcknowledgementsThatAreNotCommitted() {
        var leader = Leader(members: 2, online: 2)
        for number in UInt64(1)...3 { leader.machine.send(number, to: group(1), from: user(1)) }
        let ack = CursorAdvance(user: user(2), device: device(9), conversation: group(1), seq: 2)
        leader.cursors.note([ack], leader.machine.state) { _, _ in true }
        var queue = OpeningQueue()
        queue.add(request: 7, sessions: [leader.sessions[1]], from: "n1")
        let output = queue.answerSlice(leader.machine.state, leader.cursors, term: 1) { _ in 5 }
        let unread = UnreadConversation(slot: 2, conversation: group(1), cursor: 2, head: 3, lost: nil)
        #expect(replies(output).map(\.outcome) == [.opened(term: 1, position: 5, index: 4, unread: [unread])])
    }

    @Test func manySessionsAreAnsweredInSlicesWhileTheirStreamLasts() {
        let leader = Leader(members: 2, online: 5_000)
        var queue = OpeningQueue()
        queue.add(request: 7, sessions: leader.sessions, from: "n1")
        let first = replies(queue.answerSlice(leader.machine.state, leader.cursors, term: 1) { _ in 0 })
        #expect(first.count == 4 && first.allSatisfy { $0.slots.count <= 1_024 } && !queue.isIdle)
        let rest = queue.answerSlice(leader.machine.state, leader.cursors, term: 1) { _ in nil }
        #expect(rest.frames.isEmpty && queue.isIdle)
    }
}
