package import RoostCore

extension PlantedFaults {
    /// A partition is noted in a user's footprint some time after the membership.
    package static let footprintNotedLate = Self(bit: 72)
    /// Sessions are not told when their user's footprint grows.
    package static let footprintNotAnnounced = Self(bit: 73)
    /// Footprints count as complete without the memberships that are older than they are.
    package static let footprintsNotSwept = Self(bit: 74)
}
