import NIOCore
import RoostChat
import RoostModel
import RoostStorage
import Testing

@testable import RoostNode

/// What waits in a partition: proposals, reads and rows.
@Suite struct PartitionQueueTests {
    private func origin(_ id: UInt64) -> ProposalOrigin { ProposalOrigin(node: "node-1", id: id) }

    @Test func losingTheLeadEndsProposalsInOrderAndKeepsRefusals() {
        var table = ProposalTable()
        let begun = [1, 2, 3, 1].map { table.begin(origin($0)) }
        #expect(begun == [true, true, true, false])
        table.gather((ByteBuffer(), nil, origin(3)))
        for id: UInt64 in [1, 2] { table.noteAppended(origin(id), index: 10 + id, term: 1) }
        let applied = [10, 11].map { table.takeAppended(through: $0)?.origin }
        #expect(applied == [nil, origin(1)])
        table.refusals.note(.rejected(.notMember), to: origin(1))
        let ended = table.removeAll()
        #expect(ended == [origin(2), origin(3)] && !table.contains(origin(2)))
        #expect(table.refusals[origin(1)] == .rejected(.notMember))
    }

    @Test func aProvenReadWaitsForItsEntry() {
        var queue = ProofQueue()
        let ids = (1...3).map { _ in queue.add(.proof { _ in }) }
        queue.noteProof(ids[0], asOf: 5)
        queue.noteProof(ids[1], asOf: 7)
        _ = queue.take(ids[0])
        let served = [6, 7, 8].map { queue.takeProven(applied: $0) != nil }
        #expect(served == [false, true, false])
        let unproven = queue.takeAll()
        #expect(unproven.count == 1 && queue.isEmpty)
    }

    @Test func routineRowsWaitUntilSomebodyNeedsThem() {
        var rows = RowBacklog(writtenThrough: 1)
        let cursor = CursorAdvance(user: UserID(.zero), device: .reader, conversation: ConversationID(.zero), seq: 1)
        rows.add([.cursor(cursor)], through: 2, areRoutine: true)
        #expect(!rows.isDue && rows.lacksOnlyRoutine)
        let urgencies = [false, true].map { rows.take(through: 2, urgent: $0)?.urgency }
        #expect(urgencies == [.whenever, nil])
        #expect([rows.needsHurry(), rows.needsHurry()] == [true, false])
        rows.add([], through: 3, areRoutine: false)
        rows.add(RowBacklog.Waiter(index: 3, body: { _ in }))
        #expect(rows.isDue && !rows.lacksOnlyRoutine)
        let woken = [2, 3].map { rows.written(through: $0).count }
        #expect(woken == [0, 1] && rows.lacksOnlyRoutine)
    }
}
