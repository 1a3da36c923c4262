package import RoostCore

extension PlantedFaults {
    /// A fault that the simulator switches on to test its checkers: when compaction drops unneeded log entries, it also
    /// drops the entry after them, which may be a message.
    package static let sweepsMessages = Self(bit: 86)
}
