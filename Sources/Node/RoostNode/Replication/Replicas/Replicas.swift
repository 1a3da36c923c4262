internal import RoostChat
import RoostCore
import RoostModel

/// Holds the replicas that run on this node, and the budgets for caches and catch-up traffic that they share. At the
/// end of each turn of the event loop, it has them pass on the proposals and table rows that they have collected.
final class Replicas {
    /// The most eviction steps in one trim. They move each cache's clock hand around twice, which is enough to evict
    /// every small value that is already on disk.
    private static let evictionSteps = 32

    private let life: NodeLife
    private var running: [PartitionID: Partition] = [:] {
        didSet { all = running.values.sorted { $0.id < $1.id } }
    }
    /// The running replicas, sorted by partition.
    private(set) var all: [Partition] = []
    /// The partitions whose replica cannot start until a read or a write of the storage has ended.
    private(set) var loading: Set<PartitionID> = []
    private var marked: [Partition] = []
    /// The partitions with changed table rows that are due, but that the writer does not have yet.
    private var unflushed: Set<PartitionID> = []
    /// The partitions that wait for the next commit of cursors.
    private var withCursors: [PartitionID] = []
    private var rowPace: RowPace = RowPace()
    private var catchUp: CatchUpBudget
    /// The estimated size of all replicas' caches, as of the last trim.
    private(set) var cachedBytes = 0
    private var rowsRead: UInt64 = 0

    init(_ life: NodeLife) {
        self.life = life
        catchUp = CatchUpBudget(bytesPerSecond: life.context.configuration.durability.catchUpBytesPerSecond)
    }

    subscript(id: PartitionID) -> Partition? { running[id] }
    subscript<Kind>(of key: Identifier<Kind>) -> Partition? { running[life.context.partition(of: key)] }

    /// Returns the local replica of the conversation's partition, if it is the leader.
    func leading(_ conversation: ConversationID) -> Partition? {
        self[of: conversation].flatMap { $0.onCore { $0.isLeader } ? $0 : nil }
    }

    var led: [Partition] { all.filter { $0.onCore { $0.isLeader } } }

    /// Returns the replicas whose turn it is in this tick. Each replica has its turn once in `period` ticks, which
    /// spreads their work.
    func due(at tick: UInt64, period: UInt64) -> [Partition] {
        stride(from: Int(tick % period), to: all.count, by: Int(period)).map { all[$0] }
    }

    func tell(_ event: RaftGroup.Event) { for partition in all { partition.onCore { $0.receive(event) } } }

    /// Charges `bytes` to the rate limit for replicas that are far behind, which all partitions share. Returns how long
    /// the next transfer must wait, in nanoseconds.
    func paceCatchUp(bytes: Int) -> UInt64 { catchUp.charge(bytes: bytes, now: life.context.clock.now()) }

    /// Marks a partition as loading. Returns false if it is loading already.
    @discardableResult
    func beginLoading(_ id: PartitionID) -> Bool { loading.insert(id).inserted }
    func endLoading(_ id: PartitionID) { loading.remove(id) }
    func add(_ partition: Partition) { running[partition.id] = partition }
    func remove(_ id: PartitionID) { running[id] = nil }

    func stop() {
        for partition in all { partition.onCore { $0.stop() } }
        running = [:]
        marked = []
        unflushed = []
    }

    // MARK: Cursors

    /// Has a partition commit its cursors within `cursor_commit_ms`. All partitions that are led here do so in the same
    /// turn, so that their entries share packets and syncs, and so do the receipts and counts that follow.
    func commitCursorsSoon(of id: PartitionID) {
        withCursors.append(id)
        guard withCursors.count == 1 else { return }
        life.node?.schedule(afterMilliseconds: life.context.configuration.timing.cursorCommitMilliseconds) { node in
            for id in exchange(&node.replicas.withCursors, with: []) {
                node.replicas[id]?.onCore { $0.commitDueCursors() }
            }
        }
    }

    // MARK: Caches

    /// The most bytes that all replicas' caches may use together. The limit is shared, so that a partition with a huge
    /// channel can use more than the others.
    private var cacheLimit: Int { life.context.configuration.durability.cacheBytes }

    /// Trims the caches once the rows that were read since the last trim, at an assumed 64 bytes each, make a
    /// sixty-fourth of the limit. Called at the end of each turn.
    func trimIfGrown() { if life.context.counters.stateRowsRead.value - rowsRead > cacheLimit / (64 * 64) { trim() } }

    /// Trims the caches every 5 s, and on every tick while they are over the limit. Cached values also grow without any
    /// read, but slowly.
    func trim(tick: UInt64) { if tick % 50 == 0 || cachedBytes > cacheLimit { trim() } }

    private func trim() {
        // Skip the replicas that have met a damaged row, and have them rebuilt. A failed load on which no result
        // depended is noticed here at the latest.
        let trusted = all.filter { partition in partition.onCore { !$0.abandonsDistrusted() } }
        rowsRead = life.context.counters.stateRowsRead.value
        for step in 0...Self.evictionSteps {
            if step > 0 { for partition in trusted { partition.onCore { $0.evict() } } }
            cachedBytes = trusted.reduce(0) { $0 + $1.onCore { inPlace(&$0.state) { $0.cachedBytes } } }
            if cachedBytes <= cacheLimit { return }
        }
    }

    // MARK: The end of the turn

    var hasMarked: Bool { !marked.isEmpty }
    /// Whether rows must be given to the writer in this turn. On a quiet node (a single node with few writes), even
    /// rows that are due wait for the next tick.
    var hasRowsDue: Bool { !unflushed.isEmpty && !rowPace.isQuiet }

    func mark(_ partition: Partition) {
        guard partition.onCore({ !exchange(&$0.isMarked, with: true) }) else { return }
        marked.append(partition)
        life.needTurn()
    }

    func flushProposals() {
        for partition in exchange(&marked, with: []) {
            let hasRowsDue = partition.onCore {
                $0.isMarked = false
                $0.flushProposals()
                return inPlace(&$0.rows) { $0.isDue }
            }
            if hasRowsDue { unflushed.insert(partition.id) }
        }
    }

    func flushRows() {
        if hasRowsDue { flushDueRows() }
    }

    /// Gives the changed table rows of the replicas that `RowPace` selects to the writer. Called every 100 ms.
    /// - Parameter isAlone: whether the cluster has no other node.
    func flushRows(tick: UInt64, isAlone: Bool) {
        let wasQuiet = rowPace.isQuiet
        let flush = rowPace.tick(tick, isAlone: isAlone) {
            all.reduce(0) { sum, partition in sum + partition.onCore { inPlace(&$0.rows) { $0.count } } }
        }
        if wasQuiet { flushDueRows() }
        guard flush != .due else { return }
        for partition in flush == .all ? all : due(at: tick, period: 10) {
            partition.onCore { $0.flushState(urgent: false) }
        }
    }

    private func flushDueRows() {
        for id in unflushed.sorted() { running[id]?.onCore { $0.flushState(urgent: false) } }
        unflushed.removeAll(keepingCapacity: true)
    }
}
