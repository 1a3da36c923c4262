import OrderedCollections

/// Remembers which log entry last changed each key. It forgets the oldest changes first, and `floor` says how far back
/// it is complete.
struct RecentChanges<Key: Hashable & Sendable, Value: Sendable>: Sendable {
    struct Change: Sendable {
        var index: UInt64
        var key: Key
        var value: Value
        fileprivate var weight: Int
    }

    /// The limit for the total weight of the changes, where a weight stands for the memory that a change takes. The
    /// latest change is kept whatever its weight is.
    private let capacity: Int
    private var changes: OrderedDictionary<Key, Change> = [:]
    private var weight = 0
    /// The log index above which every change is remembered.
    private(set) var floor: UInt64
    /// The log index of the latest change, or the starting index if there has been none.
    private(set) var latest: UInt64

    init(after index: UInt64, capacity: Int) {
        self.capacity = capacity
        floor = index
        latest = index
    }

    subscript(key: Key) -> Value? { changes[key]?.value }

    mutating func note(_ key: Key, _ value: Value, weight added: Int = 1, at index: UInt64) {
        weight += added - (changes.removeValue(forKey: key)?.weight ?? 0)
        changes[key] = Change(index: index, key: key, value: value, weight: added)
        latest = index
        guard weight > capacity else { return }
        // Removing from the front shifts all other changes, so a quarter of the capacity is freed at once.
        var count = 0
        for change in changes.values.dropLast() where weight > capacity - capacity / 4 {
            weight -= change.weight
            floor = change.index
            count += 1
        }
        changes.removeFirst(count)
    }

    /// Returns the changes above the index, oldest first. Some are missing if the index is below `floor`.
    func after(_ index: UInt64) -> some Collection<Change> {
        changes.values.suffix(changes.values.reversed().prefix { $0.index > index }.count)
    }
}
