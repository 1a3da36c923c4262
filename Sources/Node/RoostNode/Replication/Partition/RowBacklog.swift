import RoostChat
import RoostStorageAPI

/// Holds the table rows that a replica's applied log entries have changed, until they are given to the writer, and the
/// callbacks that wait for them to be on disk. Each index is that of an applied entry.
///
/// *Routine* rows are those that every plain message, acknowledgement or push makes. They may be written late, because
/// the log has their contents already.
struct RowBacklog: Sendable {
    struct Waiter: Sendable {
        var index: UInt64
        var body: @Sendable (isolated Partition) -> Void
        /// Called if the replica is stopped or the disk is full. If this is nil, the waiter keeps waiting while the
        /// disk is full.
        var failed: (@Sendable (isolated Partition) -> Void)?
    }

    private static let maxRows = 1_024

    private var rows: [StateChange] = []
    /// The capacity to reserve for `rows`. It is a little more than the last batch needed, so that the array seldom has
    /// to grow.
    private var expected = 0
    private(set) var writtenIndex: UInt64
    private var submittedIndex: UInt64
    /// The last entry that has changed a row which is not routine.
    private var promptIndex: UInt64 = 0
    /// The last entry whose rows were given to the writer with a low urgency.
    private var lazyIndex: UInt64 = 0
    private var waiters: [Waiter] = []

    init(writtenThrough index: UInt64) {
        writtenIndex = index
        submittedIndex = index
    }

    /// Whether rows must go to the writer now. Routine rows otherwise wait until `RowPace` gives the replica its turn,
    /// so that more of them share each database page.
    var isDue: Bool { promptIndex > submittedIndex || rows.count >= Self.maxRows }
    var count: Int { rows.count }
    /// Whether all rows that are not on disk yet are routine.
    var lacksOnlyRoutine: Bool { writtenIndex >= promptIndex }

    mutating func add(_ changes: [StateChange], through index: UInt64, areRoutine: Bool) {
        if rows.isEmpty { rows.reserveCapacity(expected) }
        rows.append(contentsOf: changes)
        if !areRoutine { promptIndex = index }
    }

    mutating func discard() { rows = [] }

    /// Removes the waiting rows, and returns them with the urgency for their write. Returns nil if the writer already
    /// has everything up to `index`.
    mutating func take(through index: UInt64, urgent: Bool) -> (rows: [StateChange], urgency: PendingWrite.Urgency)? {
        guard index > submittedIndex else { return nil }
        submittedIndex = index
        let taken = exchange(&rows, with: [])
        expected = min(taken.count, Self.maxRows) * 9 / 8
        if urgent { return (taken, .now) }
        lazyIndex = index
        return (taken, taken.allSatisfy { if case .cursor = $0 { true } else { false } } ? .whenever : .soon)
    }

    /// Returns true if rows are queued at the writer with a low urgency, so that the caller should speed them up. It
    /// returns true only once for the same rows.
    mutating func needsHurry() -> Bool { writtenIndex < lazyIndex && exchange(&lazyIndex, with: 0) > 0 }

    mutating func add(_ waiter: Waiter) { waiters.append(waiter) }

    /// Records that the rows up to `index` are on disk. Removes and returns the waiters that were waiting for those
    /// rows.
    mutating func written(through index: UInt64) -> [Waiter] {
        writtenIndex = max(writtenIndex, index)
        return takeWaiters { $0.index <= index }
    }

    mutating func takeWaiters(where isTaken: (Waiter) -> Bool) -> [Waiter] {
        defer { waiters.removeAll(where: isTaken) }
        return waiters.filter(isTaken)
    }
}
