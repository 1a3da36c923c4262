import RoostCore
import RoostModel
import RoostStorage
import Testing

@testable import RoostChat

@Suite struct CursorRowTests {
    @Test(arguments: [2, 16, 17, 40] as [UInt64]) func cursorsAreReplacedAndDroppedInOrder(count: UInt64) throws {
        let (store, id) = (try SQLiteStore(inMemory: .init()), conversation(1))
        func cursors(at seq: UInt64) -> [StateChange] {
            (1...count).map {
                .cursor(CursorAdvance(user: user(1), device: device("d\($0)"), conversation: id, seq: seq + $0))
            }
        }
        let row = ConversationRow(
            id: id, type: .group, name: "a", createdAt: 1, creator: user(1), parametersHash: 1, lastSeq: 0,
            lastSentAt: 0, lastNumber: 0, lastMessageAt: 0)
        let member = MemberRow(user: user(1), role: .owner, ranges: [SeqRange(after: 0, through: nil)])
        try store.commit([
            PartitionWrite(partition: 0, changes: [.conversation(row), .member(conversation: id, member)]),
            PartitionWrite(partition: 0, changes: cursors(at: 0)),
        ])
        let dropped = StateChange.cursorsDropped([user(1): [device("d1")]])
        try store.commit([PartitionWrite(partition: 0, changes: cursors(at: 100) + [dropped])])
        #expect(try store.wholeState(0).cursors.map(\.seq).sorted() == Array(102...100 + count))
    }
}
