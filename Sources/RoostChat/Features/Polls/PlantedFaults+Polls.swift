package import RoostCore

extension PlantedFaults {
    /// A closed poll takes votes.
    package static let votesAfterClosing = Self(bit: 126)
}
