import RoostCore
import RoostModel
import RoostProtocol
import Testing

@testable import RoostChat

/// Compares the shortcuts for large conversations with a walk over all their members.
@Suite struct LargeAudienceTests {
    private static let size: UInt64 = 1_500

    private var machine = Machine(limits: StateLimits(members: 2_000))
    private var table = SubscriptionTable()
    private let position: Int

    init() throws {
        machine.create(group(1), by: user(1), with: (2...Self.size).map(user))
        position = try #require(machine.state.position(of: group(1)))
    }

    private func session(_ number: UInt64, slot: UInt32) -> SubscribedSession {
        SubscribedSession(
            slot: slot, session: SessionID(UInt64(slot)), generation: Generation(term: 1, count: 1), user: user(number),
            device: device(UInt64(slot)), startAt: 0, signals: true)
    }

    private mutating func mark(_ number: UInt64, _ device: DeviceID, at seq: UInt64) {
        machine.state.conversations[position].restore(
            CursorAdvance(user: user(number), device: device, conversation: group(1), seq: seq))
    }

    private var expectedCount: ReceiptCount {
        ReceiptCount(of: machine.state.marks(of: group(1), machine.state.members(of: group(1))))
    }

    private func finish(_ tally: ReceiptTally) -> (count: ReceiptCount?, steps: Int) {
        var tally = tally
        for steps in 1...100 {
            if let count = tally.step(in: group(1), machine.state) { return (count, steps) }
        }
        return (nil, 100)
    }

    @Test(arguments: UInt64(1)...3) mutating func walkingTheSubscribersFindsTheSameSessions(seed: UInt64) {
        var generator = SeededGenerator(seed: seed)
        machine.change(group(1), .remove, (100...200).map(user), by: user(1))
        // Later sessions take over the slots of earlier ones, so that users come and go.
        for _ in 0..<1_000 {
            let new = session(.random(in: 1...2_000, using: &generator), slot: .random(in: 1...700, using: &generator))
            table.open(Bool.random(using: &generator) ? 0 : 1, to: "n1", sessions: [new], reset: false)
        }
        let members = machine.state.conversations[position].members
        for since: UInt64 in [0, .max] {
            var found: [UInt32] = []
            var visited = 0
            var last: UserID?
            repeat {
                last = table[0].visit(members, since: since, after: last) { _, sessions in
                    found += sessions.map(\.slot)
                    visited += 1
                    return visited % 50 > 0
                }
            } while last != nil
            let all = members.page(since: since, after: nil, limit: .max)
            #expect(found == all.flatMap(table[0].subscribers).map(\.slot))
            #expect(found.count > 100 && visited <= 700)
        }
        table.end(node: "n1")
        #expect(table[0].visit(members, after: nil) { _, _ in false } == nil)
    }

    @Test(arguments: [0, 5, 3_000], UInt64(1)...3) mutating func aTallyCountsWhatAllMarksSay(marks: Int, seed: UInt64) {
        var generator = SeededGenerator(seed: seed)
        for _ in 0..<marks {
            let reporter = Bool.random(using: &generator) ? .reader : device(1)
            mark(.random(in: 1...Self.size, using: &generator), reporter, at: .random(in: 1...3, using: &generator))
        }
        // The marks of a former member and of one who hides them are the highest, but are not shown.
        for number: UInt64 in [7, 8] { mark(number, .reader, at: 9) }
        machine.change(group(1), .remove, [user(7)], by: user(1))
        machine.apply(Command(HideReceiptsCommand(user(8), true, in: 0)))
        #expect(finish(ReceiptTally()).count == expectedCount)
    }

    @Test mutating func aTallyTakesTwoStepsIfFewHaveCursors() {
        mark(700, .reader, at: 1)
        #expect(finish(ReceiptTally()).steps == 2)
    }

    @Test mutating func aTallyBeginsAgainIfTheForemostReaderLeaves() {
        mark(7, .reader, at: 2)
        mark(8, .reader, at: 1)
        var tally = ReceiptTally()
        #expect(tally.step(in: group(1), machine.state) == nil)
        machine.change(group(1), .remove, [user(7)], by: user(1))
        #expect(finish(tally).count == ReceiptCount(seq: 1, delivered: 1, read: 1))
    }
}
