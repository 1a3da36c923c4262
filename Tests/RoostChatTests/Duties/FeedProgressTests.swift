import Testing

@testable import RoostChat

@Suite struct FeedProgressTests {
    private let second: UInt64 = 1_000_000_000

    @Test func retriesTheSameEntriesLessAndLessOften() {
        var feed = FeedProgress(batch: 10)
        #expect(feed.begin(cursor: 4, lastEvent: 6, now: 0) == 5...14)
        #expect(feed.begin(cursor: 4, lastEvent: 7, now: 0) == nil)
        var now: UInt64 = 0
        for wait: UInt64 in [1, 2, 4, 8, 16, 30, 30] {
            feed.finished(.failed("down"), through: 6, hadEvents: true, now: now, random: 0)
            now += wait * second
            #expect(feed.begin(cursor: 4, lastEvent: 50, now: now - 1) == nil)
            #expect(feed.begin(cursor: 4, lastEvent: 50, now: now) == 5...6)
        }
        #expect(feed.commit(cursor: 4, now: now, interval: second) == nil)
        feed.finished(.delivered, through: 6, hadEvents: true, now: now, random: 0)
        #expect(feed.commit(cursor: 4, now: now, interval: second) == 6)
        #expect(feed.begin(cursor: 4, lastEvent: 50, now: now) == 7...16)
    }

    @Test func waitsAsLongAsAskedUnlessResumed() {
        var feed = FeedProgress(batch: 10)
        feed.finished(.failed("busy", retryAfter: 90 * second), through: 1, hadEvents: true, now: 0, random: 7)
        #expect(feed.begin(cursor: 0, lastEvent: 1, now: 89 * second) == nil)
        feed.resume()
        #expect(feed.begin(cursor: 0, lastEvent: 1, now: 89 * second) == 1...1)
    }

    @Test func batchesGrowBackAfterOneWasTooLarge() {
        var feed = FeedProgress(batch: 3)
        feed.finished(.tooLarge, through: 2, hadEvents: true, now: 0, random: 0)
        for expected: ClosedRange<UInt64> in [1...1, 2...3, 4...6, 7...9] {
            #expect(feed.begin(cursor: 0, lastEvent: 99, now: 0) == expected)
            feed.finished(.delivered, through: expected.upperBound, hadEvents: true, now: 0, random: 0)
        }
    }

    @Test func halvesABatchThatIsTooLarge() {
        var feed = FeedProgress(batch: 100)
        feed.finished(.tooLarge, through: 40, hadEvents: true, now: 0, random: 0)
        #expect(feed.begin(cursor: 0, lastEvent: 99, now: 0) == 1...20)
        feed.finished(.tooLarge, through: 1, hadEvents: true, now: 0, random: 0)
        #expect(feed.begin(cursor: 0, lastEvent: 99, now: 0) == nil)
    }
}
