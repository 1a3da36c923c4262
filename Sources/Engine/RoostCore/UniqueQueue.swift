internal import DequeModule

/// A FIFO queue without duplicates. Removal from the middle is lazy.
package struct UniqueQueue<Element: Hashable & Sendable>: Sendable {
    private var order: Deque<Element> = []
    private var members: Set<Element> = []

    package init() {}

    package var count: Int { members.count }
    var isEmpty: Bool { members.isEmpty }

    package func contains(_ element: Element) -> Bool { members.contains(element) }

    package mutating func append(_ element: Element) {
        guard members.insert(element).inserted else { return }
        order.append(element)
        // Places of what was removed do not pile up.
        guard order.count > 2 * members.count + 16 else { return }
        var seen: Set<Element> = []
        order = Deque(order.filter { members.contains($0) && seen.insert($0).inserted })
    }

    mutating func remove(_ element: Element) { members.remove(element) }

    package mutating func popFirst() -> Element? {
        while let element = order.popFirst() {
            if members.remove(element) != nil { return element }
        }
        return nil
    }
}
