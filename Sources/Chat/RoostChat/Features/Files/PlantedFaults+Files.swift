package import RoostCore

/// A deliberate bug in the handling of files, which the simulator must detect.
extension PlantedFaults {
    /// A file is released for removal while the message that attaches it may still be on its way.
    package static let unsentFilesReleased = Self(bit: 58)
}
