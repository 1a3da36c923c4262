package import RoostCore

extension PlantedFaults {
    /// The sweep also drops the entry after each dead one.
    package static let sweepsMessages = Self(bit: 86)
}
