package import RoostCore

/// A deliberate bug in the removal of old messages, which a simulation can turn on to prove that it notices the bug.
extension PlantedFaults {
    /// Retention does not return to a range of conversations for messages that were sent after it last checked them.
    package static let newMessagesNeverAge = Self(bit: 100)
}
