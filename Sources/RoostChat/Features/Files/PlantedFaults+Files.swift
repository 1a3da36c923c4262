package import RoostCore

extension PlantedFaults {
    /// A file is released while the message that names it may still be on its way.
    package static let unsentFilesReleased = Self(bit: 58)
}
