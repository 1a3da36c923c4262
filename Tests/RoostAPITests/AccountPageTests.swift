import NIOConcurrencyHelpers
import RoostChat
import RoostCore
import RoostModel
import RoostNode
import Testing

@testable import RoostAPI
@testable import RoostServerTesting

/// A page of all accounts is put together from the partitions' pages.
@Suite struct AccountPageTests {
    /// Lists the accounts in pages of 500. Returns them, and how many accounts the partitions have returned for that.
    private func list(_ users: [UserID], at node: FakeNode) async throws -> (listed: [UserID], read: Int) {
        let partitions = Dictionary(grouping: users.sorted()) {
            PartitionID(of: $0.uuid, count: node.configuration.partitions)
        }
        let count = NIOLockedValueBox(0)
        node.state.withLockedValue {
            $0.onReadAll = { partition, request in
                guard let read = request.read as? AccountsRead else { return nil }
                let later = partitions[partition, default: []].filter { user in read.after.map { $0 < user } ?? true }
                let page = later.prefix(Int(read.limit))
                count.withLockedValue { $0 += page.count }
                return read.answer(
                    page.map { AccountRecord(user: $0, username: "u", passwordHash: "", role: .user, createdAt: 0) })
            }
        }
        var listed: [UserID] = []
        while true {
            let page = try await node.accounts(after: listed.last, limit: 500)
            listed += page.map(\.user)
            if page.count < 500 { return (listed, count.withLockedValue { $0 }) }
        }
    }

    private let users: [UserID] = (0..<4_200).map { UserID(foldedUsername: "user\($0)") }

    @Test func partitionsReturnLittleMoreThanIsListed() async throws {
        try await TestServer.run { server throws in
            let (listed, read) = try await list(users, at: server.node)
            #expect(listed == users.sorted())
            #expect(read < 2 * users.count)
        }
    }

    @Test func nothingIsMissedIfOnePartitionHasMostAccounts() async throws {
        try await TestServer.run { server throws in
            let count = server.node.configuration.partitions
            let uneven = users.filter { PartitionID(of: $0.uuid, count: count) == 0 || $0.uuid.low % 50 == 0 }
            #expect(try await list(uneven, at: server.node).listed == uneven.sorted())
        }
    }
}
