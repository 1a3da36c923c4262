package enum FeedOutcome: Sendable, Equatable {
    case delivered
    /// The same entries are tried again, not before `retryAfter` nanoseconds.
    case failed(String, retryAfter: UInt64? = nil)
    /// Fewer entries are tried.
    case tooLarge
    /// The feed pauses in all partitions until an operator resumes it.
    case gone
}

/// Decides what a feed reads next in one partition, and when. It lasts for one term of a leader. Times are nanoseconds
/// of the node's clock.
struct FeedProgress: Sendable {
    private static let firstBackoff: UInt64 = 1_000_000_000
    /// Short, because everything behind a failed batch waits for it.
    private static let longestBackoff: UInt64 = 30_000_000_000
    private static let longestRetryAfter: UInt64 = 3_600_000_000_000

    /// Everything up to this index is delivered.
    private(set) var position: UInt64 = 0
    /// Why the last attempt failed, if it did.
    private(set) var error: String?
    private let maxBatch: UInt64
    /// Halved by a 413. It grows back, or a few large messages would slow the feed for the rest of the term.
    private var batch: UInt64
    private var isBusy = false
    /// A retry ends where the failed batch did, so that it has the same id.
    private var retryThrough: UInt64?
    private var backoff = firstBackoff
    private var notBefore: UInt64 = 0
    /// The end of the last batch that had events. Passing other entries is not worth an entry.
    private var worthCommitting: UInt64 = 0
    private var nextCommit: UInt64 = 0

    init(batch: Int) {
        maxBatch = UInt64(max(1, batch))
        self.batch = maxBatch
    }

    /// The indexes to read now, if any. `finished` or `wait` must follow.
    mutating func begin(cursor: UInt64, lastEvent: UInt64, now: UInt64) -> ClosedRange<UInt64>? {
        guard !isBusy else { return nil }
        if cursor > position { (position, retryThrough, error) = (cursor, nil, nil) }
        guard position < lastEvent, now >= notBefore else { return nil }
        isBusy = true
        return position + 1...(retryThrough ?? position + batch)
    }

    /// Ends a batch that was not posted, without counting it as a failure.
    mutating func wait(until time: UInt64) {
        isBusy = false
        notBefore = time
    }

    /// - Parameter random: spreads the retries of different partitions.
    mutating func finished(_ outcome: FeedOutcome, through: UInt64, hadEvents: Bool, now: UInt64, random: UInt64) {
        isBusy = false
        var retryAfter: UInt64?
        switch outcome {
        case .delivered:
            (position, retryThrough, error, backoff) = (through, nil, nil, Self.firstBackoff)
            batch = min(batch + 1, maxBatch)
            if hadEvents { worthCommitting = through }
            return
        case .tooLarge where through - position > 1:
            (batch, retryThrough) = ((through - position) / 2, nil)
            return
        case .tooLarge: error = "the endpoint answered 413 to a single event; let it accept larger bodies"
        case .gone: error = Self.goneReason
        case .failed(let reason, let wait): (error, retryAfter) = (reason, wait)
        }
        retryThrough = through
        notBefore = now + max(backoff - random % (backoff / 2), min(retryAfter ?? 0, Self.longestRetryAfter))
        backoff = min(2 * backoff, Self.longestBackoff)
    }

    static let goneReason = "the endpoint answered 410"

    /// The next attempt need not wait.
    mutating func resume() { (notBefore, backoff, error) = (0, Self.firstBackoff, nil) }

    /// The index to propose as the cursor now, if any.
    mutating func commit(cursor: UInt64, now: UInt64, interval: UInt64) -> UInt64? {
        guard worthCommitting > cursor, now >= nextCommit else { return nil }
        nextCommit = now + interval
        return position
    }
}
