import Logging
internal import RoostChat
internal import RoostCore
import RoostStorageAPI

/// Gives the writes of a turn to the storage together, and retries those that a full disk has refused.
final class Writer: NodePart {
    let life: NodeLife
    private let replicas: Replicas
    /// The disk is full or read-only.
    private(set) var isFull = false
    private(set) var writes = WriteBacklog()
    private var retryAlarm = Alarm()
    private var rowsAlarm = Alarm()
    /// Internal errors already logged, at most 100.
    private var saidErrors: Set<String> = []

    init(_ life: NodeLife, _ replicas: Replicas) {
        self.life = life
        self.replicas = replicas
    }
    static func of(_ node: isolated Node) -> Writer { node.writer }

    /// Whether work in the background would hold up no other work of the storage.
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

    /// State rows share a transaction with log entries if there are any, and otherwise wait a little.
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

    /// Handles the result of a write. On `.full` the queue is full: the partition steps down and its writes are retried
    /// in order. Any other error leaves the disk in an unknown state, so the process exits.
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

    /// The state of the disk is unknown. Damaged rows were not overwritten, so the next start finds them again.
    private func writeFailed(_ error: StoreError) {
        switch error {
        case .damagedState(_, let text):
            life.fail("writing to the database: \(text); the next start rebuilds the tables")
        case .internalError(let text):
            internalError("writing to the database: \(text)")
            // Later writes would leave a gap in the log.
            life.fail("writing to the database: internal error: \(text). Nothing of it was written")
        default: storageFailed(error, doing: "writing to the database")
        }
    }

    /// Reports a bug, once per message. The caller has already failed, and the database is left alone.
    func internalError(_ line: String) {
        context.counters.internalErrors.increment()
        guard saidErrors.count < 100, saidErrors.insert(line).inserted else { return }
        context.logger.error("internal error, please report this line: \(line)")
    }
}
