package import RoostCore

/// Deliberate bugs that the simulator must detect. They concern a user's footprint, which is the set of partitions in
/// which the user has conversations.
extension PlantedFaults {
    /// A partition is added to a user's footprint some time after the membership begins, instead of before.
    package static let footprintNotedLate = Self(bit: 72)
    /// Sessions are not told when their user's footprint grows.
    package static let footprintNotAnnounced = Self(bit: 73)
    /// Footprints count as complete although older memberships have not been added to them.
    package static let footprintsNotSwept = Self(bit: 74)
}
