/// Reconnect delays in milliseconds: exponential backoff with jitter, unless the server names a time.
package struct Backoff: Sendable {
    private let min: UInt64
    private let max: UInt64
    private(set) var failures = 0

    package init(min: UInt64, max: UInt64) {
        self.min = Swift.max(1, min)
        self.max = max
    }

    /// Resets the backoff.
    package mutating func succeeded() { failures = 0 }

    package mutating func failed() { failures += 1 }

    /// One more failure.
    /// - Parameter atLeast: what the server said, in milliseconds.
    package mutating func next(
        atLeast: Int? = nil, using random: inout any RandomNumberGenerator & Sendable
    ) -> UInt64 {
        let ceiling = Swift.min(max, min << UInt64(Swift.min(failures, 16)))
        failed()
        let delay = UInt64.random(in: min / 4...Swift.max(min / 4, ceiling), using: &random)
        // The server has reserved a turn for that time.
        let told = Self.spread(atLeast, using: &random)
        return told > 0 ? told : delay
    }

    /// Adds up to 50% jitter, because other clients were given the same delay.
    package static func spread(
        _ atLeast: Int?, using random: inout any RandomNumberGenerator & Sendable
    ) -> UInt64 {
        guard let atLeast, atLeast > 0 else { return 0 }
        let bounded = UInt64(Swift.min(atLeast, 3_600_000))
        return UInt64.random(in: bounded...bounded + bounded / 2, using: &random)
    }
}

/// In which order a session goes through its servers: drawn at random, so that those who leave one node do not all go
/// to the same other.
struct ServerRotation: Sendable {
    private var order: [Int]
    private var place = 0

    init(count: Int, beginsWithFirst: Bool, using random: inout any RandomNumberGenerator & Sendable) {
        var rest = Array((beginsWithFirst ? 1 : 0)..<Swift.max(1, count))
        rest.shuffle(using: &random)
        order = beginsWithFirst ? [0] + rest : rest
    }

    var current: Int { order[place] }
    /// The server that comes so many places after the current one.
    subscript(offset: Int) -> Int { order[(place + offset) % order.count] }

    /// Those that were learnt come last, because they may have addresses that can't be reached from here.
    mutating func grow(to count: Int, using random: inout any RandomNumberGenerator & Sendable) {
        if count > order.count { order += Array(order.count..<count).shuffled(using: &random) }
    }

    /// Makes a server the last one to be tried after the current one.
    mutating func tryLast(_ server: Int) {
        guard server != current, let index = order.firstIndex(of: server) else { return }
        order.remove(at: index)
        if index < place { place -= 1 }
        order.insert(server, at: place)
        place += 1
    }

    mutating func next() { place = (place + 1) % order.count }
}
