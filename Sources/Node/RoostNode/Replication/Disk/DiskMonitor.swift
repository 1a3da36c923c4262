import Logging
internal import RoostChat
internal import RoostCore
import RoostStorageAPI

/// Watches whether the node's disk is *stalled*, that is, hangs or is very slow. `StallDetector` makes the decision.
///
/// While the disk is stalled, this node's replicas hand over their leaderships, and leave its clients' reads to the new
/// leaders. The node itself goes on serving its clients, which needs no disk.
final class DiskMonitor: NodePart {
    let life: NodeLife
    private let replicas: Replicas
    private let writer: Writer
    private var detector: StallDetector

    init(_ life: NodeLife, _ replicas: Replicas, _ writer: Writer) {
        self.life = life
        self.replicas = replicas
        self.writer = writer
        detector = StallDetector(electionMilliseconds: life.context.configuration.timing.electionMilliseconds)
    }

    static func of(_ node: isolated Node) -> DiskMonitor { node.disk }

    /// Whether the disk hangs or is very slow. A full disk does not count, because `Writer` handles that case.
    var isStalled: Bool { detector.isStalled && !writer.isFull }

    func tick() {
        let wasStalled = detector.isStalled
        let metrics = context.storage.metrics()
        // Waiting reads count only once the node is serving, because loading the replicas at a start keeps all readers
        // busy.
        let progress = StallDetector.Progress(
            finishedWrites: metrics.commits, awaitsWrite: writer.writes.awaitsDisk, finishedReads: metrics.reads,
            awaitsRead: metrics.openReads > 0 && life.phase == .serving)
        guard !writer.isFull else { return }
        if detector.tick(progress) { probe() }
        if detector.isStalled != wasStalled { announce() }
        // The replicas are told on every tick of a stall, because they may start or lose their leadership during it.
        guard detector.isStalled || wasStalled else { return }
        let isStalled = isStalled
        let isWaiting = detector.isWaiting
        for partition in replicas.all { partition.onCore { $0.storageStalled(isStalled, isWaiting: isWaiting) } }
    }

    private func probe() {
        let read: @Sendable () -> Void = callback { monitor in
            monitor.detector.probe = .reading
            // Only the duration of this read matters. Errors are reported by the reads that need the rows.
            let ended: @Sendable () -> Void = monitor.callback { $0.detector.probe = .idle }
            monitor.context.storage.read({ store throws(StoreError) in try store.appliedIndex(0) }) { _ in ended() }
        }
        life.saveFacts(synced: read)
    }

    private func announce() {
        if isStalled {
            context.logger.warning(
                "the disk hangs or is very slow: if other nodes have quicker ones, they take over. Check the disk")
        } else {
            context.logger.notice("the disk answers in time again")
        }
        report { $0.reviewFitness() }
    }
}
