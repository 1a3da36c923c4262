import RoostChat
import RoostModel
import Testing

@Suite struct PendingCursorsTests {
    private func ack(_ seq: UInt64, by number: UInt64 = 2, in conversation: UInt64 = 1) -> CursorAdvance {
        CursorAdvance(user: user(number), device: device(9), conversation: group(conversation), seq: seq)
    }

    @Test func theHighestIsCommittedAndStaysUntilItIsApplied() {
        var machine = Machine()
        machine.create(group(1), by: user(1), with: [user(2)])
        for number in UInt64(1)...3 { machine.send(number, to: group(1), from: user(1)) }
        var cursors = PendingCursors()
        // The last two are beyond the head, and of a stranger.
        cursors.note([ack(2), ack(1), ack(9, by: 1), ack(1, by: 3)], machine.state) { _, _ in true }
        #expect([cursors.schedulesCommit(), cursors.schedulesCommit()] == [true, false])
        cursors.commitIsDue()
        let entries = cursors.beginCommit(machine.state) { _, _ in true }
        #expect(entries == [[ack(2)]] && cursors[user(2), device(9), group(1)] == 2)
        let whileUnanswered = cursors.schedulesCommit()
        machine.apply(Command(AdvanceCursorsCommand([ack(2)])))
        cursors.entryAnswered()
        #expect([whileUnanswered, cursors.schedulesCommit()] == [false, true])
        let next = cursors.beginCommit(machine.state) { _, _ in true }
        #expect(next.isEmpty && cursors[user(2), device(9), group(1)] == nil)
    }

    @Test func aUserHasAShareOfThoseThatWaitForALoad() {
        var cursors = PendingCursors()
        cursors.note((1...3_000).map { ack(1, in: $0) } + [ack(1, by: 3)], Machine().state) { _, _ in false }
        #expect(cursors.takeAll().map(\.count) == [2_000, 49])
    }
}
