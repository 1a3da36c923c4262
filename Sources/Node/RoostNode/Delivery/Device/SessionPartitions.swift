import RoostChat
import RoostCore

/// The partitions that a session subscribes to, and which of their leaders have responded with the user's unread
/// conversations.
struct SessionPartitions: Sendable {
    private(set) var all: PartitionSet
    /// The partitions that the session began with, and whose leaders have not responded yet.
    private(set) var unanswered: PartitionSet
    /// The partitions whose leaders have responded at least once. Since then, they have been sending the session news
    /// such as receipts and changed profiles.
    private(set) var answered = PartitionSet()
    /// Whether the session has stopped waiting for some partition, because that partition had no leader for too long.
    private(set) var isLate = false

    init(_ partitions: PartitionSet) {
        all = partitions
        unanswered = partitions
    }

    mutating func add(_ partitions: [PartitionID]) { for partition in partitions { all[partition] = true } }

    /// Records that a partition's leader has responded. Returns true if it was the last partition that the session was
    /// waiting for.
    mutating func noteAnswer(of partition: PartitionID) -> Bool {
        answered[partition] = true
        return exchange(&unanswered[partition], with: false) && unanswered.isEmpty
    }

    /// Marks the session as late if some partition has not responded yet. Returns false if all have responded.
    mutating func stopWaiting() -> Bool {
        guard !unanswered.isEmpty else { return false }
        isLate = true
        return true
    }
}
