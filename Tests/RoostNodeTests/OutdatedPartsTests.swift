import RoostCore
import RoostModel
import Testing

@testable import RoostNode

@Suite struct OutdatedPartsTests {
    @Test func aGroupThatWasLeftBeforeItsPartitionOpenedIsTold() {
        var generator = SeededGenerator(seed: 1)
        let ids = (0..<4).map { _ in ConversationID(UUID128.version4(using: &generator)) }
        let (known, left, unread, read) = (ids[0], ids[1], ids[2], ids[3])
        var news = OutdatedParts()
        news.expect([PartitionID(1)])
        news.noteUnread(known, in: PartitionID(0))
        news.noteUnread(left, in: PartitionID(1))
        news.noteUnread(unread, in: PartitionID(1))
        let isListed = news.beginList(of: PartitionID(1))
        news.listed([unread, read])
        var told: [ShownPart] = []
        while let next = news.next() {
            told.append(next)
            news.done()
        }
        #expect(isListed && told == [left, unread, read].map(ShownPart.conversation))
    }

    @Test func aPartWaitsOnceAndComesAgainIfItChangesWhileItIsLookedUp() {
        var parts = OutdatedParts()
        for _ in 0..<3 { parts.add(.team) }
        #expect(parts.next() == .team)
        parts.add(.team)
        #expect(parts.next() == nil)
        parts.done()
        #expect(parts.next() == .team)
        parts.done()
        #expect(parts.next() == nil)
    }

    @Test func onlyANewPartIsRefusedAtTheLimit() {
        var parts = OutdatedParts()
        let profiles = (0...OutdatedParts.limit).map { ShownPart.profile(UserID(UUID128(high: 1, low: UInt64($0)))) }
        let added = (profiles + profiles.prefix(1)).map { parts.add($0) }
        #expect(added.suffix(3) == [true, false, true])
    }
}
