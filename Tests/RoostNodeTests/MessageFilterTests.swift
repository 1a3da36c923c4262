import RoostChat
import RoostCore
import RoostModel
import Testing

@testable import RoostNode

@Suite struct MessageFilterTests {
    private struct Nobody: KnownMessages {
        func knownMessage(partition: PartitionID, conversation: ConversationID, sender: UserID, id: MessageID)
            -> MessageRow?
        { nil }
    }

    private let budget = MessageFilter.Budget(ids: 100_000)
    private let filter: MessageFilter

    init() { filter = MessageFilter(capacity: 4, budget: budget, known: Nobody()) }

    private func id(_ number: UInt64) -> MessageID { MessageID(UUID128(high: 1, low: number)) }
    private func chat(_ number: UInt64) -> ConversationID { ConversationID(UUID128(high: 2, low: number)) }

    private func send(_ indexes: ClosedRange<UInt64>, in number: UInt64, to other: MessageFilter? = nil) {
        for index in indexes { (other ?? filter).insert(id(index), seq: index, in: chat(number), at: index) }
    }

    private func stored(_ numbers: ClosedRange<UInt64>) -> BloomFilter {
        numbers.reduce(into: BloomFilter(capacity: numbers.count)) { $0.insert(id($1).storedHash) }
    }

    private func hasFilter(_ number: UInt64) -> Bool {
        for request in filter.takeRequests(writtenThrough: .max) { filter.answer(request, with: BloomFilter()) }
        return !filter.mayContain(id(0), in: chat(number))
    }

    @Test func neverForgetsAnIdAndSparesMostLookups() throws {
        send(1_001...5_000, in: 1)
        #expect(filter.mayContain(id(0), in: chat(1)), "not loaded: anything may be known")
        let request = try #require(filter.takeRequests(writtenThrough: 5_000).first)
        filter.answer(request, with: stored(1...1_000))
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

    @Test func aNewConversationNeedsNoLoad() {
        send(1...3, in: 1)
        #expect(filter.takeRequests(writtenThrough: .max).isEmpty && !filter.mayContain(id(0), in: chat(1)))
        #expect((1...3).allSatisfy { filter.mayContain(id($0), in: chat(1)) })
    }

    @Test func aLongConversationIsLoadedOnlyWhenItIsBusy() {
        send(40_001...40_005, in: 1)
        #expect(!hasFilter(1))
        send(40_006...40_020, in: 1)
        #expect(hasFilter(1))
    }

    @Test func aConversationLeavesAsMuchRoomAsItTakes() {
        send(49_900...50_000, in: 1)
        #expect(hasFilter(1))
        send(50_001...50_100, in: 1)
        send(1...2, in: 2)
        #expect(!hasFilter(1) && hasFilter(2))
    }

    @Test(arguments: [true, false]) func anotherPartitionGivesRoomBack(whenIdle: Bool) {
        var other: MessageFilter? = MessageFilter(capacity: 4, budget: budget, known: Nobody())
        send(39_900...40_000, in: 1, to: other)
        send(19_900...20_000, in: 2, to: other)
        other?.dropIdle()
        send(29_900...30_000, in: 3)
        #expect(!hasFilter(3))
        if whenIdle { other?.dropIdle() } else { other = nil }
        send(30_001...30_100, in: 3)
        #expect(withExtendedLifetime(other) { hasFilter(3) })
    }

    @Test func idleFiltersStayWhileThereIsRoom() {
        send(1...2, in: 1)
        for _ in 1...3 { filter.dropIdle() }
        #expect(hasFilter(1))
    }

    @Test func ignoresAnAnswerForAFilterThatWasDropped() throws {
        send(2...3, in: 1)
        let request = try #require(filter.takeRequests(writtenThrough: 3).first)
        send(4...4, in: 1)
        for number in 5...10 as ClosedRange<UInt64> { send(number...number, in: number) }
        send(11...12, in: 1)
        filter.answer(request, with: stored(1...3))
        #expect(filter.mayContain(id(4), in: chat(1)))
        #expect(filter.takeRequests(writtenThrough: 12).map(\.conversation) == [chat(1)])
    }
}
