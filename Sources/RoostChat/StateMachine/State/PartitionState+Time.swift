/// The time by which deadlines and pauses go.
///
/// Stamps never go back, so after a clock was ahead they lie in the future, and stand almost still until the true time
/// has caught up. Meanwhile each entry also has the leader's clock. See docs/internals/decisions/0078-deadlines-go-by-the-clock.md.
extension PartitionState {
    /// Whether the current entry has a stamp that is too far ahead of its leader's clock.
    var areStampsAhead: Bool { entryClockTime != nil }

    /// The time of the current entry, in microseconds since 1970. Unlike `lastStamp`, it can go back.
    var time: Int64 { time(at: lastStamp) }

    /// The time of the current entry, which has this stamp.
    func time(at stamp: Int64) -> Int64 { entryClockTime ?? stamp }
}

extension Int64 {
    /// Whether this recorded time is further ahead of `now` than any setting lets clocks differ, so that a wrong clock
    /// must have recorded it. Both are in microseconds since 1970.
    func isFromWrongClock(now: Int64) -> Bool { self &- now > 600_000_000 }
}
