import RoostCore
import RoostNode
import RoostStorage
import Synchronization

/// The simulated machine of a node. It holds what outlives the node's process: the current and the previous disk, and
/// the behaviour of the disk and the clocks.
struct SimulationMachine {
    /// The machine's number, which determines its port numbers.
    let number: Int
    var behaviour = DiskBehaviour()
    /// How much the monotonic clock runs fast or slow, in parts per million.
    var drift = 0
    /// How far the wall clock is from the true time, in microseconds.
    var wallOffset: Int64 = 0
    private(set) var disk: SQLiteStore
    /// The most recently replaced disk.
    private var former: SQLiteStore?
    /// Whether the machine has got an empty disk since its node last started.
    private var isBlank = false
    /// The databases that the node has set aside as unusable. A node that has set one aside may join a cluster, but
    /// never founds a new cluster.
    private(set) var setAside: [SQLiteStore] = []
    private let executor: SimulationExecutor

    init(executor: SimulationExecutor, number: Int = 0) throws {
        self.executor = executor
        self.number = number
        disk = try Self.blankDisk(executor)
    }

    private static func blankDisk(_ executor: SimulationExecutor) throws -> SQLiteStore {
        var options = SQLiteStore.Options()
        options.wall = { SimulationClock.begin + Int64(executor.now / 1_000) }
        // These limits are low, so that even the few rows of a simulation make snapshots of many pieces, and
        // compactions of many steps.
        options.pieceBytes = 4_096
        options.sweptRows = 100
        return try SQLiteStore(inMemory: options)
    }

    mutating func replaceCondemnedDisk() throws {
        guard disk.condemned != nil else { return }
        setAside.append(disk)
        disk = try Self.blankDisk(executor)
    }

    /// Raises and stores the node's epoch, which counts its starts, as a real process does before it starts its node.
    mutating func beginLife(at wall: Int64, planted: PlantedFaults) throws -> (facts: NodeFacts, isBlank: Bool) {
        disk.planted.withLock { $0 = planted }
        let stored = try disk.loadFacts()
        var facts =
            stored ?? NodeFacts(store: StoreID(executor.generator.next()), epoch: 0, joinsOnly: !setAside.isEmpty)
        if stored == nil || !planted.contains(.epochIgnored) {
            facts.epoch = max(facts.epoch + 1, UInt64(max(0, wall / 1_000_000)))
        }
        try disk.saveFacts(facts)
        defer { isBlank = false }
        return (facts, isBlank || stored == nil)
    }

    mutating func join(with grant: JoinGrant) throws {
        try disk.saveFacts(
            NodeFacts(store: StoreID(executor.generator.next()), epoch: 0, founded: grant.record, ring: grant.ring))
        isBlank = true
    }

    mutating func wipe(planted: PlantedFaults) throws {
        let blank = try Self.blankDisk(executor)
        if planted.contains(.wipedVotes), let facts = try disk.loadFacts() { try blank.saveFacts(facts) }
        former = disk
        disk = blank
        isBlank = true
    }

    func copyOfDisk() throws -> SQLiteStore {
        let copy = try Self.blankDisk(executor)
        try copy.copy(from: disk)
        return copy
    }

    mutating func putBack(_ copy: SQLiteStore) {
        disk = copy
        isBlank = false
    }

    /// Returns whether `exchangeDisk` could put back a replaced disk that holds a node's data.
    func hasOtherDisk() throws -> Bool {
        guard let former, former.condemned == nil, !isBlank else { return false }
        return try former.loadFacts() != nil
    }

    mutating func exchangeDisk() {
        guard let other = former else { return }
        former = disk.condemned == nil ? disk : nil
        disk = other
    }
}
