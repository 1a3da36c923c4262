package import RoostCore

extension PlantedFaults {
    /// A feed's cursor is committed at the end of the log, not where the feed is.
    package static let feedCursorAhead = Self(bit: 56)
    /// Retention removes what a feed has not read yet.
    package static let retentionIgnoresFeeds = Self(bit: 57)
}
