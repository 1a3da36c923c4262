import GRDB
import RoostChat
import RoostCore
import RoostModel
import Testing

@testable import RoostStorage

@Suite struct MessageIDIndexTests {
    private let store: SQLiteStore
    init() throws { store = try SQLiteStore() }

    private func known(_ id: UInt64, in store: SQLiteStore) -> UInt64? {
        store.knownMessage(partition: 1, conversation: conversation(1), sender: user(1), id: message(id))?.seq
    }

    @Test func idsAreFoundAtEveryLevelUntilTheyAreForgotten() throws {
        try store.writer.inDatabase { db in
            let index = MessageIDIndex(db: db, partition: 1, key: 1)
            let last: UInt64 = 32_768 + 4_096 + 512 + 256
            for end in stride(from: 256, through: last, by: 256) {
                try index.add((end - 255...end).map { .init(hash: message($0).storedHash, seq: $0) })
                if MessageIDIndex.endsRun(end) { try index.merge(through: end) }
            }
            let samples = Array(stride(from: 1, to: last, by: 397)) + [32_768, 32_769, last]
            #expect(try samples.flatMap { try index.seqs(of: message($0)) } == samples)
            #expect(try index.seqs(of: message(last + 1)).isEmpty)
            #expect(try db.firstInteger("SELECT count(DISTINCT last_seq) FROM message_ids") == 3 + 4)

            let filter = try index.filter()
            #expect(samples.allSatisfy { filter.mayContain(message($0).storedHash) })

            try index.forget(after: 0, through: 32_767)
            #expect(try index.count() == last - 32_767 && index.seqs(of: message(32_768)) == [32_768])
            try index.forget(after: 32_767, through: 32_768)
            #expect(try index.count() == last - 32_768)
            try index.forget(after: 32_768, through: last - 1)
            #expect(try index.count() == 1)
        }
    }

    @Test func rowsDoNotDependOnHowMessagesAreBatched() throws {
        let other = try SQLiteStore()
        for (store, batch) in [(store, 600), (other, 25)] {
            var log = MessageLog()
            while log.lastIndex < 600 {
                try store.commit([log.write(conversation(1), count: batch, firstID: log.lastIndex + 1)])
            }
            #expect([1, 512, 513, 600, 601].map { known($0, in: store) } == [1, 512, 513, 600, nil])
            let filter = try store.messageIDs(partition: 1, conversation: conversation(1))
            #expect((1...600).allSatisfy { filter.mayContain(message($0).storedHash) })
        }
        #expect(try store.stateDump(1) == other.stateDump(1))
    }

    /// Each lookup would read all those messages, on the event loop of every replica.
    @Test func idsChosenToCollideInStableHashAreToldApart() {
        let ids = (1...100).map { MessageID(UUID128(high: $0, low: StableHash.mix($0))) }
        #expect(Set(ids.map { StableHash.of($0.uuid) }).count == 1)
        #expect(Set(ids.map(\.storedHash)).count == 100)
    }

    @Test func theHashMatchesTheReferenceVectorOfSipHash() {
        let id = MessageID(UUID128(high: 0x0001_0203_0405_0607, low: 0x0809_0a0b_0c0d_0e0f))
        #expect(id.storedHash == 0x3f2a_cc7f_57c2_0000)
    }

    @Test func writesDoNotHideDamage() throws {
        var log = MessageLog()
        try store.commit([log.write(conversation(1), count: 10, firstID: 1)])
        #expect(try store.damageState(partition: 1, table: "message_ids"))
        try store.commit([log.write(conversation(1), count: 510, firstID: 11)])
        #expect(known(11, in: store) == nil && store.distrust(of: 1) != nil)
    }
}
