internal import RoostCore

/// The keys of the conversations in which the search index may be behind. The backlog is only in memory, so after a
/// start it begins with a *sweep*, which visits all keys.
///
/// Indexing a conversation costs about as much for one new message as for dozens. So its newest messages, its *tail*,
/// stay unindexed until they make a full batch, or until somebody searches that conversation.
struct SearchBacklog: Sendable {
    /// The most changed conversations that are remembered. If more change, another sweep finds them.
    private static let capacity = 262_144

    /// The number of a conversation's events that are indexed together. A tail is always shorter than a batch.
    static let batch: UInt64 = 32

    private var changed = UniqueQueue<Int64>()
    private var tails: Set<Int64> = []
    /// The keys that the current sweep has yet to visit.
    private var sweep: Range<Int64> = 0..<0
    private var needsSweep = true
    /// Whether the index has been used. Until then no changes are recorded, so a node with search switched off records
    /// nothing.
    private var hasBegun = false

    var awaitsSweep: Bool { needsSweep && sweep.isEmpty }

    /// Returns whether the index may be behind in this conversation.
    func contains(_ key: Int64) -> Bool {
        tails.contains(key) || needsSweep || sweep.contains(key) || changed.contains(key)
    }

    /// Returns whether the index may be behind in this conversation, and forgets its tail. If the result is true, the
    /// caller must index the conversation.
    mutating func take(_ key: Int64) -> Bool {
        tails.remove(key) != nil || contains(key)
    }

    mutating func add(events: [(key: Int64, seq: UInt64)]) {
        guard hasBegun else { return }
        var last: Int64?
        for (key, seq) in events {
            // Adding the key staggers the batches, so that conversations which grow at the same rate do not become due
            // at the same time.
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

    /// Starts a sweep, and the recording of changes. Call this method before looking up the highest key for
    /// `sweep(through:)`, so that no new conversation is missed.
    mutating func beginSweep() {
        needsSweep = false
        hasBegun = true
    }

    mutating func sweep(through key: Int64) { sweep = 1..<max(1, key &+ 1) }

    /// Returns the next conversation to index, if any. Changed conversations come before those of the sweep.
    mutating func next() -> Int64? {
        if let key = changed.popFirst() { return tails.remove(key) ?? key }
        guard let key = sweep.first else { return nil }
        sweep = sweep.dropFirst()
        return key
    }
}
