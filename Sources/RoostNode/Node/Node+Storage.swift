import Logging
internal import RoostCore
import RoostModel
import RoostStorage

extension Node {
    /// Called when the disk fills up or has space again. While it is full, writes wait and leadership moves away; reads
    /// and deliveries continue.
    func storageStalled(_ error: StoreError?) {
        disk.isFull = error != nil
        if case .full(let detail)? = error {
            context.logger.error(
                "writing to the database: no space (\(detail)); until there is, this node leads nothing and accepts no entries"
            )
        } else {
            context.logger.notice("writing to the database: there is space again")
        }
        for partition in sortedPartitions {
            partition.onCore { partition in
                if error == nil { partition.receive(.storageAvailable) } else { partition.storageFull() }
            }
        }
        tellFitness()
    }

    /// Handles the result of a write. On `.full` the queue is full: the partition steps down and its writes are retried
    /// in order. Any other error leaves the disk in an unknown state, so the process exits.
    func written(_ write: PendingWrite, _ result: Result<Void, StoreError>) {
        writes.answered(write)
        switch result {
        case .success: write.completion(result)
        case .failure where configuration.planted.contains(.ignoresFailedSync): write.completion(.success(()))
        case .failure(let error):
            guard case .full = error else { return writeFailed(error) }
            storageFailed(error, doing: "writing to the database")
            guard failure == nil else { return }
            if writes.refused(write) {
                partitions[write.write.partition]?.onCore { $0.receive(.storageFull) }
            }
            scheduleRetry()
        }
    }

    private func scheduleRetry() {
        retryAlarm.set(context.clock.now() + 1_000_000_000, context.clock) { [weak self] in
            self?.onCore {
                $0.retryAlarm.hasRung()
                $0.retryWrites()
            }
        }
    }

    private func retryWrites() {
        for partition in writes.stalledPartitions {
            let isRetried = writes.retry(partition) { [weak self] in
                self?.onCore { node in node.partitions[partition]?.onCore { $0.receive(.storageAvailable) } }
            }
            if isRetried { context.storage.resume(partition) } else { scheduleRetry() }
        }
        if !writes.isEmpty { needTurn() }
    }

    /// The state of the disk is unknown. Damaged rows were not overwritten, so the next start finds them again.
    private func writeFailed(_ error: StoreError) {
        switch error {
        case .damagedState(_, let text):
            fail("writing to the database: \(text); the next start rebuilds the tables from the log")
        case .internalError(let text):
            internalError("writing to the database: \(text)")
            // Later writes would leave a gap in the log.
            fail("writing to the database: internal error: \(text). Nothing of it was written")
        default: storageFailed(error, doing: "writing to the database")
        }
    }

    /// Handles the failure of a read or a retryable write. Repairs damage if possible, and exits otherwise.
    func storageFailed(_ error: StoreError, doing what: String) {
        switch error {
        case .full(let detail): context.logger.warning("\(what): \(detail); trying again")
        case .damagedEntry(let damage): damaged(damage)
        case .damagedState(let partition, let text): rebuildState(of: partition, because: text)
        case .corrupt(let detail): condemn("\(what): \(detail)")
        case .internalError(let detail): internalError("\(what): \(detail)")
        case .failed(let detail):
            fail("\(what): \(detail). The state of the disk is unknown: check the disk, then start this node again")
        }
    }

    /// Reports a bug, once per message. The caller has already failed, and the database is left alone.
    func internalError(_ line: String) {
        context.counters.internalErrors.increment()
        guard disk.saidErrors.count < 100, disk.saidErrors.insert(line).inserted else { return }
        context.logger.error("internal error, please report this line: \(line)")
    }

    func storageFamilies(_ metrics: StorageMetrics) -> [MetricsView.Family] {
        func histogram(_ name: String, _ help: String, _ histogram: StorageHistogram) -> MetricsView.Family {
            var samples: [MetricsView.Sample] = []
            var total: UInt64 = 0
            for (index, count) in histogram.counts.enumerated() {
                total += count
                let bound = index < histogram.bounds.count ? "\(histogram.bounds[index])" : "+Inf"
                samples.append(.init(suffix: "_bucket", labels: [("le", bound)], value: Double(total)))
            }
            samples.append(.init(suffix: "_sum", value: histogram.sum))
            samples.append(.init(suffix: "_count", value: Double(total)))
            return MetricsView.Family(name: name, help: help, kind: .histogram, samples: samples)
        }
        return [
            histogram("roost_commit_batch_writes", "Writes gathered in one transaction.", metrics.batchSize),
            histogram("roost_commit_seconds", "Time of a transaction with its sync.", metrics.commitSeconds),
            .counter("roost_log_entries_total", "Log entries committed to disk here.", metrics.entries),
            .counter(
                "roost_log_bytes_total", "Payload bytes of the log entries committed to disk here.", metrics.entryBytes),
            .counter("roost_commit_failures_total", "Transactions that failed.", metrics.failedCommits),
            .gauge("roost_storage_queue_writes", "Writes waiting.", Double(metrics.queuedWrites)),
            .gauge("roost_storage_queue_bytes", "Bytes waiting to be written.", Double(metrics.queuedBytes)),
            .gauge("roost_storage_queue_reads", "Reads waiting.", Double(metrics.queuedReads)),
        ] + damageFamilies() + retentionFamilies() + cacheFamilies
    }
}
