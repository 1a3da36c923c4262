import RoostChat
import RoostCore

/// The partitions that a session subscribes to, and which of their leaders have said what is unread.
struct SessionPartitions: Sendable {
    private(set) var all: PartitionSet
    /// The session began with these partitions, and their leaders have not answered yet.
    private(set) var unanswered: PartitionSet
    /// These partitions have answered at least once, so their streams have carried the session's news since.
    private(set) var answered = PartitionSet()
    /// Some partition has had no leader for too long, so the session has opened without it.
    private(set) var isLate = false

    init(_ partitions: PartitionSet) {
        all = partitions
        unanswered = partitions
    }

    mutating func add(_ partitions: [PartitionID]) { for partition in partitions { all[partition] = true } }

    /// Returns true if the session has waited only for this partition.
    mutating func noteAnswer(of partition: PartitionID) -> Bool {
        answered[partition] = true
        return exchange(&unanswered[partition], with: false) && unanswered.isEmpty
    }

    /// Returns false if no partition is missing.
    mutating func stopWaiting() -> Bool {
        guard !unanswered.isEmpty else { return false }
        isLate = true
        return true
    }
}
