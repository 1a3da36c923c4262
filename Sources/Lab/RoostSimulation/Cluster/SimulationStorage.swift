package import RoostChat
package import RoostCore
package import RoostStorage

/// How a simulated disk behaves; belongs to the machine, so it outlives the process.
package struct DiskBehaviour: Sendable {
    /// Nanoseconds from taking a batch to having it synced.
    package var commit: ClosedRange<UInt64> = 100_000...1_500_000
    /// Nanoseconds of a read.
    package var read: ClosedRange<UInt64> = 20_000...200_000
    /// The next commit fails, and nobody can say whether it is on disk.
    package var failsNext = false
    /// No space: commits wait.
    package var isFull = false
    /// A sync does not return, and nobody is told.
    package var hangsOnWrites: Bool = false
    /// Nor does a read on a reader thread.
    package var hangsOnReads: Bool = false
    package init() {}
}

/// A node's storage in virtual time: real SQLite in memory, commits that take a while, and a crash that forgets what was
/// not synced. What was being synced when the crash came may be there or not.
package final class SimulationStorage: Storage, @unchecked Sendable {
    // Unchecked: touched by the simulation's one thread only.
    private enum Work {
        case write(PartitionWrite)
        case facts(NodeFacts)
    }
    private typealias Item = (work: Work, done: @Sendable (Result<Void, StoreError>) -> Void)

    package let database: SQLiteStore
    package var store: any NodeStore { database }
    package private(set) var behaviour = DiskBehaviour()
    /// Called with what is synced, at that moment.
    package var onSynced: (([PartitionWrite]) -> Void)?
    let executor: SimulationExecutor
    private let gate: SimulationGate
    private var queue: [Item] = []
    private var underWay: [Item] = []
    private var busy = false
    /// When the last commit reaches the disk.
    private var commitEndsAt: UInt64 = 0
    /// The syncs and reads that hang. Each is tried again when the disk's behaviour changes.
    private var hanging: [@Sendable () -> Void] = []
    /// All queued writes are lazy.
    private var allMayWait = true
    private var waiting: SimulationTimer?
    private var crashed = false
    private var failure: StoreError?
    private var stallHandler: (@Sendable (StoreError?) -> Void)?
    private var isStalled = false
    private var toldStalled = false
    private var counted = StorageMetrics()
    /// Commits that were made to fail.
    package private(set) var failures = 0
    /// Every read and write fails as corrupt.
    var isCorrupt = false

    package init(database: SQLiteStore, executor: SimulationExecutor, gate: SimulationGate? = nil) {
        self.database = database
        self.executor = executor
        self.gate = gate ?? SimulationGate(executor: executor)
    }

    /// Whether a commit that began while the disk was slower is still under way.
    var isBackedUp: Bool { commitEndsAt > executor.now + behaviour.commit.upperBound }

    package func change(_ behaviour: DiskBehaviour) {
        self.behaviour = behaviour
        if !behaviour.isFull { tellStall() }
        for work in exchange(&hanging, with: []) { executor.schedule(after: 0, work) }
        pump()
    }

    /// A full disk is noticed when something is to be written, room when there is some.
    private func tellStall() {
        guard behaviour.isFull != isStalled else { return }
        isStalled = behaviour.isFull
        executor.schedule(after: 0) { [weak self] in
            guard let self, !self.crashed else { return }
            self.gate.pass {
                // As it is by now: events of one instant have no order.
                guard self.toldStalled != self.isStalled else { return }
                self.toldStalled = self.isStalled
                self.stallHandler?(self.isStalled ? .full("no space left on the simulated disk") : nil)
            }
        }
    }

    /// Queued writes are lost, and the commit in progress may be. No completion runs.
    package func crash() {
        guard !crashed else { return }
        crashed = true
        queue.removeAll()
        hanging.removeAll()
        // The process is gone, but the disk may have got that far.
        if failure == nil, !underWay.isEmpty, executor.random(0...1) == 1 { _ = commit(underWay) }
        underWay.removeAll()
    }

    package func submit(_ writes: [PendingWrite]) {
        if let failure {
            executor.schedule(after: 0) { [gate] in
                gate.pass { for item in writes { item.completion(.failure(failure)) } }
            }
            return
        }
        for item in writes {
            queue.append((.write(item.write), item.completion))
            allMayWait = allMayWait && item.urgency == .whenever
        }
        pump()
    }

    package func resume(_ partition: PartitionID) {}
    package func onStall(_ handler: @escaping @Sendable (StoreError?) -> Void) { stallHandler = handler }

    package func saveFacts(
        _ facts: NodeFacts, completion: @escaping @Sendable (Result<Void, StoreError>) -> Void
    ) {
        if behaviour.isFull {
            executor.schedule(after: 0) { [gate] in gate.pass { completion(.failure(.full("simulated"))) } }
            return
        }
        queue.append((.facts(facts), completion))
        allMayWait = false
        pump()
    }

    private func pump() {
        guard !busy, !queue.isEmpty, !crashed, failure == nil else { return }
        tellStall()
        guard !behaviour.isFull else { return }
        if allMayWait {
            guard waiting == nil else { return }
            waiting = executor.schedule(after: 5_000_000_000) { [weak self] in
                guard let self else { return }
                gate.pass { [self] in
                    waiting = nil
                    allMayWait = false
                    pump()
                }
            }
            return
        }
        waiting?.cancel()
        waiting = nil
        busy = true
        let duration: UInt64 = executor.random(behaviour.commit)
        commitEndsAt = executor.now + duration
        executor.schedule(after: duration) { [self] in
            guard !crashed else { return }
            gate.pass { [self] in take() }
        }
    }

    private func take() {
        guard !crashed else { return }
        underWay = queue
        queue.removeAll()
        allMayWait = true
        // Sync and completion are separate events, so that a crash can come between them.
        executor.schedule(after: executor.random(0...20_000)) { [self] in sync() }
    }

    private func sync() {
        guard !crashed else { return }
        guard !behaviour.hangsOnWrites else { return hanging.append { [self] in sync() } }
        let batch = underWay
        underWay.removeAll()
        let result: Result<Void, StoreError>
        if behaviour.failsNext {
            behaviour.failsNext = false
            failures += 1
            if executor.random(0...1) == 1 { _ = commit(batch) }
            let error = StoreError.failed("a simulated error of a sync")
            failure = error
            result = .failure(error)
        } else {
            result = commit(batch)
        }
        executor.schedule(after: executor.random(0...50_000)) { [self] in
            guard !crashed else { return }
            gate.pass { [self] in told(batch, result) }
        }
    }

    private func told(_ batch: [Item], _ result: Result<Void, StoreError>) {
        guard !crashed else { return }
        busy = false
        for item in batch { item.done(result) }
        if let failure {
            let rest = queue
            queue.removeAll()
            for item in rest { item.done(.failure(failure)) }
        }
        pump()
    }

    private func commit(_ batch: [Item]) -> Result<Void, StoreError> {
        var writes: [PartitionWrite] = []
        do throws(StoreError) {
            if isCorrupt { throw StoreError.corrupt("simulated") }
            for item in batch {
                switch item.work {
                case .write(let write): writes.append(write)
                case .facts(let facts): try database.saveFacts(facts)
                }
            }
            if !writes.isEmpty { try database.commit(writes) }
            counted.commits += 1
        } catch {
            return .failure(error)
        }
        if !writes.isEmpty { onSynced?(writes) }
        return .success(())
    }

    package func read<T: Sendable>(
        for user: UserID?, _ job: @escaping @Sendable (any NodeStore) throws(StoreError) -> T,
        completion: @escaping @Sendable (Result<T, StoreError>) -> Void
    ) {
        counted.openReads += 1
        executor.schedule(after: executor.random(behaviour.read)) { [self] in finishRead(job, completion) }
    }

    private func finishRead<T: Sendable>(
        _ job: @escaping @Sendable (any NodeStore) throws(StoreError) -> T,
        _ completion: @escaping @Sendable (Result<T, StoreError>) -> Void
    ) {
        guard !crashed else { return }
        guard !behaviour.hangsOnReads else { return hanging.append { [self] in finishRead(job, completion) } }
        gate.pass { [self] in
            guard !crashed else { return }
            (counted.reads, counted.openReads) = (counted.reads + 1, counted.openReads - 1)
            let result: Result<T, StoreError>
            do throws(StoreError) {
                if isCorrupt { throw StoreError.corrupt("simulated") }
                result = .success(try job(database))
            } catch {
                result = .failure(error)
            }
            completion(result)
        }
    }

    package func metrics() -> StorageMetrics {
        var metrics = counted
        metrics.stalled = isStalled
        metrics.queuedWrites = queue.count
        for item in queue + underWay {
            if case .write(let write) = item.work { metrics.queuedBytes += write.approximateBytes }
        }
        return metrics
    }

    package func shutdown(completion: @escaping @Sendable () -> Void) {
        executor.schedule(after: 0) { [gate] in gate.pass(completion) }
    }
}
