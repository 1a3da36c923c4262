import Logging
internal import RoostChat
import RoostCore
import RoostStorageAPI

/// Slowly reads every row of the database, to find and repair damage in rarely read data before a second copy is lost
/// too.
final class Scrub: NodePart {
    let life: NodeLife
    private let replicas: Replicas
    private let writer: Writer
    private let repairs: Repairs
    private let keeper: ReplicaKeeper
    private(set) var scrubber: Scrubber
    /// The size of the database in bytes, as of the last step.
    private(set) var bytes: UInt64 = 0

    init(_ life: NodeLife, _ replicas: Replicas, _ writer: Writer, _ repairs: Repairs, _ keeper: ReplicaKeeper) {
        self.life = life
        self.replicas = replicas
        self.writer = writer
        self.repairs = repairs
        self.keeper = keeper
        let begin = life.generator.next() % UInt64(max(1, life.context.partitionCount))
        scrubber = Scrubber(options: life.context.configuration.durability, begin: begin)
    }

    static func of(_ node: isolated Node) -> Scrub { node.scrub }

    /// Checks the next batch of rows, unless the storage is busy. Called once a second.
    func step() {
        guard writer.hasTimeToSpare, let step = scrubber.nextStep(wall: context.clock.wall(), size: bytes)
        else { return }
        readStorage(doing: "checking the database") { store throws(StoreError) -> (ScrubStep, UInt64) in
            var found = try store.scrub(step.place, limit: step.limit, maxBytes: Scrubber.maxBytes)
            // Move on from an empty table at once, instead of spending a whole step of one second on it.
            while found.rows == 0, found.isClean, let next = found.next {
                found = try store.scrub(next, limit: step.limit, maxBytes: Scrubber.maxBytes)
            }
            return (found, try store.size())
        } then: {
            $0.ended($1.0, size: $1.1)
        } failed: { scrub, _ in
            scrub.scrubber.ended(nil, wall: scrub.context.clock.wall())
        }
    }

    private func ended(_ found: ScrubStep, size: UInt64) {
        bytes = size
        let before = scrubber.passes
        scrubber.ended(found, wall: context.clock.wall())
        heal(found)
        if scrubber.passes > before { context.logger.debug("every row of the database was read and checked") }
    }

    private func heal(_ found: ScrubStep) {
        guard !found.isClean else { return }
        for damage in found.entries {
            if replicas[damage.partition]?.onCore({ $0.needsRow(damage.index) }) == true { repairs.damaged(damage) }
        }
        for (partition, text) in found.states {
            // A row with a damaged key may name a partition that does not exist.
            let isKnown = partition.map { Int($0.value) < context.partitionCount } ?? false
            keeper.rebuildState(of: isKnown ? partition : keeper.salvager.anyOnlyCopy ?? partition, because: text)
        }
        // A damaged Raft term and vote can simply be written again, because the correct values are still in memory.
        for id in found.hardStates {
            guard let partition = replicas[id] else { continue }
            context.logger.error("partition \(id): its term and vote on disk are damaged; they are written again")
            let (state, base) = partition.onCore {
                (RaftHardState(term: $0.raft.term, vote: $0.raft.vote), $0.raft.base)
            }
            let write = PartitionWrite(partition: id, hardState: state, base: base.index > 0 ? base : nil)
            writer.write(write, .soon, completion: countRepair())
        }
        if found.isIdentityDamaged {
            context.logger.error("the node's identity on disk is damaged; it is written again")
            life.saveFacts(synced: countRepair())
        }
    }

    /// Counts a damaged row, and returns a closure that counts its repair.
    private func countRepair() -> @Sendable () -> Void {
        context.counters.damagedRows.increment()
        return callback { $0.context.counters.repairedRows.increment() }
    }
}
