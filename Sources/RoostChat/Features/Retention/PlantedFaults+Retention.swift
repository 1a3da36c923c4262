package import RoostCore

extension PlantedFaults {
    /// Retention does not come back to a stretch for what was sent after its visit.
    package static let newMessagesNeverAge = Self(bit: 100)
}
