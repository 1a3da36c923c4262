internal import DequeModule

/// A FIFO queue that allows removal from any position.
package struct WaitingLine<Element: Sendable>: Sendable {
    package struct Place: Sendable, Equatable {
        fileprivate var number: UInt64
    }

    /// Includes removed entries, until they outnumber the others.
    private var order: Deque<UInt64> = []
    private var elements: [UInt64: Element] = [:]
    private var last: UInt64 = 0

    package init() {}

    package var count: Int { elements.count }

    package mutating func append(_ element: Element) -> Place {
        last += 1
        elements[last] = element
        order.append(last)
        if order.count > 2 * elements.count + 16 { order.removeAll { elements[$0] == nil } }
        return Place(number: last)
    }

    package mutating func remove(_ place: Place) { elements[place.number] = nil }

    /// Removes the element that has waited longest.
    package mutating func popFirst() -> Element? {
        while let number = order.popFirst() {
            if let element = elements.removeValue(forKey: number) { return element }
        }
        return nil
    }
}
