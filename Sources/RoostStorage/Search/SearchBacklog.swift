internal import RoostCore

/// The keys of the conversations in which the search index may be behind. It is only in memory, so it begins with a
/// *sweep* of all keys.
///
/// Indexing a conversation costs about as much for one new message as for dozens. So new messages wait as its *tail*
/// until there is a batch of them, or somebody searches there.
struct SearchBacklog: Sendable {
    /// More changed conversations are found by a sweep.
    private static let capacity = 262_144

    /// The number of events in a batch. A tail is shorter.
    static let batch: UInt64 = 32

    private var changed = UniqueQueue<Int64>()
    private var tails: Set<Int64> = []
    /// What is left of the current sweep.
    private var sweep: Range<Int64> = 0..<0
    private var needsSweep = true
    /// Nothing is noted before the index is first used, which is never where search is off.
    private var hasBegun = false

    var awaitsSweep: Bool { needsSweep && sweep.isEmpty }

    /// Returns whether the index may be behind in this conversation. The caller must then index its tail.
    mutating func take(_ key: Int64) -> Bool {
        tails.remove(key) != nil || needsSweep || sweep.contains(key) || changed.contains(key)
    }

    mutating func add(events: [(key: Int64, seq: UInt64)]) {
        guard hasBegun else { return }
        var last: Int64?
        for (key, seq) in events {
            // The key shifts the batches, so that conversations which grow alike do not fall due together.
            if (seq &+ UInt64(truncatingIfNeeded: key)).isMultiple(of: Self.batch) || tails.count >= Self.capacity {
                add([key])
            } else if exchange(&last, with: key) != key {
                tails.insert(key)
            }
        }
    }

    mutating func add(_ keys: [Int64]) {
        guard hasBegun else { return }
        for key in keys {
            if changed.count < Self.capacity { changed.append(key) } else { needsSweep = true }
        }
    }

    mutating func addAll() { needsSweep = true }

    /// Call it before looking up the highest key for `sweep(through:)`, so that no new conversation is missed.
    mutating func beginSweep() { (needsSweep, hasBegun) = (false, true) }

    mutating func sweep(through key: Int64) { sweep = 1..<max(1, key &+ 1) }

    /// Changed conversations go first.
    mutating func next() -> Int64? {
        if let key = changed.popFirst() { return tails.remove(key) ?? key }
        guard let key = sweep.first else { return nil }
        sweep = sweep.dropFirst()
        return key
    }
}
