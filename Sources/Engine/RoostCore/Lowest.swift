/// Finds the n lowest distinct values in one pass, with memory for 2n.
@usableFromInline
package struct Lowest<Value: Comparable & Sendable>: Sendable {
    @usableFromInline let limit: Int
    @usableFromInline var kept: [Value] = []
    /// Nothing from here on is among the lowest.
    @usableFromInline var ceiling: Value?

    @inlinable
    package init(_ limit: Int) { self.limit = max(0, limit) }

    /// Whether it may be among the lowest, as far as is known.
    @inlinable
    package func hasRoom(for value: Value) -> Bool { ceiling.map { value < $0 } ?? true }

    @inlinable
    package mutating func insert(_ value: Value) {
        guard hasRoom(for: value) else { return }
        kept.append(value)
        if kept.count >= 2 * limit + 16 { trim() }
    }

    /// Ascending.
    @inlinable
    package mutating func take() -> [Value] {
        trim()
        return kept
    }

    @inlinable
    mutating func trim() {
        kept.sort()
        var lowest: [Value] = []
        lowest.reserveCapacity(min(limit, kept.count))
        for value in kept where lowest.count < limit && lowest.last != value { lowest.append(value) }
        kept = lowest
        if kept.count == limit { ceiling = kept.last ?? ceiling }
    }
}
