import Logging
internal import RoostChat
internal import RoostCore
import RoostStorageAPI

/// Gathers the writes of one turn of the event loop, and gives them to the storage together. Retries the writes that a
/// full disk has refused.
final class Writer: NodePart {
    let life: NodeLife
    private let replicas: Replicas
    /// Whether the disk is full or read-only.
    private(set) var isFull = false
    private(set) var writes = WriteBacklog()
    private var retryAlarm = Alarm()
    private var rowsAlarm = Alarm()
    /// The internal errors that have been logged already, at most 100.
    private var saidErrors: Set<String> = []

    init(_ life: NodeLife, _ replicas: Replicas) {
        self.life = life
        self.replicas = replicas
    }
    static func of(_ node: isolated Node) -> Writer { node.writer }

    /// Whether the storage is idle enough that background work would not delay other reads and writes.
    var hasTimeToSpare: Bool {
        let load = context.storage.metrics()
        return !isFull && load.queuedReads == 0 && load.queuedWrites < 64
    }

    /// Calls `completion` once the write is synced. If its outcome is unknown, the process exits instead.
    func write(
        _ write: PartitionWrite, _ urgency: PendingWrite.Urgency, completion: @escaping @Sendable () -> Void
    ) {
        writes.add(PendingWrite(write, urgency) { _ in completion() })
        if !writes.isEmpty { life.needTurn() }
    }

    /// Gives the gathered writes to the storage. Changed table rows that are due join the same transaction. If there
    /// are no other writes, those rows wait for the timer of `scheduleRows`.
    func submit() {
        guard !writes.isEmpty else { return }
        replicas.flushRows()
        let node = life.handle
        context.storage.submit(
            writes.take().map { made in
                var write = made
                write.completion = { result in node.onCore { $0.writer.written(made, result) } }
                return write
            })
    }

    func scheduleRows() {
        guard replicas.hasRowsDue, !rowsAlarm.isSet else { return }
        let ring = callback {
            $0.rowsAlarm.hasRung()
            $0.replicas.flushRows()
            $0.submit()
        }
        rowsAlarm.set(now + 20_000_000, context.clock, ring)
    }

    func stop() {
        retryAlarm.cancel()
        rowsAlarm.cancel()
    }

    // MARK: Failures

    /// Called when the disk fills up or has space again. While it is full, writes wait and leadership moves away; reads
    /// and deliveries continue.
    func stalled(_ error: StoreError?) {
        isFull = error != nil
        if case .full(let detail)? = error {
            context.logger.error(
                "writing to the database: no space (\(detail)); until there is, this node leads nothing and accepts no entries"
            )
        } else {
            context.logger.notice("writing to the database: there is space again")
        }
        for partition in replicas.all {
            partition.onCore { partition in
                if error == nil { partition.receive(.storageAvailable) } else { partition.storageFull() }
            }
        }
        report { $0.reviewFitness() }
    }

    /// Handles the result of a write. The error `.full` means that the storage's queue is full: the partition's leader
    /// steps down, and its writes are retried in order. Any other error leaves the disk in an unknown state, so the
    /// process exits.
    private func written(_ write: PendingWrite, _ result: Result<Void, StoreError>) {
        writes.answered(write)
        switch result {
        case .success: write.completion(result)
        case .failure where context.configuration.planted.contains(.ignoresFailedSync): write.completion(.success(()))
        case .failure(let error):
            guard case .full = error else { return writeFailed(error) }
            storageFailed(error, doing: "writing to the database")
            guard !life.hasFailed else { return }
            if writes.refused(write) {
                replicas[write.write.partition]?.onCore { $0.receive(.storageFull) }
            }
            scheduleRetry()
        }
    }

    private func scheduleRetry() { retryAlarm.set(now + 1_000_000_000, context.clock, callback { $0.retry() }) }

    private func retry() {
        retryAlarm.hasRung()
        for partition in writes.stalledPartitions {
            let through = callback { $0.replicas[partition]?.onCore { $0.receive(.storageAvailable) } }
            if writes.retry(partition, whenThrough: through) {
                context.storage.resume(partition)
            } else {
                scheduleRetry()
            }
        }
        if !writes.isEmpty { life.needTurn() }
    }

    /// Ends the process after a failed write, because the state of the disk is unknown. Damaged rows were not
    /// overwritten, so the next start finds them again.
    private func writeFailed(_ error: StoreError) {
        switch error {
        case .damagedState(_, let text):
            life.fail("writing to the database: \(text); the next start rebuilds the tables")
        case .internalError(let text):
            internalError("writing to the database: \(text)")
            // The process must end, because later writes would leave a gap in the log.
            life.fail("writing to the database: internal error: \(text). Nothing of it was written")
        default: storageFailed(error, doing: "writing to the database")
        }
    }

    /// Logs a bug, once for each distinct line. The operation that met the bug has already failed, and the database is
    /// left as it is.
    func internalError(_ line: String) {
        context.counters.internalErrors.increment()
        guard saidErrors.count < 100, saidErrors.insert(line).inserted else { return }
        context.logger.error("internal error, please report this line: \(line)")
    }
}
