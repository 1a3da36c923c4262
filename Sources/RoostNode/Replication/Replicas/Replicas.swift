internal import RoostChat
import RoostCore
import RoostModel

/// The replicas that run on this node, the budgets that they share, and what they have collected in this turn.
final class Replicas {
    /// Two rounds of each cache's hand: enough to evict every small value that is written.
    private static let evictionSteps = 32

    private let life: NodeLife
    private var running: [PartitionID: Partition] = [:] {
        didSet { all = running.values.sorted { $0.id < $1.id } }
    }
    /// Ascending.
    private(set) var all: [Partition] = []
    /// Those that cannot start until a read or a write has ended.
    private(set) var loading: Set<PartitionID> = []
    private var marked: [Partition] = []
    /// Partitions whose state rows are not with the writer yet.
    private var unflushed: Set<PartitionID> = []
    private var rowPace: RowPace = RowPace()
    private var catchUp: CatchUpBudget
    /// As of the last trim.
    private(set) var cachedBytes = 0
    private var rowsRead: UInt64 = 0

    init(_ life: NodeLife) {
        self.life = life
        catchUp = CatchUpBudget(bytesPerSecond: life.context.configuration.durability.catchUpBytesPerSecond)
    }

    subscript(id: PartitionID) -> Partition? { running[id] }
    subscript<Kind>(of key: Identifier<Kind>) -> Partition? { running[life.context.partition(of: key)] }

    /// The conversation's replica here, if that leads.
    func leading(_ conversation: ConversationID) -> Partition? {
        self[of: conversation].flatMap { $0.onCore { $0.isLeader } ? $0 : nil }
    }

    var led: [Partition] { all.filter { $0.onCore { $0.isLeader } } }

    /// Spreads work over the ticks, so that each partition has its turn once in `period` of them.
    func due(at tick: UInt64, period: UInt64) -> [Partition] {
        stride(from: Int(tick % period), to: all.count, by: Int(period)).map { all[$0] }
    }

    func tell(_ event: RaftGroup.Event) { for partition in all { partition.onCore { $0.receive(event) } } }

    /// How long entries for a replica that is far behind must wait, in nanoseconds. All groups share one rate.
    func paceCatchUp(bytes: Int) -> UInt64 { catchUp.charge(bytes: bytes, now: life.context.clock.now()) }

    /// False if it is loading already.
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

    // MARK: Caches

    /// All share it, so that one with a huge channel can have more than the others.
    private var cacheLimit: Int { life.context.configuration.durability.cacheBytes }

    /// Called at the end of a turn. At 64 bytes a row, it trims once the caches have grown by a sixty-fourth.
    func trimIfGrown() { if life.context.counters.stateRowsRead.value - rowsRead > cacheLimit / (64 * 64) { trim() } }

    /// Cached values grow without any read too, but slowly.
    func trim(tick: UInt64) { if tick % 50 == 0 || cachedBytes > cacheLimit { trim() } }

    private func trim() {
        // A failed load that no answer depended on is noticed here at the latest.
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
    /// On a quiet node, rows that are due wait for the next tick.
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

    /// Called every tick.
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
