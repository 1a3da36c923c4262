package import RoostCore

/// Deliberate bugs in polls, which a simulation can turn on to prove that it notices them.
extension PlantedFaults {
    /// A closed poll still accepts votes.
    package static let votesAfterClosing = Self(bit: 126)
}
