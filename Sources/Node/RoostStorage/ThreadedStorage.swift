import Foundation
import NIOCore
package import RoostChat
package import RoostCore
internal import RoostModel
internal import RoostSystem
import Synchronization

/// The production storage: one writer thread and a few reader threads, outside the cooperative pool. Those that read for
/// users give way to other threads. The node's own reads have theirs, so that indexing and refills keep up under load.
///
/// The writer commits everything queued in one transaction. The next batch builds up during the sync, so batches grow
/// with load and an idle node does not wait. All queues are bounded.
///
/// Its threads keep it alive until `shutdown`.
package final class ThreadedStorage: Storage {
    package struct Options: Sendable {
        /// Threads that read for users.
        package var readers = 2
        /// Most writes and bytes in one transaction.
        package var maxBatchWrites = 1000
        package var maxBatchBytes = 8 << 20
        /// Writes with log entries are refused above these limits, other writes above twice as much. The partition's
        /// leader then steps down, and the writes are tried again after a second.
        package var maxQueuedWrites = 100_000
        package var maxQueuedBytes = 64 << 20
        /// The most reads of users that may wait. The node's own reads have a queue of twice that size. Further reads
        /// fail as `unavailable`.
        package var maxQueuedReads = 10_000
        /// How long an urgent write waits for more before its transaction begins.
        package var gatherMicroseconds = 0
        /// The wait if no write is urgent.
        package var idleMicroseconds = 50_000
        /// The wait if every write is `.whenever`.
        package var waitMilliseconds = 5_000
        /// While the disk is full a batch is tried again this often. Also the pause between steps of tidying and wiping.
        package var retryMilliseconds = 250
        /// After so long without a write, the store is tidied.
        package var quietMilliseconds = 5_000
        /// So long after a write a wipe begins, however busy the store is. It is finished after as long again.
        package var wipeMilliseconds = 10_000
        package init() {}
    }

    /// Threads that read for the node itself. A long job leaves one of them free.
    package static let ownReaders = 2

    package let store: any NodeStore
    private let options: Options
    /// Runs a closure on the core executor, in order.
    private let post: @Sendable (@escaping @Sendable () -> Void) -> Void
    private let writes: Monitor<WriteQueue>
    private let ownReads: ReadQueue
    private let usersReads: ReadQueue
    private let runningReads = Atomic<Int>(0)
    /// `metrics()` adds the queue lengths.
    private let counted = Mutex(StorageMetrics())
    private let stallHandler = Mutex<@Sendable (StoreError?) -> Void> { _ in }
    private struct Ending: Sendable {
        var threads: Int
        var completions: [@Sendable () -> Void] = []
    }
    private let ending: Mutex<Ending>

    package init(
        store: any NodeStore, options: Options = Options(),
        post: @escaping @Sendable (@escaping @Sendable () -> Void) -> Void
    ) {
        self.store = store
        self.options = options
        self.post = post
        writes = Monitor(WriteQueue(options: options))
        ownReads = ReadQueue(capacity: 2 * options.maxQueuedReads)
        usersReads = ReadQueue(capacity: options.maxQueuedReads)
        let readers = max(1, options.readers)
        ending = Mutex(Ending(threads: 1 + Self.ownReaders + readers))
        start("roost-writer") { $0.runWriter() }
        for _ in 0..<Self.ownReaders { start("roost-reader") { $0.serve($0.ownReads) } }
        for _ in 0..<readers {
            start("roost-reader") {
                Scheduling.giveWay()
                $0.serve($0.usersReads)
            }
        }
    }

    package func submit(_ writes: [PendingWrite]) {
        enqueue(writes.map { WriteQueue.Item(.write($0.write), $0.urgency, completion: $0.completion) })
    }

    package func saveFacts(
        _ facts: NodeFacts, completion: @escaping @Sendable (Result<Void, StoreError>) -> Void
    ) {
        enqueue([WriteQueue.Item(.facts(facts), completion: completion)])
    }

    package func resume(_ partition: PartitionID) { writes.withLock { $0.resume(partition) } }

    package func onStall(_ handler: @escaping @Sendable (StoreError?) -> Void) {
        stallHandler.withLock { $0 = handler }
    }

    package func read<T: Sendable>(
        for user: UserID?, _ job: @escaping @Sendable (any NodeStore) throws(StoreError) -> T,
        completion: @escaping @Sendable (Result<T, StoreError>) -> Void
    ) {
        let read: ReadQueue.Job = { store in
            let result: Result<T, StoreError>
            do throws(StoreError) { result = .success(try job(store)) } catch { result = .failure(error) }
            return { completion(result) }
        }
        let queue = user == nil || user == .everybody ? ownReads : usersReads
        guard let refusal = queue.append(read, for: user) else { return }
        post { completion(.failure(refusal)) }
    }

    package func metrics() -> StorageMetrics {
        var metrics = counted.withLock { $0 }
        writes.withLock { queue in
            metrics.queuedWrites = queue.count
            metrics.queuedBytes = queue.bytes
        }
        metrics.queuedReads = ownReads.count + usersReads.count
        metrics.openReads = metrics.queuedReads + runningReads.load(ordering: .relaxed)
        return metrics
    }

    package func shutdown(completion: @escaping @Sendable () -> Void) {
        let isOver = ending.withLock { ending in
            if ending.threads > 0 { ending.completions.append(completion) }
            return ending.threads == 0
        }
        if isOver { return post(completion) }
        writes.withLock { $0.close() }
        writes.broadcast()
        ownReads.close()
        usersReads.close()
    }

    private func enqueue(_ items: [WriteQueue.Item]) {
        let now = Monotonic.now()
        var refusals: [(WriteQueue.Item, StoreError)] = []
        let isDueEarlier = writes.withLock { queue in
            for item in items {
                if let error = queue.append(item, now: now) { refusals.append((item, error)) }
            }
            guard let due = queue.dueAt, due < queue.wakeAt else { return false }
            queue.wakeAt = 0
            return true
        }
        if isDueEarlier { writes.signal() }
        guard !refusals.isEmpty else { return }
        counted.withLock { $0.refused += UInt64(refusals.count) }
        let refused = refusals
        post { for (item, error) in refused { item.completion(.failure(error)) } }
    }
}

extension ThreadedStorage {
    private func start(_ name: String, _ body: @escaping @Sendable (ThreadedStorage) -> Void) {
        let thread = Thread { body(self) }
        thread.name = name
        thread.stackSize = 4 << 20
        thread.start()
    }

    private func runWriter() {
        Scheduling.preferShortTurns()
        func after(_ milliseconds: Int) -> UInt64 { Monotonic.now() + UInt64(milliseconds) * 1_000_000 }
        var tidyAt: UInt64? = after(options.quietMilliseconds)
        var wipes = WipeSchedule(options: options)
        while let batch = nextBatch(until: wipes.dueAt.map { min($0, tidyAt ?? .max) } ?? tidyAt) {
            if !batch.isEmpty {
                write(batch)
                // If this or tidying has failed for good, the next commit says so.
                try? store.checkpoint()
                tidyAt = after(options.quietMilliseconds)
                wipes.committed(now: Monotonic.now())
            } else if tidyAt ?? .max <= Monotonic.now() {
                tidyAt = (try? store.tidy()) == true ? after(options.retryMilliseconds) : nil
            }
            wipes.step(in: store, now: Monotonic.now)
        }
        threadEnded()
    }

    /// Empty if nothing is queued at the deadline, and nil after the shutdown.
    private func nextBatch(until deadline: UInt64?) -> [WriteQueue.Item]? {
        writes.wait { queue in
            let now: UInt64 = Monotonic.now()
            queue.wakeAt = 0
            if queue.isClosed, queue.dueAt == nil { return .done(nil) }
            if queue.dueAt ?? deadline ?? .max <= now { return .done(queue.takeBatch(now: now)) }
            return .wait(until: queue.planWake(by: deadline, now: now))
        }
    }

    private func write(_ batch: [WriteQueue.Item]) {
        let outcome = commitWhenThereIsSpace(batch)
        // Partition writes fail only when they cannot be retried, and then no later write may succeed.
        if case .failure(let error) = outcome, batch.first?.partition != nil || !error.isFull {
            writes.withLock { $0.fatal = $0.fatal ?? error }
        }
        post { for item in batch { item.completion(outcome) } }
    }

    /// Tries until the disk is not full, or the storage is shut down. Nothing overtakes the batch meanwhile.
    private func commitWhenThereIsSpace(_ batch: [WriteQueue.Item]) -> Result<Void, StoreError> {
        var isStalled = false
        defer { if isStalled { setStalled(nil) } }
        while true {
            let outcome = commit(batch)
            guard case .failure(.full(let reason)) = outcome, batch.first?.partition != nil else { return outcome }
            if !isStalled { setStalled(.full(reason)) }
            isStalled = true
            let retryAt = Monotonic.now() + UInt64(options.retryMilliseconds) * 1_000_000
            let isClosed = writes.wait { queue in
                if queue.isClosed { return .done(true) }
                return Monotonic.now() >= retryAt ? .done(false) : .wait(until: retryAt)
            }
            if isClosed { return outcome }
        }
    }

    private func setStalled(_ reason: StoreError?) {
        counted.withLock { $0.stalled = reason != nil }
        let handler = stallHandler.withLock { $0 }
        post { handler(reason) }
    }

    private func commit(_ items: [WriteQueue.Item]) -> Result<Void, StoreError> {
        if let fatal = writes.withLock({ $0.fatal }) { return .failure(fatal) }
        let start = Monotonic.now()
        let outcome: Result<Void, StoreError>
        do throws(StoreError) {
            if case .facts(let facts) = items.first?.work {
                try store.saveFacts(facts)
            } else {
                try store.commit(items.compactMap(\.write))
            }
            outcome = .success(())
        } catch {
            outcome = .failure(error)
        }
        count(items, outcome, nanoseconds: Monotonic.now() - start)
        return outcome
    }

    private func count(_ items: [WriteQueue.Item], _ outcome: Result<Void, StoreError>, nanoseconds: UInt64) {
        counted.withLock { metrics in
            guard case .success = outcome else {
                metrics.failedCommits += 1
                return
            }
            metrics.commits += 1
            metrics.batchSize.record(Double(items.count))
            metrics.commitSeconds.record(Double(nanoseconds) / 1e9)
            for item in items {
                guard case .write(let write) = item.work else { continue }
                for entry in write.entries {
                    metrics.entries += 1
                    metrics.entryBytes += UInt64(entry.payload.readableBytes)
                }
            }
        }
    }

    private func serve(_ queue: ReadQueue) {
        while let job = queue.next() {
            runningReads.add(1, ordering: .relaxed)
            let completion = job(store)
            runningReads.subtract(1, ordering: .relaxed)
            counted.withLock { $0.reads += 1 }
            post(completion)
        }
        threadEnded()
    }

    /// The last one closes the database.
    private func threadEnded() {
        let isLast = ending.withLock { ending in
            if ending.threads == 1 { return true }
            ending.threads -= 1
            return false
        }
        guard isLast else { return }
        // Everything that was confirmed is synced: a failure to close loses nothing.
        try? store.close()
        let completions = ending.withLock { ending in
            ending.threads = 0
            defer { ending.completions = [] }
            return ending.completions
        }
        for completion in completions { post(completion) }
    }
}
