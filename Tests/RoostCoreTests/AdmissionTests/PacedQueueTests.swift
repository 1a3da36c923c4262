import RoostCore
import Testing

@Suite struct PacedQueueTests {
    private static let millisecond: UInt64 = 1_000_000
    private var queue = PacedQueue<Int, Int>(
        RateLimit(perSecond: 1_000, atOnce: 1), light: RateLimit(perSecond: 1, atOnce: 100), share: 50)
    private var now: UInt64 = 0

    private mutating func add(_ key: Int, cost: Int = 1) { _ = queue.append(key, of: key, cost: cost, now: now) }

    /// Counts the turns of each key. Whoever is served asks again at once.
    private mutating func run(milliseconds: Int) -> [Int: Int] {
        var served: [Int: Int] = [:]
        for _ in 0..<milliseconds {
            while let key = queue.popFirst(now: now) {
                served[key, default: 0] += 1
                add(key)
            }
            now += Self.millisecond
        }
        return served
    }

    @Test mutating func moreConnectionsBringNoMoreTurns() {
        for _ in 0..<40 { add(1) }
        add(2)
        #expect(run(milliseconds: 100) == [1: 50, 2: 50])
    }

    @Test mutating func aNewcomerGetsHalfOfTheTurnsInAFlood() {
        for key in 1...32 { add(key) }
        _ = run(milliseconds: 4_000)
        add(0)
        let served = run(milliseconds: 200)
        #expect((68...100).contains(served[0] ?? 0))
        #expect(served.count == 33, "nobody starves")
    }

    @Test mutating func costDelaysTheNextUnlessItIsRefunded() {
        add(1, cost: 16)
        add(2)
        #expect(queue.popFirst(now: 0) == 1)
        #expect(queue.wait(now: 0) == 16 * Self.millisecond)
        queue.refund(16)
        #expect(queue.popFirst(now: 0) == 2)
        #expect(queue.wait(now: 0) == nil)
    }

    @Test mutating func aKeyHasItsShare() {
        let tickets = (0..<60).compactMap { queue.append($0, of: 1, cost: 1, now: 0) }
        #expect(tickets.count == 50)
        #expect(queue.remove(tickets[0]) == 0)
        #expect(queue.popFirst(now: 0) == 1)
        #expect(queue.remove(tickets[1]) == nil)
    }
}
