/// Checks this node's wall clock against its peers'. If it is off, supplies the nearest time that the median of all
/// clocks allows, which tolerates one wrong clock in three, or two in five (Lamport, Melliar-Smith: "Synchronizing
/// clocks in the presence of faults", 1985).
///
/// Clocks are stored as offsets from the monotonic clock, so a jump of the local wall clock shows at once. Values are
/// in microseconds, except `now`, which is in nanoseconds.
package struct ClockWatch: Sendable {
    /// How far the local clock may differ before it is distrusted.
    package let bound: Int64
    /// The clock was last logged as wrong.
    package var isOff = false
    private var offsets: [NodeID: (offset: Int64, heardAt: UInt64)] = [:]
    /// What the others allow, as distances from the monotonic clock; nil while they are too few to tell.
    private var allowed: ClosedRange<Int64>?
    /// Others heard that long ago, in nanoseconds, no longer count: monotonic clocks drift apart.
    private static let memory: UInt64 = 600_000_000_000

    package init(bound: Int64) { self.bound = max(1, bound) }

    /// Records a peer's wall clock. Network delay counts as clock error.
    /// - Parameter mayBeOld: whether the report may have waited for long, which makes the peer's clock look behind. It
    ///   is then ignored if it would set that clock back.
    package mutating func heard(_ wall: Int64, from node: NodeID, now: UInt64, mayBeOld: Bool = false) {
        let offset = wall - Int64(clamping: now / 1_000)
        if mayBeOld, let known = offsets[node], offset < known.offset { return }
        offsets[node] = (offset, now)
        settle(now)
    }

    private mutating func settle(_ now: UInt64) {
        offsets = offsets.filter { now < $0.value.heardAt + Self.memory }
        let sorted = offsets.values.map(\.offset).sorted()
        // The own clock between the two in the middle is the median; with one other nobody can tell who is wrong.
        let half = sorted.count / 2
        if sorted.count < 2 {
            allowed = nil
        } else if sorted.count % 2 == 0 {
            allowed = sorted[half - 1]...sorted[half]
        } else {
            allowed = sorted[half - 1]...sorted[half + 1]
        }
    }

    /// How far the own clock is ahead of what the others allow; negative where it is behind.
    package func skew(own wall: Int64, now: UInt64) -> Int64 {
        guard let allowed else { return 0 }
        let own = wall - Int64(clamping: now / 1_000)
        return own - min(max(own, allowed.lowerBound), allowed.upperBound)
    }

    /// The own clock, or the others' where it is off by more than the bound.
    package func time(own wall: Int64, now: UInt64) -> Int64 {
        let skew = skew(own: wall, now: now)
        return abs(skew) <= bound ? wall : wall - skew
    }

    /// The time for deciding what is old enough to remove. With one peer it is the earlier of the two clocks, since
    /// either may be wrong. Nil if no peer was heard.
    package func removalTime(own wall: Int64, now: UInt64) -> Int64? {
        guard offsets.count < 2 else { return time(own: wall, now: now) }
        return offsets.first.map { min(wall, $0.value.offset + Int64(clamping: now / 1_000)) }
    }

    /// The only peer heard, if its clock differs by more than the bound. Nobody can tell which of the two is wrong.
    package func disputingPeer(own wall: Int64, now: UInt64) -> NodeID? {
        guard offsets.count == 1 else { return nil }
        return differences(own: wall, now: now).first { $0.ahead.magnitude > bound }?.node
    }

    /// How far each peer's clock is ahead of the own one.
    package func differences(own wall: Int64, now: UInt64) -> [(node: NodeID, ahead: Int64)] {
        let own = wall - Int64(clamping: now / 1_000)
        return offsets.map { ($0.key, $0.value.offset - own) }.sorted { $0.0 < $1.0 }
    }
}
