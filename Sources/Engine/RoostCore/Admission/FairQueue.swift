internal import DequeModule

/// A bounded round-robin queue: keys take turns, one element each, so a busy key delays nobody else. Each key's
/// elements stay in order.
package struct FairQueue<Key: Hashable & Sendable, Element: Sendable>: Sendable {
    private let capacity: Int
    private let share: Int
    private var lanes: [Key: Deque<(ticket: UInt64, element: Element)>] = [:]
    /// Each key that has a lane, once. A lane emptied by `remove` is dropped when its turn comes.
    private var turns: Deque<Key> = []
    private var lastTicket: UInt64 = 0
    package private(set) var count = 0

    /// - Parameter share: most elements of one key. It never has more than there is room left for the others, so that one
    ///   key alone fills half of the queue at most.
    package init(capacity: Int, share: Int = .max) { (self.capacity, self.share) = (capacity, share) }

    package var isEmpty: Bool { count == 0 }
    package func count(of key: Key) -> Int { lanes[key]?.count ?? 0 }

    /// Returns what `remove` takes; nil if the queue, or the key's share of it, is full.
    @discardableResult
    package mutating func append(_ element: Element, of key: Key) -> UInt64? {
        guard count(of: key) < min(share, capacity - count) else { return nil }
        if lanes[key] == nil { turns.append(key) }
        lastTicket += 1
        lanes[key, default: []].append((lastTicket, element))
        count += 1
        return lastTicket
    }

    package mutating func popFirst() -> (key: Key, element: Element)? {
        while let key = turns.popFirst() {
            guard let first = lanes[key]?.popFirst() else {
                lanes[key] = nil
                continue
            }
            count -= 1
            if lanes[key]?.isEmpty == true { lanes[key] = nil } else { turns.append(key) }
            return (key, first.element)
        }
        return nil
    }

    /// Takes one key's first element without changing the turns.
    package mutating func popFirst(of key: Key) -> Element? {
        guard let first = lanes[key]?.popFirst() else { return nil }
        count -= 1
        dropEmptyLanes()
        return first.element
    }

    /// Nil if it has left the queue already.
    package mutating func remove(_ ticket: UInt64, of key: Key) -> Element? {
        guard let place = lanes[key]?.firstIndex(where: { $0.ticket >= ticket }),
            lanes[key]?[place].ticket == ticket, let removed = lanes[key]?.remove(at: place)
        else { return nil }
        count -= 1
        dropEmptyLanes()
        return removed.element
    }

    /// All of one key, in their order.
    package mutating func removeAll(of key: Key) -> [Element] {
        let removed = lanes[key].map { $0.map(\.element) } ?? []
        guard !removed.isEmpty else { return [] }
        lanes[key] = []
        count -= removed.count
        dropEmptyLanes()
        return removed
    }

    /// Keeps empty lanes from piling up while nothing is popped.
    private mutating func dropEmptyLanes() {
        guard turns.count > 2 * count + 16 else { return }
        turns.removeAll { key in
            guard lanes[key]?.isEmpty ?? true else { return false }
            lanes[key] = nil
            return true
        }
    }
}
