import NIOCore
internal import RoostChat
internal import RoostCore
import RoostModel

/// The writes that wait for their transaction: what may enter, when the next batch is due and what is in it. Times are
/// monotonic, in nanoseconds.
struct WriteQueue: Sendable {
    /// It is boxed, because a write is large and an item is moved several times.
    indirect enum Work: Sendable {
        case write(PartitionWrite)
        case facts(NodeFacts)
    }

    struct Item: Sendable {
        var work: Work
        var urgency: PendingWrite.Urgency
        var completion: @Sendable (Result<Void, StoreError>) -> Void
        /// Nil for the node's facts.
        let partition: PartitionID?
        fileprivate let hasEntries: Bool
        fileprivate let bytes: Int
        fileprivate var queuedAt: UInt64 = 0

        init(
            _ work: Work, _ urgency: PendingWrite.Urgency = .now,
            completion: @escaping @Sendable (Result<Void, StoreError>) -> Void
        ) {
            self.work = work
            self.urgency = urgency
            self.completion = completion
            switch work {
            case .write(let write):
                (partition, hasEntries, bytes) = (write.partition, !write.entries.isEmpty, write.approximateBytes)
            case .facts: (partition, hasEntries, bytes) = (nil, false, 0)
            }
        }

        var write: PartitionWrite? {
            if case .write(let write) = work { write } else { nil }
        }
    }

    let options: ThreadedStorage.Options
    private var items = CircularBuffer<Item>()
    private(set) var bytes = 0
    private var urgent = 0
    private var waiting = 0
    /// Partitions one of whose writes was refused: all later ones are too, until `resume`.
    private var refused: Set<PartitionID> = []
    /// Permanent: the state of the disk is unknown after it.
    var fatal: StoreError?
    private var closed = false
    private var pacer = CommitPacer()
    /// When the writer will look at the queue without being woken. It is 0 while the writer is at work.
    var wakeAt: UInt64 = 0

    init(options: ThreadedStorage.Options) { self.options = options }

    var count: Int { items.count }
    var isClosed: Bool { closed }

    /// Returns the reason for a refusal, or nil if the item was queued.
    mutating func append(_ item: Item, now: UInt64) -> StoreError? {
        if closed { return .failed("the storage is shut down") }
        if let fatal { return fatal }
        var item = item
        item.queuedAt = now
        // Writes without entries are small, and often unblock the rest.
        let factor = item.hasEntries ? 1 : 2
        let isAtBound = items.count >= options.maxQueuedWrites * factor || bytes >= options.maxQueuedBytes * factor
        if let partition = item.partition, isAtBound { refused.insert(partition) }
        if isAtBound || item.partition.map({ refused.contains($0) }) == true {
            return .full("the write queue is full")
        }
        bytes += item.bytes
        urgent += item.urgency == .now ? 1 : 0
        waiting += item.urgency == .whenever ? 1 : 0
        items.append(item)
        return nil
    }

    mutating func resume(_ partition: PartitionID) { refused.remove(partition) }

    /// Nothing enters any more; what is queued is due at once.
    mutating func close() { closed = true }

    /// When the next batch is to be taken; nil while there is nothing to write.
    var dueAt: UInt64? {
        guard let first = items.first else { return nil }
        if closed || items.count >= options.maxBatchWrites || bytes >= options.maxBatchBytes { return 0 }
        if waiting == items.count { return first.queuedAt + UInt64(options.waitMilliseconds) * 1_000_000 }
        let wait: Int = urgent > 0 ? options.gatherMicroseconds : options.idleMicroseconds
        return max(first.queuedAt + UInt64(wait) * 1000, pacer.nextAt ?? 0)
    }

    /// Sets `wakeAt`. On a busy node the writer looks at its next turn anyway, which spares it being woken twice.
    mutating func planWake(by deadline: UInt64?, now: UInt64) -> UInt64? {
        wakeAt = min(dueAt ?? deadline ?? .max, pacer.nextAt.flatMap { $0 > now ? $0 : nil } ?? .max)
        return wakeAt == .max ? nil : wakeAt
    }

    /// The next writes of one transaction, in order; a save of the node's facts is alone in its own.
    mutating func takeBatch(now: UInt64) -> [Item] {
        var batch: [Item] = []
        batch.reserveCapacity(min(items.count, options.maxBatchWrites))
        var batchBytes = 0
        while let item = items.first, batch.count < options.maxBatchWrites {
            if !batch.isEmpty && (item.partition == nil || batchBytes + item.bytes > options.maxBatchBytes) { break }
            items.removeFirst()
            bytes -= item.bytes
            urgent -= item.urgency == .now ? 1 : 0
            waiting -= item.urgency == .whenever ? 1 : 0
            batchBytes += item.bytes
            batch.append(item)
            if item.partition == nil { break }
        }
        let partitions = batch.lazy.filter { $0.urgency == .now }.map(\.partition)
        if let first = partitions.first { pacer.began(at: now, isShared: partitions.contains { $0 != first }) }
        return batch
    }
}
