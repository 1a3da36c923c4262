import RoostConsensus
import RoostModel
import RoostProtocol
import Testing

@Suite struct MessageFilterTests {
    private struct Nobody: KnownMessages {
        func knownMessage(partition: PartitionID, conversation: ConversationID, sender: UserID, id: MessageID)
            -> MessageRow?
        { nil }
    }

    private let filter = MessageFilter(capacity: 4, maxIDs: 6_000, known: Nobody())
    private func id(_ number: UInt64) -> MessageID { MessageID(UUID128(high: 1, low: number)) }
    private func chat(_ number: UInt64) -> ConversationID { ConversationID(UUID128(high: 2, low: number)) }

    private func send(_ indexes: ClosedRange<UInt64>, in number: UInt64) {
        for index in indexes { filter.insert(id(index), seq: index, in: chat(number), at: index) }
    }

    @Test func neverForgetsAnIdAndSparesMostLookups() throws {
        send(1_001...5_000, in: 1)
        #expect(filter.mayContain(id(0), in: chat(1)), "not loaded: anything may be known")
        let request = try #require(filter.takeRequests(writtenThrough: 5_000).first)
        filter.answer(request, with: BloomFilter((1...1_000).map { id($0).storedHash }))
        #expect((1...5_000).allSatisfy { filter.mayContain(id($0), in: chat(1)) })
        #expect((5_001...15_000).count { filter.mayContain(id($0), in: chat(1)) } < 100)
        #expect(filter.mayContain(id(0), in: chat(2)))
    }

    @Test func asksOnceEarlierMessagesAreWrittenAndAgainAfterAFailure() throws {
        send(10...12, in: 1)
        #expect(filter.takeRequests(writtenThrough: 8).isEmpty)
        filter.answer(try #require(filter.takeRequests(writtenThrough: 12).first), with: nil)
        #expect(filter.mayContain(id(0), in: chat(1)))
        send(13...15, in: 1)
        #expect(filter.takeRequests(writtenThrough: 15).count == 1)
    }

    @Test func aConversationThatDoesNotFitIsLookedUpUntilThereIsRoom() {
        func hasFilter(_ number: UInt64) -> Bool {
            for request in filter.takeRequests(writtenThrough: .max) { filter.answer(request, with: BloomFilter()) }
            return !filter.mayContain(id(0), in: chat(number))
        }
        send(1_999...2_000, in: 1)
        send(3_999...4_000, in: 2)
        #expect(hasFilter(1) && hasFilter(2))
        send(4_001...4_005, in: 2)
        #expect(hasFilter(1) && !hasFilter(2))
        for number in 3...7 as ClosedRange<UInt64> { send(1...1, in: number) }
        send(4_006...4_007, in: 2)
        #expect(!hasFilter(1) && hasFilter(2))
    }

    @Test func ignoresAnAnswerForAFilterThatWasDropped() throws {
        send(1...2, in: 1)
        let request = try #require(filter.takeRequests(writtenThrough: 2).first)
        send(3...3, in: 1)
        for number in 4...9 as ClosedRange<UInt64> { send(number...number, in: number) }
        send(10...11, in: 1)
        filter.answer(request, with: BloomFilter([id(1).storedHash, id(2).storedHash]))
        #expect(filter.mayContain(id(3), in: chat(1)))
        #expect(filter.takeRequests(writtenThrough: 11).map(\.conversation) == [chat(1)])
    }
}
