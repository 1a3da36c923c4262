/// Lets work out at an even rate, with keys taking turns. Keys that have asked for little lately share every second
/// turn, so a newcomer is served promptly however many others keep the queue full. Times are in nanoseconds.
package struct PacedQueue<Key: Hashable & Sendable, Element: Sendable>: Sendable {
    package struct Ticket: Sendable {
        fileprivate let key: Key
        fileprivate let lane: Int
        fileprivate let number: UInt64
    }

    private let limit: RateLimit
    private var bucket = TokenBucket()
    private var recentUse: BucketTable<Key>
    /// Light keys, and the others.
    private var lanes: [FairQueue<Key, (cost: Int, element: Element)>]
    private var nextLane = 0

    /// - Parameters:
    ///   - light: the most that a key may ask for and still count as light.
    ///   - share: the most elements of one key in a lane. The caller bounds the total.
    package init(_ limit: RateLimit, light: RateLimit, share: Int) {
        self.limit = limit
        recentUse = BucketTable(light)
        lanes = Array(repeating: FairQueue(capacity: .max, share: share), count: 2)
    }

    package var count: Int { lanes[0].count + lanes[1].count }

    /// Nil if the key's share is full.
    package mutating func append(_ element: Element, of key: Key, cost: Int, now: UInt64) -> Ticket? {
        let isLight = recentUse.wait(key, now: now) == nil
        if isLight { recentUse.charge(key, cost, now: now) }
        let lane = isLight ? 0 : 1
        return lanes[lane].append((cost, element), of: key).map { Ticket(key: key, lane: lane, number: $0) }
    }

    /// Nil if it has left the queue already.
    package mutating func remove(_ ticket: Ticket) -> Element? {
        lanes[ticket.lane].remove(ticket.number, of: ticket.key)?.element
    }

    /// The time until the next element is due. Nil if there is none.
    package func wait(now: UInt64) -> UInt64? { count == 0 ? nil : bucket.wait(limit, now: now) ?? 0 }

    /// The next element, if it is due.
    package mutating func popFirst(now: UInt64) -> Element? {
        let lane = lanes[nextLane].isEmpty ? 1 - nextLane : nextLane
        guard wait(now: now) == 0, let first = lanes[lane].popFirst()?.element else { return nil }
        nextLane = 1 - lane
        bucket.take(first.cost, of: limit, now: now)
        return first.element
    }

    /// Returns the cost of work that turned out not to count.
    package mutating func refund(_ cost: Int) { bucket.giveBack(cost, of: limit) }
}
