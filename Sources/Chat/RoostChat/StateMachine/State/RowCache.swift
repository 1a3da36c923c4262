protocol Cacheable {
    /// An estimate of the memory that the value's arrays and strings take.
    var heapBytes: Int { get }
}

/// Values of one kind from the state tables. A value that was changed stays until its rows are written, so the tables
/// are up to date for every key that is not here.
///
/// Eviction is generalised CLOCK (Smith, "Sequentiality and prefetching in database systems", 1978). Positions are
/// valid until a value is evicted. A class, because a read that misses fills it.
final class RowCache<Key: Hashable, Value: Cacheable> {
    private struct Slot {
        var key: Key
        /// The log entry that changed it last; 0 if none has since it was loaded.
        var changedAt: UInt64 = 0
        var bytes = 0
        /// How often the hand has passed since it was used.
        var age = 0
        var isMeasured = false

        /// A large value is expensive to load again, so it gets more rounds.
        var isIdle: Bool { age > 1 + min(64, bytes >> 16) }
    }

    private(set) var values: ContiguousArray<Value> = []
    private var slots: ContiguousArray<Slot> = []
    private var positions: [Key: Int] = [:]
    /// A few keys that were looked for in vain, because one request asks for the same key several times.
    private var absent: Set<Key> = []
    /// A few keys whose values were found too heavy to load at once, which spares the next attempt.
    private var heavy: Set<Key> = []
    private var unmeasured: [Int] = []
    private var bytes = 0
    private var hand = 0
    /// The position found last. It spares most hashing.
    private var latest = 0
    /// The log entry that is being applied.
    var index: UInt64 = 0

    var keys: [Key] { slots.map(\.key) }

    /// Every change through this subscript pins the value until the current entry is written.
    subscript(position: Int) -> Value {
        _read { yield values[position] }
        _modify {
            slots[position].changedAt = index
            resized(position)
            yield &values[position]
        }
    }

    /// Reads a value without copying it, as the subscript does for a method of it. `body` must not change the cache.
    func reading<Answer>(_ position: Int, _ body: (Value) -> Answer) -> Answer {
        let values: ContiguousArray<Value> = values
        return body(values[position])
    }

    /// Changes a value without pinning it. Loading it again must give the same result.
    func refresh(_ position: Int, _ change: (inout Value) -> Void) {
        resized(position)
        change(&values[position])
    }

    /// Counts as a use.
    func find(_ key: Key) -> Int? {
        guard let position = peek(key) else { return nil }
        latest = position
        slots[position].age = 0
        return position
    }

    func peek(_ key: Key) -> Int? { latest < slots.count && slots[latest].key == key ? latest : positions[key] }

    /// Whether it is known without the tables what there is for this key.
    func knows(_ key: Key) -> Bool { peek(key) != nil || absent.contains(key) }

    func positions(changedAfter index: UInt64) -> [Int] { slots.indices.filter { slots[$0].changedAt > index } }

    /// A value that is here already stays, because it is at least as new.
    @discardableResult
    func insert(_ value: Value, for key: Key) -> Int {
        if let position = peek(key) { return position }
        absent.remove(key)
        positions[key] = slots.count
        unmeasured.append(slots.count)
        slots.append(Slot(key: key))
        values.append(value)
        return slots.count - 1
    }

    func noteAbsent(_ key: Key) {
        if absent.count >= 128 { absent.removeAll(keepingCapacity: true) }
        if peek(key) == nil { absent.insert(key) }
    }

    func isKnownAsHeavy(_ key: Key) -> Bool { heavy.contains(key) }

    func noteHeavy(_ key: Key) {
        if heavy.count >= 128 { heavy.removeAll(keepingCapacity: true) }
        heavy.insert(key)
    }

    private func resized(_ position: Int) {
        guard slots[position].isMeasured else { return }
        slots[position].isMeasured = false
        unmeasured.append(position)
    }

    /// The bytes in use. Arrays and hash tables are taken to be half full.
    @discardableResult
    func measure() -> Int {
        let fixed = 2 * (MemoryLayout<Value>.stride + MemoryLayout<Slot>.stride + MemoryLayout<(Key, Int)>.stride)
        while let position = unmeasured.popLast() {
            let size = fixed + values[position].heapBytes
            bytes += size - slots[position].bytes
            slots[position].bytes = size
            slots[position].isMeasured = true
        }
        return bytes
    }

    /// The entry that changed the value last, or 0. Nil if it was used lately.
    func idleSince(_ position: Int) -> UInt64? { slots[position].isIdle ? slots[position].changedAt : nil }

    /// Moves the hand over a sixteenth of the values, and offers `evicts` those that are written and were not used
    /// lately.
    func sweep(written: UInt64, evicts: (Value, _ changedAt: UInt64) -> Bool) {
        measure()
        for _ in 0..<(slots.count + 15) / 16 {
            hand = hand + 1 < slots.count ? hand + 1 : 0
            slots[hand].age += 1
            let slot = slots[hand]
            if slot.changedAt <= written, slot.isIdle, evicts(values[hand], slot.changedAt) { evict(hand) }
        }
        guard values.capacity > 4 * values.count + 64 else { return }
        values = ContiguousArray(values.lazy.map { $0 })
        slots = ContiguousArray(slots.lazy.map { $0 })
        positions = positions.filter { _ in true }
    }

    @discardableResult
    func evict(_ position: Int) -> Value {
        if !unmeasured.isEmpty { measure() }
        let (slot, last) = (slots[position], slots.count - 1)
        positions[slots[last].key] = position
        positions[slot.key] = nil
        slots.swapAt(position, last)
        values.swapAt(position, last)
        slots.removeLast()
        bytes -= slot.bytes
        return values.removeLast()
    }
}
