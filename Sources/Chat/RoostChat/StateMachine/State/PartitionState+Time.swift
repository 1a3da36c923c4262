/// The time that deadlines and pauses are measured against.
///
/// Each log entry has a *stamp*, which is a time that never goes back. So after a leader's clock was ahead, stamps lie
/// in the future, and stand almost still until the true time has caught up. Meanwhile each entry also carries the time
/// of its leader's clock, and deadlines use that. See docs/internals/decisions/0001-decide-when-applied.md.
///
/// An entry carries the clock's time while the last stamp is more than `timing.clock_bound_ms` ahead. A pause, a used
/// code or a choice that is dated in the future was recorded by the wrong clock, and does not count. So a clock that
/// goes back can let somebody skip one pause, or try one more code. Clients rely on `expires_at` being later than
/// `sent_at`, so a message's real deadline is only in its row.
extension PartitionState {
    /// Whether the current entry, which is being applied or was applied last, has a stamp that is too far ahead of its
    /// leader's clock.
    var areStampsAhead: Bool { entryClockTime != nil }

    /// The time of the current entry, in microseconds since 1970. Unlike the entries' stamps, this time can go back.
    var time: Int64 { time(at: lastStamp) }

    /// Returns the time of the current entry, given the entry's stamp.
    func time(at stamp: Int64) -> Int64 { entryClockTime ?? stamp }
}

extension Int64 {
    /// Whether this recorded time is further ahead of `now` than any setting lets clocks differ, so that a wrong clock
    /// must have recorded it. Both times are in microseconds since 1970.
    func isFromWrongClock(now: Int64) -> Bool { self &- now > 600_000_000 }
}
