import Foundation
import GRDB
import RoostChat
import RoostCore
import RoostModel
import Testing

@testable import RoostStorage

@Suite struct PageChecksumTests {
    private let directory: TemporaryDirectory
    private let file: URL

    /// A closed database with 600 messages, so that the larger tables have interior pages.
    init() throws {
        directory = try TemporaryDirectory()
        file = URL(fileURLWithPath: directory.path("roost.db"))
        let store = try SQLiteStore(directory: directory.path)
        var log = MessageLog(1)
        try store.commit([log.write(conversation(1), count: 600, firstID: 1, content: "1")])
        try store.close()
    }

    /// Runs a statement as the `sqlite3` shell would, which knows nothing of checksums.
    @discardableResult private func shell(_ sql: String, at path: String? = nil) throws -> Int? {
        let queue = try DatabaseQueue(path: path ?? file.path)
        defer { try? queue.close() }
        return try queue.inDatabase { try Int.fetchOne($0, sql: sql) }
    }

    private func damage(_ place: Int) throws {
        var bytes = try Data(contentsOf: file)
        // A lower count hides rows. A higher one mostly yields pointers that SQLite refuses by itself.
        bytes[place] &-= 1
        try bytes.write(to: file)
    }

    private func page(_ type: String, of table: String) throws -> Int {
        try #require(
            try shell("SELECT (pageno - 1) * 4096 FROM dbstat WHERE name = '\(table)' AND pagetype = '\(type)'"))
    }

    /// Nil if the database is found corrupt.
    private func rows(of table: String, in path: String? = nil, verifies: Bool = true) throws -> Int? {
        var options = SQLiteStore.Options()
        options.verifiesPages = verifies
        do throws(StoreError) {
            let store = try SQLiteStore(directory: path ?? directory.path, options: options)
            defer { try? store.close() }
            return try store.read { try GRDB.Row.fetchAll($0, sql: "SELECT * FROM \(table)").count }
        } catch {
            guard case .corrupt = error else { throw error }
            return nil
        }
    }

    @Test(arguments: [("messages", "leaf"), ("messages", "internal"), ("log_index", "leaf"), ("applied", "leaf")])
    func rowsDoNotVanishWithTheCellCount(table: String, type: String) throws {
        let all = try #require(try rows(of: table))
        try damage(page(type, of: table) + 4)
        #expect(try rows(of: table) == nil)
        #expect(try #require(try rows(of: table, verifies: false)) < all)
    }

    /// A lookup by the right key would not come across the row, nor across its checksum.
    @Test(arguments: [("messages", 2), ("applied", 1)])
    func rowsDoNotVanishWithTheirKey(table: String, byte: Int) throws {
        let (page, bytes) = (try page("leaf", of: table), try Data(contentsOf: file))
        let firstCell = Int(bytes[page + 8]) * 256 + Int(bytes[page + 9])
        try damage(page + firstCell + byte)
        #expect(try rows(of: table) == nil && rows(of: table, verifies: false) != nil)
    }

    @Test(arguments: ["number INTEGER NOT NULL, target", "1.0"])
    func aDamagedSchemaIsSetAside(text: String) throws {
        for range in try Data(contentsOf: file).ranges(of: Data(text.utf8)) { try damage(range.lowerBound) }
        let opened = try SQLiteStore.openOrSetAside(directory: directory.path)
        #expect(opened.setAside?.reason.contains("malformed") == true)
    }

    @Test func theOnlyCopyIsNotVerifiedUntilThereAreOthers() throws {
        func reads(isOnlyCopy: Bool) throws -> Bool {
            let store = try SQLiteStore(directory: directory.path)
            defer { try? store.close() }
            store.holdsOnlyCopy(isOnlyCopy)
            return (try? store.read { try GRDB.Row.fetchAll($0, sql: "SELECT * FROM messages").count }) != nil
        }
        try damage(page("leaf", of: "messages") + 4)
        #expect(try reads(isOnlyCopy: true) && rows(of: "messages") != nil)
        #expect(try !reads(isOnlyCopy: false) && rows(of: "messages") == nil)
    }

    @Test func theShellMayLookAtTheDatabaseOfAKilledNode() throws {
        let (store, copy) = (try SQLiteStore(directory: directory.path), try TemporaryDirectory())
        var log = MessageLog(2)
        try store.commit([log.write(conversation(2), count: 5, firstID: 1, content: "1")])
        for name in ["roost.db", "roost.db-wal"] {
            try FileManager.default.copyItem(atPath: directory.path(name), toPath: copy.path(name))
        }
        try store.close()
        try shell("PRAGMA wal_checkpoint(TRUNCATE)", at: copy.path("roost.db"))
        #expect(try rows(of: "messages", in: copy.path) == 605)
    }

    @Test func vacuumSalvagesWhatIsLeft() throws {
        try damage(page("leaf", of: "messages") + 4)
        try shell("VACUUM")
        #expect(try rows(of: "messages") != nil && rows(of: "log") == 600)
    }
}
