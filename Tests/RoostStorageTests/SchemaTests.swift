import Foundation
import GRDB
import RoostChat
import Testing

@testable import RoostStorage

@Suite struct SchemaTests {
    @Test func aNewerDatabaseIsRefusedAndLeftAlone() throws {
        let directory = try TemporaryDirectory()
        try SQLiteStore(directory: directory.path).close()
        var configuration = Configuration()
        configuration.prepareDatabase { try CheckedFile.install(in: $0, check: nil) }
        let newer = try DatabaseQueue(path: directory.path + "/roost.db", configuration: configuration)
        // To this version, the missing table would look like damage.
        try newer.write {
            try $0.execute(sql: "INSERT INTO grdb_migrations VALUES ('1.99'); ALTER TABLE facts RENAME TO later")
        }
        defer { try? newer.close() }

        let error = #expect(throws: StoreError.self) { try SQLiteStore.openOrSetAside(directory: directory.path) }
        #expect("\(String(describing: error))".contains("format 1.99"))
        #expect(!DataDirectory.hasSetAside(directory.path) && DataDirectory.condemned(directory.path) == nil)
        let isUntouched = try newer.read { try $0.tableExists("later") && !$0.tableExists("facts") }
        #expect(isUntouched)
    }
}
