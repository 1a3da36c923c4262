/// A sustained rate and a burst size.
package struct RateLimit: Sendable, Equatable {
    /// Nanoseconds per token.
    package let interval: UInt64
    /// The burst, in nanoseconds.
    package let burst: UInt64

    /// - Parameters:
    ///   - count: 0 for no limit.
    ///   - seconds: the period in which `count` are allowed.
    ///   - atOnce: the burst size, as a multiple of `count`.
    package init?(_ count: Int, perSeconds seconds: UInt64 = 1, atOnce: UInt64 = 1) {
        guard count > 0 else { return nil }
        interval = max(1, seconds * 1_000_000_000 / UInt64(count))
        burst = max(interval, seconds * 1_000_000_000 * max(1, atOnce))
    }

    /// - Parameter atOnce: the burst as a count, at least 1.
    package init(perSecond count: UInt64, atOnce: UInt64) {
        interval = max(1, 1_000_000_000 / max(1, count))
        burst = max(1, atOnce) * interval
    }
}

/// The state of one rate (GCRA, ITU-T I.371). Times in nanoseconds of one clock.
package struct TokenBucket: Sendable, Equatable {
    /// When the bucket is full again.
    private var fullAt: UInt64 = 0

    package init() {}

    package func isFull(at now: UInt64) -> Bool { fullAt <= now }

    /// Nanoseconds until one more is let through; nil: at once.
    package func wait(_ limit: RateLimit, now: UInt64) -> UInt64? {
        let next = max(fullAt, now) + limit.interval
        return next <= now + limit.burst ? nil : next - now - limit.burst
    }

    /// Takes a token if one is available within the given time, and reports the wait.
    package mutating func reserve(
        _ limit: RateLimit, within longest: UInt64, now: UInt64
    ) -> (isTaken: Bool, wait: UInt64) {
        let wait = wait(limit, now: now) ?? 0
        guard wait <= longest else { return (false, wait) }
        take(1, of: limit, now: now)
        return (true, wait)
    }

    /// Takes `count` tokens, going into debt if necessary.
    package mutating func take(_ count: Int, of limit: RateLimit, now: UInt64) {
        fullAt = max(fullAt, now) + limit.interval * UInt64(max(0, count))
    }

    package mutating func giveBack(_ count: Int, of limit: RateLimit) {
        fullAt -= min(fullAt, limit.interval * UInt64(max(0, count)))
    }

    /// Takes `count` tokens if at least one is available. Otherwise returns the nanoseconds to wait.
    package mutating func take(_ limit: RateLimit, count: Int = 1, now: UInt64) -> UInt64? {
        if let wait = wait(limit, now: now) { return wait }
        take(count, of: limit, now: now)
        return nil
    }
}

/// Token buckets by key. Full buckets are dropped. At capacity, new keys share one bucket, so inventing keys gains
/// nothing.
package struct BucketTable<Key: Hashable & Sendable>: Sendable {
    private let limit: RateLimit?
    private let capacity: Int
    private var buckets: [Key: TokenBucket] = [:]
    private var shared = TokenBucket()
    /// When full ones were dropped last.
    private var sweptAt: UInt64 = 0

    /// - Parameter limit: nil lets everything through.
    package init(_ limit: RateLimit?, capacity: Int = 65_536) {
        self.limit = limit
        self.capacity = max(1, capacity)
    }

    package var count: Int { buckets.count }

    /// Nanoseconds until the key has one more; nil: at once.
    package func wait(_ key: Key, now: UInt64) -> UInt64? {
        guard let limit else { return nil }
        return (buckets[key] ?? (buckets.count >= capacity ? shared : TokenBucket())).wait(limit, now: now)
    }

    /// Takes a token, or returns the nanoseconds to wait.
    package mutating func take(_ key: Key, now: UInt64) -> UInt64? {
        if let wait = wait(key, now: now) { return wait }
        charge(key, 1, now: now)
        return nil
    }

    /// Takes a token if one is available within `longest`, and reports the wait.
    package mutating func reserve(_ key: Key, within longest: UInt64, now: UInt64) -> (isTaken: Bool, wait: UInt64) {
        let wait = wait(key, now: now) ?? 0
        guard wait <= longest else { return (false, wait) }
        charge(key, 1, now: now)
        return (true, wait)
    }

    /// Takes `count` tokens, going into debt if necessary.
    package mutating func charge(_ key: Key, _ count: Int, now: UInt64) {
        guard let limit, count > 0 else { return }
        if buckets[key] == nil, buckets.count >= capacity { sweep(now) }
        if buckets[key] != nil || buckets.count < capacity {
            buckets[key, default: TokenBucket()].take(count, of: limit, now: now)
        } else {
            shared.take(count, of: limit, now: now)
        }
    }

    /// Runs at most once a second, because it visits every bucket.
    private mutating func sweep(_ now: UInt64) {
        guard sweptAt == 0 || now >= sweptAt + 1_000_000_000 else { return }
        sweptAt = now
        buckets = buckets.filter { !$0.value.isFull(at: now) }
    }
}
