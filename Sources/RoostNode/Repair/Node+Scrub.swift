import Logging
internal import RoostCore
import RoostModel
import RoostStorage

/// This node's own disk, and what is done on it in the background.
struct DiskState {
    /// It is full or read-only.
    var isFull = false
    /// The size of the database at the last scrub step.
    var bytes: UInt64 = 0
    var scrubber: Scrubber
    /// Messages are being indexed for searches.
    var isIndexing = false
    /// Partitions whose search index is due for an update.
    var unindexed = UniqueQueue<PartitionID>()
    /// Names may still be filed by the rules of an older version, and no step that renews them is under way.
    var mayRenewNames = true
    /// What was last announced to the other nodes.
    var unfitness = Unfitness()
    /// Internal errors already logged, at most 100.
    var saidErrors: Set<String> = []
}

/// Scrubbing: slowly reads every row, to find damage in rarely read data before a second copy is lost too.
extension Node {
    /// Runs once a second, unless storage is busy.
    func scrubOn() {
        let load = context.storage.metrics()
        guard !disk.isFull, load.queuedReads == 0, load.queuedWrites < 64, record != nil else { return }
        guard let step = disk.scrubber.nextStep(wall: context.clock.wall(), size: disk.bytes) else { return }
        readStorage({ (store: any NodeStore) throws(StoreError) -> (ScrubStep, UInt64) in
            var found = try store.scrub(step.place, limit: step.limit, maxBytes: Scrubber.maxBytes)
            // An empty table is not worth a second.
            while found.rows == 0, found.isClean, let next = found.next {
                found = try store.scrub(next, limit: step.limit, maxBytes: Scrubber.maxBytes)
            }
            return (found, try store.size())
        }) { node, result in
            let wall = node.context.clock.wall()
            switch result {
            case .success(let (found, size)):
                node.disk.bytes = size
                let before = node.disk.scrubber.passes
                node.disk.scrubber.ended(found, wall: wall)
                node.heal(found)
                if node.disk.scrubber.passes > before {
                    node.context.logger.debug("every row of the database was read and checked")
                }
            case .failure(let error):
                node.disk.scrubber.ended(nil, wall: wall)
                node.storageFailed(error, doing: "checking the database")
            }
        }
    }

    private func heal(_ found: ScrubStep) {
        guard !found.isClean else { return }
        for damage in found.entries {
            // What Raft has removed since is no loss.
            let last = partitions[damage.partition]?.onCore { $0.raft.lastIndex }
            if let last, damage.index <= last { damaged(damage) }
        }
        for (partition, text) in found.states { rebuildState(of: partition, because: text) }
        // The correct values are still in memory.
        for id in found.hardStates {
            guard let partition = partitions[id] else { continue }
            context.logger.error("partition \(id): its term and vote on disk are damaged; they are written again")
            let state = partition.onCore { RaftHardState(term: $0.raft.term, vote: $0.raft.vote) }
            rewrite(PartitionWrite(partition: id, hardState: state))
        }
        if found.isIdentityDamaged {
            context.logger.error("the node's identity on disk is damaged; it is written again")
            context.counters.damagedRows.increment()
            saveFacts { $0.context.counters.repairedRows.increment() }
        }
    }

    private func rewrite(_ write: PartitionWrite) {
        context.counters.damagedRows.increment()
        self.write(write, .soon) { [weak self] in
            self?.onCore { $0.context.counters.repairedRows.increment() }
        }
    }

    // MARK: What operators see

    package var storageView: NodeView.Storage {
        var view = NodeView.Storage()
        view.isFull = disk.isFull
        view.damagedRows = context.counters.damagedRows.value
        view.repairedRows = context.counters.repairedRows.value
        view.waitingRows = repairs.count
        view.statesRebuilt = context.counters.statesRebuilt.value
        view.scrubbedRows = disk.scrubber.rows
        view.scrubProgress = disk.scrubber.progress
        view.scrubStartedAt = disk.scrubber.passStartedAt
        view.lastScrubAt = disk.scrubber.lastPassAt
        return view
    }

    func damageFamilies() -> [MetricsView.Family] {
        let view = storageView
        return [
            .counter(
                "roost_internal_errors_total", "Database reads and writes that failed because of a bug.",
                context.counters.internalErrors.value),
            .gauge("roost_storage_full", "1 while the disk is full or read-only.", view.isFull ? 1 : 0),
            .counter("roost_storage_damaged_rows_total", "Rows found damaged.", view.damagedRows),
            .counter("roost_storage_repaired_rows_total", "Damaged rows that were repaired.", view.repairedRows),
            .gauge(
                "roost_storage_waiting_rows", "Damaged rows of the log not yet repaired from another replica.",
                Double(view.waitingRows)),
            .counter(
                "roost_storage_rebuilt_partitions_total", "Partitions whose tables were rebuilt from the log.",
                view.statesRebuilt),
            .counter("roost_scrub_rows_total", "Rows read and checked in the background.", view.scrubbedRows),
            .gauge("roost_scrub_progress", "Part of the pass that is done, 0 to 1.", view.scrubProgress),
            .gauge(
                "roost_scrub_last_pass_timestamp_seconds",
                "When the last full scrub ended; 0 if none has since the start.",
                Double(view.lastScrubAt ?? 0) / 1e6),
        ]
    }
}
