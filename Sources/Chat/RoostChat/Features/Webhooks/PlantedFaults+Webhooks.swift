package import RoostCore

/// Deliberate bugs in *feeds*, which deliver the events of a log to a webhook. A simulation can turn them on to prove
/// that it notices them.
extension PlantedFaults {
    /// A feed's cursor is moved to the end of the log, instead of to the last event that was delivered.
    package static let feedCursorAhead = Self(bit: 56)
    /// Retention removes old messages that a feed has not delivered yet.
    package static let retentionIgnoresFeeds = Self(bit: 57)
}
