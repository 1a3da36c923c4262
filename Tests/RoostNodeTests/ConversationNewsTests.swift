import RoostCore
import RoostModel
import Testing

@testable import RoostNode

@Suite struct ConversationNewsTests {
    @Test func aGroupThatWasLeftBeforeItsPartitionOpenedIsTold() {
        var generator = SeededGenerator(seed: 1)
        let ids = (0..<4).map { _ in ConversationID(UUID128.version4(using: &generator)) }
        let (known, left, unread, read) = (ids[0], ids[1], ids[2], ids[3])
        var news = ConversationNewsQueue()
        news.expect([PartitionID(1)])
        news.noteUnread(known, in: PartitionID(0))
        news.noteUnread(left, in: PartitionID(1))
        news.noteUnread(unread, in: PartitionID(1))
        let isListed = news.beginList(of: PartitionID(1))
        news.listed([unread, read])
        var told: [ConversationID] = []
        while let next = news.next() {
            told.append(next)
            news.done()
        }
        #expect(isListed && told == [left, unread, read])
    }
}
