import RoostCore
import RoostNode
import RoostStorage
import Synchronization

/// What outlives a process: the disk, the one before it, and how disk and clocks behave.
struct SimulationMachine {
    /// Determines its port numbers.
    let number: Int
    var behaviour = DiskBehaviour()
    /// Of the monotonic clock, in parts per million.
    var drift = 0
    /// Of the wall clock, in microseconds.
    var wallOffset: Int64 = 0
    private(set) var disk: SQLiteStore
    /// The most recently replaced disk.
    private var former: SQLiteStore?
    /// It lost its disk since it last started.
    private var isBlank = false
    /// With a database that was set aside, it founds nothing any more.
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
        // So that the few rows of a simulation make many pieces and steps.
        options.pieceBytes = 4_096
        options.sweptRows = 100
        return try SQLiteStore(inMemory: options)
    }

    mutating func replaceCondemnedDisk() throws {
        guard disk.condemned != nil else { return }
        setAside.append(disk)
        disk = try Self.blankDisk(executor)
    }

    /// Stores a new epoch, as a process does before it starts its node.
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
        (disk, former, isBlank) = (blank, disk, true)
    }

    func copyOfDisk() throws -> SQLiteStore {
        let copy = try Self.blankDisk(executor)
        try copy.copy(from: disk)
        return copy
    }

    mutating func putBack(_ copy: SQLiteStore) { (disk, isBlank) = (copy, false) }

    /// Whether a replaced disk with something on it could be put back.
    func hasOtherDisk() throws -> Bool {
        guard let former, former.condemned == nil, !isBlank else { return false }
        return try former.loadFacts() != nil
    }

    mutating func exchangeDisk() {
        guard let other = former else { return }
        (disk, former) = (other, disk.condemned == nil ? disk : nil)
    }
}
