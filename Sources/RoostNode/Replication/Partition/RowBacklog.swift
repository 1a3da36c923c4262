import RoostChat
import RoostStorageAPI

/// A replica's state rows on their way to the tables, and who waits for them. Indexes are those of applied entries.
struct RowBacklog: Sendable {
    struct Waiter: Sendable {
        var index: UInt64
        var body: @Sendable (isolated Partition) -> Void
        /// Called if the replica is retired or the disk is full. If nil, the waiter waits out a full disk.
        var failed: (@Sendable (isolated Partition) -> Void)?
    }

    private static let maxRows = 1_024

    private var rows: [StateChange] = []
    /// As many as were taken last, so that `rows` seldom has to grow.
    private var expected = 0
    private(set) var writtenIndex: UInt64
    private var submittedIndex: UInt64
    /// The last entry with a row that is not routine (see `StateChange.isRoutine`).
    private var promptIndex: UInt64 = 0
    /// The last entry whose rows were submitted for a lazy sync.
    private var lazyIndex: UInt64 = 0
    private var waiters: [Waiter] = []

    init(writtenThrough index: UInt64) {
        writtenIndex = index
        submittedIndex = index
    }

    /// Whether rows must go to the writer now. Routine rows wait for `RowPace`, and then share pages.
    var isDue: Bool { promptIndex > submittedIndex || rows.count >= Self.maxRows }
    var count: Int { rows.count }
    /// Whether the tables lack routine rows at most.
    var lacksOnlyRoutine: Bool { writtenIndex >= promptIndex }

    mutating func add(_ changes: [StateChange], through index: UInt64, areRoutine: Bool) {
        if rows.isEmpty { rows.reserveCapacity(expected) }
        rows.append(contentsOf: changes)
        if !areRoutine { promptIndex = index }
    }

    mutating func discard() { rows = [] }

    /// For the writer. Nil if it has everything through `index`.
    mutating func take(through index: UInt64, urgent: Bool) -> (rows: [StateChange], urgency: PendingWrite.Urgency)? {
        guard index > submittedIndex else { return nil }
        submittedIndex = index
        let taken = exchange(&rows, with: [])
        expected = min(taken.count, Self.maxRows) * 9 / 8
        if urgent { return (taken, .now) }
        lazyIndex = index
        return (taken, taken.allSatisfy { if case .cursor = $0 { true } else { false } } ? .whenever : .soon)
    }

    /// True once for rows that are queued at the writer, but at low urgency.
    mutating func needsHurry() -> Bool { writtenIndex < lazyIndex && exchange(&lazyIndex, with: 0) > 0 }

    mutating func add(_ waiter: Waiter) { waiters.append(waiter) }

    /// Returns those who have waited for it.
    mutating func written(through index: UInt64) -> [Waiter] {
        writtenIndex = max(writtenIndex, index)
        return takeWaiters { $0.index <= index }
    }

    mutating func takeWaiters(where isTaken: (Waiter) -> Bool) -> [Waiter] {
        defer { waiters.removeAll(where: isTaken) }
        return waiters.filter(isTaken)
    }
}
