import GRDB
import RoostChat
import RoostCore
import RoostModel
import RoostProtocol
import Testing

@testable import RoostStorage

@Suite("Finding people") struct PeopleSearchTests {
    private func store(_ people: [(username: String, name: String?)]) throws -> SQLiteStore {
        let store = try SQLiteStore(inMemory: .init())
        let accounts = people.enumerated().map { number, person in
            var account = AccountRecord(
                user: user(UInt64(number)), username: person.username, passwordHash: "", role: .user, createdAt: 1)
            account.profile.name = person.name
            return StateChange.account(account)
        }
        try store.commit([PartitionWrite(partition: 1, changes: accounts)])
        return store
    }

    @Test(arguments: [
        ("smith", "john.smith"), ("john smith", "john_smith"), ("schmidt", "Müller-Schmidt"), ("花子", "田中花子"),
        ("田中花子", "田中 花子"), ("田中 花子", "田中花子"), ("민수", "김민수"), ("王", "王小明"), ("ใจ", "สมใจ"),
        ("trinidad", "Pablo Diego José Francisco de Trinidad"), ("@bob", "bob"), ("o’brien", "Pat O'Brien"),
        ("soren", "Søren"), ("ışık", "Işık"), ("lukasz", "Łukasz"), ("dang", "Đặng"), ("דוד", "דָּוִד"),
        ("smith john", "John F. Smith"), ("j.", "j.smith"), ("--", "---"), ("حسن", "أحمد الحسن"),
        ("أحمد حسن", "أحمد الحسن"), ("לוי", "דוד הלוי"), ("رضا", "علی\u{200c}رضا"), ("علی رضا", "علی\u{200c}رضا"),
        ("علیرضا", "علی\u{200c}رضا"), ("علی\u{200c}رضا", "علیرضا"), ("علی\u{200c}رضا", "علی رضا"),
    ])
    func byAnyPartOfEitherName(query: String, name: String) throws {
        let store = try store([(name, nil), ("other", "Some Body"), ("u2", name)])
        #expect(try store.users(partition: 1, named: query, limit: 10) == [user(0), user(2)])
    }

    @Test(arguments: [("mith", "john.smith"), ("子花", "田中花子"), ("john jones", "john.smith"), ("@b", "bob")])
    func notByOtherWords(query: String, name: String) throws {
        #expect(try store([(name, name)]).users(partition: 1, named: query, limit: 10).isEmpty)
    }

    @Test func byAWordThatEverybodyHas() throws {
        let store = try store((0..<2_000).map { ("u\($0)@example.org", "U\($0)x (Example)") })
        #expect(try store.users(partition: 1, named: "example u1999", limit: 10) == [user(1_999)])
        #expect(try store.users(partition: 1, named: "example u999 org", limit: 10) == [user(999)])
    }

    @Test func aUserWhoMatchesTwiceTakesOnePlace() throws {
        let store = try store([("anna", "Ann Anna Annie"), ("anne", nil), ("annika", nil)])
        #expect(try store.users(partition: 1, named: "ann", limit: 2) == [user(0), user(1)])
    }

    @Test(arguments: [("smith john", "John F. Smith"), ("花子", "田中花子"), ("علي", "محمد علي"), ("--", "---")])
    func disabledAccountsAreFoundApart(query: String, name: String) throws {
        let store = try store([(name, nil), ("u1", name)])
        func found() throws -> [[UserID]] {
            try [false, true].map { try store.users(partition: 1, named: query, disabled: $0, limit: 10) }
        }
        var account = AccountRecord(
            user: user(0), username: name, passwordHash: "", role: .user, disabled: true, createdAt: 1)
        try store.commit([PartitionWrite(partition: 1, changes: [.account(account)])])
        #expect(try found() == [[user(1)], [user(0)]])
        account.isDeleted = true
        try store.commit([PartitionWrite(partition: 1, changes: [.account(account)])])
        #expect(try found() == [[user(1)], []])
    }

    /// The usernames in the list of people, read in pages of two.
    private func listed(in store: SQLiteStore, for viewer: UserID = user(99)) throws -> [String] {
        var all: [ListedPerson] = []
        while case let page = try store.people(partition: 1, for: viewer, after: all.last?.place, limit: 2),
            !page.isEmpty
        {
            all += page
        }
        #expect(all.map(\.place) == all.map(\.place).sorted(), "nodes merge pages in the order of the database")
        return all.map(\.person.username)
    }

    @Test func theListIsInTheOrderOfTheShownNames() throws {
        let store: SQLiteStore = try store([
            ("h", "田中 花子"), ("zoe", nil), ("c", "Émile"), ("g", "محمد"), ("b", "anna"), ("a1", "Ann Lee"),
            ("a2", "ANN LEE"), ("f", "Яна"), ("dash", "---"), ("d", "eva"),
        ])
        #expect(try listed(in: store) == ["dash", "a1", "a2", "b", "c", "d", "zoe", "f", "g", "h"])
    }

    @Test func theListLeavesOutWhoeverCannotBeFound() throws {
        let store: SQLiteStore = try store(["a", "b", "c", "d", "e", "f", "g"].map { ($0, nil) })
        func change(_ number: UInt64, _ body: (inout AccountRecord) -> Void) throws {
            var account: AccountRecord = try #require(try store.readState(of: 1) { try $0.account(user(number)) })
            body(&account)
            try store.commit([PartitionWrite(partition: 1, changes: [.account(account)])])
        }
        try change(0) { $0.profile.name = "Zed" }
        try change(1) { $0.blocked = [user(99)] }
        try change(2) { $0.blocked = [user(99)] }
        try change(3) { $0.reachability = .contacts }
        try change(4) { $0.disabled = true }
        try change(5) { ($0.disabled, $0.isDeleted) = (true, true) }
        #expect(try listed(in: store) == ["g", "a"])
        #expect(try listed(in: store, for: user(6)) == ["b", "c", "g", "a"])
    }

    @Test func namesFiledByOtherRulesAreRenewedInSteps() throws {
        let store = try store((0..<450).map { ("user\($0).smith", nil) })
        try store.writer.write {
            try $0.execute(sql: "DELETE FROM names; INSERT INTO stale_names VALUES (1, zeroblob(16))")
        }
        var found: [Int] = []
        while let partition = try store.partitionWithStaleNames(), found.count < 10 {
            var write = PartitionWrite(partition: partition)
            write.renewsNames = true
            try store.commit([write])
            found.append(try store.users(partition: 1, named: "smith", limit: 1_000).count)
        }
        #expect(found == [200, 400, 450, 450])
        #expect(try store.people(partition: 1, for: user(0), after: nil, limit: 1_000).count == 450)
    }
}
