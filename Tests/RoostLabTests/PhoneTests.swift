import ArgumentParser
import RoostClient
import RoostModel
import Testing

@testable import RoostCLI
@testable import RoostLab

@Suite struct PhoneTests {
    @Test(arguments: [1, 2, 5, 9, 10, 11, 40], [1, 2, 5, 50])
    func everyVisitorHasTheirConversations(users: Int, conversations: Int) {
        let book = PhoneBook(users: users, conversations: conversations)
        for user in 0..<book.accounts {
            let partners = book.partners(of: user)
            #expect(partners.allSatisfy { $0 != user && book.partners(of: $0).contains(user) })
            guard user < book.visitors else { continue }
            #expect(Set(partners).count == conversations)
            #expect(book.writesHistory(user) || book.partners(of: partners[0])[0] == user)
        }
    }

    @Test func onlyWhatIsAcceptedAndNotReceivedIsOwed() {
        let ledger = PhoneLedger()
        let ids = (0..<3).map { _ in MessageID(ClientIDs.uuid()) }
        ledger.received(ids[0])
        for (receiver, id) in ids.enumerated() { ledger.accepted(id, for: receiver) }
        for _ in 1...2 { ledger.received(ids[1]) }
        #expect(ledger.waiting == [2] && ledger.counts == (3, 1))
    }

    @Test(arguments: [
        "--users=5", "--phones --users=0", "--phones --conversations=0", "--phones --pairs=2", "--phones --rate=1e30",
        "--phones --cluster-sizes=3",
    ])
    func wrongOptionsAreRefused(options: String) async throws {
        let command = try BenchCommand.parse(options.split(separator: " ").map(String.init))
        let failure = await #expect(throws: Failure.self) { try await command.run() }
        #expect(failure?.exitCode == .usage)
    }

    private func comparison(_ arguments: String...) throws -> PhoneComparison {
        let options: PhoneOptions = try PhoneOptions.parse(arguments)
        return try PhoneComparison(
            programs: ["old", "new"], sizes: options.sizes(), book: options.book(isBrief: true), rate: 40, seconds: 5)
    }

    @Test func theTableHasColumnsForEachClusterSize() throws {
        let one: PhoneComparison = try comparison("--cluster-sizes=9")
        #expect(one.head == ["ms of CPU", "program", "9 nodes, 128 partitions", "9 nodes/first"])
        #expect(
            one.figures("list", [[8], [2]]) == [["list", "old", "8.00", "1.00"], ["list", "new", "2.00", "0.25"]])
        let two: PhoneComparison = try comparison()
        #expect(two.head.suffix(3) == ["large/small", "3 nodes/first", "9 nodes/first"])
        #expect(
            two.figures("list", [[8, 12], [2, 6]])[1] == ["list", "new", "2.00", "6.00", "3.00", "0.25", "0.50"])
    }

    @Test(arguments: ["0", "33", "three", "3,", ""])
    func wrongClusterSizesAreRefused(sizes: String) {
        #expect(throws: Failure.self) { try comparison("--cluster-sizes", sizes) }
    }
}
