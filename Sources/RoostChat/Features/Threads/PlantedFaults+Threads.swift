package import RoostCore

extension PlantedFaults {
    /// Sending a reply moves its sender's mark in the main line.
    package static let replyMarksMainLine = Self(bit: 119)
    /// A deleted reply stays in its thread's counts.
    package static let deletedReplyCounts = Self(bit: 124)
    /// Each reply makes the root's sender follow again.
    package static let unfollowForgotten = Self(bit: 125)
}
