internal import RoostCore
import RoostStorageAPI

/// Writes that are not on disk yet. Keeps each partition's writes in order, even if the storage refuses some.
struct WriteBacklog: Sendable {
    private var count: UInt64 = 0
    /// Made in this turn.
    private var gathered: [PendingWrite] = []
    /// Submitted and not answered.
    private(set) var underWay: [PartitionID: Int] = [:]
    /// How many of those the storage may not put off.
    private var urgent: Int = 0
    /// Writes refused by a full queue, and all later writes of the same partition.
    private var stalled: [PartitionID: [PendingWrite]] = [:]

    var isEmpty: Bool { gathered.isEmpty }
    var awaitsDisk: Bool { urgent > 0 }
    var stalledPartitions: [PartitionID] { stalled.keys.sorted() }

    mutating func add(_ write: PendingWrite) {
        count += 1
        var write = write
        write.number = count
        if stalled[write.partition] != nil {
            stalled[write.partition]?.append(write)
        } else {
            gathered.append(write)
        }
    }

    mutating func take() -> [PendingWrite] {
        for write in gathered { underWay[write.partition, default: 0] += 1 }
        urgent += gathered.count { $0.urgency != .whenever }
        return exchange(&gathered, with: [])
    }

    /// Call for both success and failure.
    mutating func answered(_ write: PendingWrite) {
        underWay[write.partition, default: 1] -= 1
        if write.urgency != .whenever { urgent -= 1 }
    }

    /// Returns true if this stalls the partition.
    mutating func refused(_ write: PendingWrite) -> Bool {
        defer { stalled[write.partition, default: []].append(write) }
        return stalled[write.partition] == nil
    }

    /// Requeues the partition's refused writes, and calls `whenThrough` when the last is on disk. Returns false while
    /// other writes are unanswered, because refusals can arrive out of order.
    mutating func retry(_ partition: PartitionID, whenThrough: @escaping @Sendable () -> Void) -> Bool {
        guard underWay[partition, default: 0] == 0, var writes = stalled.removeValue(forKey: partition) else {
            return false
        }
        // Include writes made before the refusal arrived.
        writes += gathered.filter { $0.partition == partition }
        gathered.removeAll { $0.partition == partition }
        writes.sort { $0.number < $1.number }
        if let last = writes.indices.last {
            let completion = writes[last].completion
            writes[last].completion = {
                completion($0)
                whenThrough()
            }
            writes[last].urgency = .now
        }
        gathered += writes
        return true
    }
}

extension PendingWrite {
    fileprivate var partition: PartitionID { write.partition }
}
