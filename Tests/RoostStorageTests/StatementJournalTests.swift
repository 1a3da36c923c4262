import Foundation
import GRDB
import Testing

/// The tests are linked with the settings that `CAllocator` gives SQLite in a node.
@Suite struct StatementJournalTests {
    @Test func aJournalThatOutgrowsMemoryMovesToAFile() throws {
        let path = FileManager.default.temporaryDirectory.appending(path: "roost-\(UUID()).db").path
        defer { try? FileManager.default.removeItem(atPath: path) }
        let changed = try DatabaseQueue(path: path).write { db in
            try db.execute(
                sql: """
                    CREATE TABLE blobs (body NOT NULL);
                    INSERT INTO blobs VALUES (zeroblob(2000000)), (zeroblob(2000000));
                    UPDATE blobs SET body = randomblob(2000000);
                    """)
            return db.changesCount
        }
        #expect(changed == 2)
    }
}
