internal import RoostChat
internal import RoostCore
internal import RoostModel

/// What a node has to do about one file, given its record and the copy on the disk. The most urgent comes first.
enum FileChore: Comparable {
    /// Delete the copy.
    case delete
    /// The leader's part of a removal: delete the object in the bucket, then the record.
    case forget
    case fetch
    /// Delete the copy once the file is everywhere it belongs.
    case handOver
    case scrub

    struct Role {
        var isHolder: Bool
        /// Whether this node ends removals. The leader does, unless it must leave the bucket alone.
        var forgets: Bool
        var usesBucket: Bool
        /// Copies that were last checked before this time are scrubbed; UNIX seconds.
        var scrubsBefore: Int
    }

    static func all(for record: FileRecord?, copy: FileDirectory.Copy?, isDamaged: Bool, as role: Role) -> [FileChore] {
        guard let record, record.stage != .removed else {
            return (copy != nil ? [.delete] : []) + (record != nil && role.forgets ? [.forget] : [])
        }
        // Until a file is stored, its upload is in charge of it.
        guard record.stage == .stored else { return [] }
        guard role.isHolder, !role.usesBucket else { return copy != nil ? [.handOver] : [] }
        guard let copy, copy.size == record.size, !isDamaged else { return [.fetch] }
        return copy.checkedAt < role.scrubsBefore ? [.scrub] : []
    }
}

/// Which files to look at, and when. Times are nanoseconds of the node's clock.
struct FileAgenda {
    struct Survey: Equatable {
        var partition: PartitionID
        /// Nil: all of the partition.
        var files: [FileID]?
    }

    private struct Entry {
        var changed: Set<FileID> = []
        var dueAt: UInt64 = 0
        var retryDelay = FileAgenda.firstRetry
        var missing = 0
        /// The last full survey left nothing undone, and nothing has failed since.
        var isSettled = false
        var isUnderWay = false
    }

    private static let firstRetry: UInt64 = 1_000_000_000
    private static let longestRetry: UInt64 = 60_000_000_000

    private var entries: [PartitionID: Entry] = [:]
    private var ringVersion: UInt64?

    /// The number of missing files of each partition.
    var missing: [Int] { entries.values.map(\.missing) }

    mutating func note(_ file: FileID, in partition: PartitionID) {
        if entries[partition, default: Entry()].changed.count < FilesRead.limit {
            entries[partition, default: Entry()].changed.insert(file)
        } else {
            entries[partition]?.dueAt = 0
        }
    }

    /// Each survey must be ended with `finish`. With a new ring, all partitions are due.
    mutating func begin(partitions: Int, ring version: UInt64, now: UInt64) -> [Survey] {
        defer { ringVersion = version }
        return (0..<partitions).compactMap { number in
            let partition = PartitionID(UInt16(number))
            var entry = entries[partition] ?? Entry()
            let isDue = entry.dueAt <= now || version != ringVersion
            guard isDue || !entry.changed.isEmpty else { return nil }
            let survey = Survey(partition: partition, files: isDue ? nil : entry.changed.sorted())
            (entry.changed, entry.isUnderWay) = ([], true)
            if isDue { entry.dueAt = .max }
            entries[partition] = entry
            return survey
        }
    }

    mutating func found(missing count: Int, by survey: Survey) {
        if survey.files == nil { entries[survey.partition]?.missing = count }
    }

    /// What is left undone is found again by a full survey, after a delay that doubles unless there was progress.
    mutating func finish(_ survey: Survey, isDone: Bool, madeProgress: Bool, now: UInt64, interval: UInt64) {
        guard var entry = entries[survey.partition] else { return }
        entry.isUnderWay = false
        if survey.files == nil, isDone || madeProgress { entry.retryDelay = Self.firstRetry }
        if !isDone {
            entry.isSettled = false
            entry.dueAt = min(entry.dueAt, now + min(entry.retryDelay, interval))
            entry.retryDelay = min(2 * entry.retryDelay, Self.longestRetry)
        } else if survey.files == nil {
            (entry.isSettled, entry.missing) = (true, 0)
            entry.dueAt = min(entry.dueAt, now + interval)
        }
        entries[survey.partition] = entry
    }

    func hasHandedOver(ring version: UInt64) -> Bool {
        version == ringVersion && entries.values.allSatisfy { $0.isSettled && !$0.isUnderWay && $0.changed.isEmpty }
    }
}
