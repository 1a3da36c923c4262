/// A hybrid logical clock in one integer of microseconds since 1970 (after Kulkarni et al., "Logical Physical Clocks",
/// 2014): max(now, last + 1, seen + 1). Exact in a double until the year 2255.
///
/// `ClockWatch` supplies `wall`, so that one wrong clock cannot drag it forward.
package struct HybridLogicalClock: Sendable, Equatable {
    package private(set) var last: Int64

    package init(last: Int64 = 0) { self.last = last }

    /// A new time stamp, later than all given or seen before.
    package mutating func tick(wall: Int64) -> Int64 {
        last = max(wall, last + 1)
        return last
    }

    /// Advances to a stamp from the log, whatever the wall clock says.
    package mutating func advance(to stamp: Int64) { last = max(last, stamp) }
}
