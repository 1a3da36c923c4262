import NIOCore
import RoostCore
import RoostModel
import Testing

@testable import RoostChat
@testable import RoostStorage

/// What is counted or listed across conversations covers all that a partition has, and not only the newest or largest.
@Suite struct ManyConversationsTests {
    private var group: LedGroup
    private let bob = user(2)

    init() throws { group = try LedGroup() }

    /// Creates further groups of ada and bob, in each of which ada writes one message.
    private mutating func addGroups(_ count: UInt64) {
        for number in 2..<2 + count {
            group.replica.apply(.create(conversation(number)))
            group.replica.apply(.text(number, to: conversation(number)))
        }
    }

    @Test mutating func theBadgeCountsAllUnreadConversations() throws {
        addGroups(100)
        #expect(try group.read(BadgesRead(of: [bob])) == [100])
    }

    @Test mutating func theThreadsOfTheOldestConversationAreListed() throws {
        group.send(by: bob)
        try group.reply(to: 1, by: group.ada)
        addGroups(1_000)
        let read = ThreadsRead(user: bob, after: nil, limit: 10, onlyUnread: true, withRoots: false)
        #expect(try group.read(read).threads.map(\.conversation) == [group.id])
    }

    @Test func theSmallestOpenGroupIsFoundByItsName() throws {
        let listings = (UInt32(1)...5_001).map {
            Listing(id: conversation(UInt64($0)), type: .group, name: $0 == 1 ? "needle" : "hay", memberCount: $0)
        }
        let store = try SQLiteStore(inMemory: .init())
        try store.commit([PartitionWrite(partition: 1, changes: listings.map { .write($0) })])
        #expect(
            try store.listings(partition: 1, named: "need", isClosed: false, after: nil, limit: 10).map(\.name) == [
                "needle"
            ])
    }
}
