package import RoostChat
package import RoostCore

/// A write on its way to the disk.
package struct PendingWrite: Sendable {
    package enum Urgency: Sendable {
        case now
        /// Waits up to 50 ms to share a transaction.
        case soon
        /// Waits up to 5 s for another write to cause a sync.
        case whenever
    }

    package var write: PartitionWrite
    package var urgency: Urgency
    /// Assigned by the caller, to keep a partition's writes in order.
    package var number: UInt64 = 0
    /// Success means synced.
    package var completion: @Sendable (Result<Void, StoreError>) -> Void
    package init(
        _ write: PartitionWrite, _ urgency: Urgency,
        completion: @escaping @Sendable (Result<Void, StoreError>) -> Void
    ) {
        (self.write, self.urgency, self.completion) = (write, urgency, completion)
    }
}

/// Non-blocking access to a node's database. Completions run on the core executor in submission order, except refusals,
/// which come at once. `ThreadedStorage` implements it in production; the simulator has its own.
package protocol Storage: AnyObject, Sendable {
    /// For synchronous lookups by key only (`knownMessage`, `lookUp`), and for loading before the node runs.
    var store: any NodeStore { get }

    /// Queues writes, to be batched into transactions.
    ///
    /// While the disk is full they wait, and `onStall` is called. `.full` means that the queue is full. All later
    /// writes for that partition are then refused until `resume`, so that its log gets no gap. After `.failed` or
    /// `.corrupt`, every write is refused.
    func submit(_ writes: [PendingWrite])

    /// After `.full`: the caller submits again, from the first write of this partition that was refused.
    func resume(_ partition: PartitionID)

    /// `handler` is called on the core executor: with the reason when writes start to wait for space, and with nil when
    /// they resume. Set it before the first write.
    func onStall(_ handler: @escaping @Sendable (StoreError?) -> Void)

    /// Runs in order with other writes, in a separate transaction. Fails with `.full` if the disk is full.
    func saveFacts(_ facts: NodeFacts, completion: @escaping @Sendable (Result<Void, StoreError>) -> Void)

    /// Runs `job` on a thread where it may block. Keep it short. Reads are not ordered with each other or with writes.
    /// - Parameter user: whom the read is for; users take turns. Nil for the node itself, and `.everybody` for its
    ///   long jobs, such as snapshots. These two wait for no user.
    func read<T: Sendable>(
        for user: UserID?, _ job: @escaping @Sendable (any NodeStore) throws(StoreError) -> T,
        completion: @escaping @Sendable (Result<T, StoreError>) -> Void)

    func metrics() -> StorageMetrics

    /// Writes what is queued, finishes the reads, then closes the database. What is submitted from now on is refused.
    func shutdown(completion: @escaping @Sendable () -> Void)
}

extension Storage {
    package func submit(
        _ write: PartitionWrite, _ urgency: PendingWrite.Urgency = .now,
        completion: @escaping @Sendable (Result<Void, StoreError>) -> Void
    ) {
        submit([PendingWrite(write, urgency, completion: completion)])
    }

    /// For the node itself.
    package func read<T: Sendable>(
        _ job: @escaping @Sendable (any NodeStore) throws(StoreError) -> T,
        completion: @escaping @Sendable (Result<T, StoreError>) -> Void
    ) {
        read(for: nil, job, completion: completion)
    }

    /// For an implementation whose queue and disk are never full.
    package func resume(_ partition: PartitionID) {}
    package func onStall(_ handler: @escaping @Sendable (StoreError?) -> Void) {}
}

/// Counts since the start, and what is queued now.
package struct StorageMetrics: Sendable, Equatable {
    package var commits: UInt64 = 0
    package var failedCommits: UInt64 = 0
    /// Log entries committed, and the bytes of their payloads.
    package var entries: UInt64 = 0
    package var entryBytes: UInt64 = 0
    /// Writes refused because the queue was at its bound or an earlier write had failed.
    package var refused: UInt64 = 0
    /// Writes wait for space on the disk.
    package var stalled = false
    package var reads: UInt64 = 0
    /// Writes per transaction.
    package var batchSize = StorageHistogram(bounds: [1, 2, 5, 10, 20, 50, 100, 200, 500, 1000])
    /// Seconds that a transaction took with its sync.
    package var commitSeconds = StorageHistogram(
        bounds: [0.0005, 0.001, 0.002, 0.005, 0.01, 0.025, 0.05, 0.1, 0.25, 0.5, 1, 5])
    package var queuedWrites = 0
    package var queuedBytes = 0
    package var queuedReads = 0
    /// Reads that are queued or running.
    package var openReads: Int = 0
    package init() {}
}

package struct StorageHistogram: Sendable, Equatable {
    /// Upper bounds of the buckets, inclusive, ascending.
    package let bounds: [Double]
    /// Not cumulative. The extra last element counts values above all bounds.
    package private(set) var counts: [UInt64]
    package private(set) var sum: Double = 0
    package var count: UInt64 { counts.reduce(0, +) }

    package init(bounds: [Double]) {
        self.bounds = bounds
        counts = [UInt64](repeating: 0, count: bounds.count + 1)
    }

    package mutating func record(_ value: Double) {
        counts[bounds.firstIndex { value <= $0 } ?? bounds.count] += 1
        sum += value
    }
}
