import OrderedCollections

/// Counts the members and sessions that one step of sending to a large conversation has covered, and limits them.
struct StepSize {
    private var members = 0
    private(set) var sessions = 0

    /// Counts a member who has `count` sessions. Returns false once the step is full.
    mutating func add(sessions count: Int) -> Bool {
        members += 1
        sessions += count
        return members < 512 && sessions < 64
    }
}

/// Jobs that are too large for one step. They take turns, with a pause before each step.
struct StepQueue<Key: Hashable & Sendable, Job: Sendable>: Sendable {
    private var jobs: OrderedDictionary<Key, Job> = [:]
    /// When the next step is due, on the node's clock.
    private(set) var due: UInt64?

    /// Accesses the job with the key. A new job goes to the end of the queue.
    subscript(key: Key) -> Job? {
        get { jobs[key] }
        _modify { yield &jobs[key] }
    }

    /// Starts the pause before the next step, unless a pause has begun already. Call this after adding jobs and after
    /// each step.
    mutating func pause(until time: @autoclosure () -> UInt64) {
        if due == nil, !jobs.isEmpty { due = time() }
    }

    /// Returns the key of the job whose turn it is, if the pause is over.
    mutating func next(now: UInt64) -> Key? {
        guard let time = due, time <= now else { return nil }
        due = nil
        return jobs.keys.first
    }

    mutating func remove(_ key: Key) -> Job? { jobs.removeValue(forKey: key) }
    mutating func removeAll() { jobs.removeAll() }
}
