package import RoostCore

/// Deliberate bugs in threads, which a simulation can turn on to prove that it notices them.
extension PlantedFaults {
    /// Sending a reply in a thread also moves its sender's read mark for the messages outside threads.
    package static let replyMarksMainLine = Self(bit: 119)
    /// A deleted reply stays in its thread's counts.
    package static let deletedReplyCounts = Self(bit: 124)
    /// Each reply makes the sender of the thread's first message follow the thread again, even if they have unfollowed
    /// it.
    package static let unfollowForgotten = Self(bit: 125)
}
