import RoostChat
import RoostCore
import RoostModel
import RoostNode
import RoostSimulation
import RoostStorage
import RoostTesting
import Testing

/// Logs forget, and replicas that they no longer reach are filled by snapshots.
@Suite(.simulated) struct CompactionTests {
    private func make(seed: UInt64 = 1, nodes: Int = 3, hold: Int = 0, rate: Int = 1 << 24, planted: PlantedFaults = [])
        throws -> World
    {
        try World(seed: seed, nodes: nodes, partitions: 1) {
            ($0.durability.compactionMilliseconds, $0.durability.logHoldSeconds) = (500, hold)
            ($0.durability.catchUpBytesPerSecond, $0.durability.scrubMinRowsPerSecond) = (rate, 2_000)
            $0.planted = planted
        }
    }

    /// Three users write for a while, and the logs are compacted.
    private func used(_ world: World) throws -> ConversationID {
        let group = try world.busy()
        world.load(group, milliseconds: 1_500)
        #expect(world.run(20_000) { world.cluster.nodeIDs.allSatisfy(world.isCompacted) })
        return group
    }

    @Test func byDefaultAQuietLogIsCompactedWithinHalfAMinuteAndStaysAsleep() throws {
        let world = try World(seed: 1, partitions: 1)
        try world.write(in: try world.conversation(.group, "ada", "bob"), by: "ada")
        world.run(5_000)
        var frames = 0
        world.cluster.network.onSend = { _, _, sent in
            frames += sent.count { if case .raft = $0 { true } else { false } }
        }
        #expect(world.run(25_000) { world.cluster.nodeIDs.allSatisfy(world.isCompacted) })
        #expect(frames == 0)
    }

    @Test(arguments: [(60, 0), (1, 1)])
    func aNodeThatIsAwayNeedsASnapshotOnlyAfterTheHold(hold: Int, snapshots: UInt64) throws {
        let world = try make(hold: hold)
        let group = try used(world)
        let away = try #require(world.cluster.leader(of: 0))
        world.cluster.kill(away)
        world.load(group, milliseconds: 6_000)
        try world.cluster.start(away)
        world.expectWhole()
        #expect(world.counters(of: away)?.snapshotsInstalled.value == snapshots)
    }

    @Test func aDeletedAccountWaitsForNobody() throws {
        let world = try make(hold: 900)
        _ = try used(world)
        world.cluster.kill(world.node(3))
        let user = try world.user("dan")
        world.run(5_000)
        let before = try world.stored(at: world.node(1))
        #expect(before.base.index < before.lastIndex)
        #expect(world.propose(Command(ChangeAccountCommand(user, .deleted(.keepMessages)))) == .done)
        world.run(3_000)
        for number in 1...2 { #expect(try world.stored(at: world.node(number)).base.index > before.lastIndex) }
        try world.cluster.start(world.node(3))
        world.expectWhole()
    }

    /// Returns a node that has lost its disk and has installed a part of a snapshot.
    private func halfFilled(_ world: World, _ group: ConversationID) throws -> (node: NodeID, pieces: UInt32) {
        world.load(group, milliseconds: 4_000)
        let node = world.node(3)
        try world.cluster.wipe(node)
        try world.cluster.start(node)
        func pieces() -> UInt32 { (try? world.stored(at: node))?.installation?.pieces ?? 0 }
        try #require(world.run(20_000) { pieces() >= 3 })
        return (node, pieces())
    }

    @Test(arguments: World.seeds(2)) func aReceiverThatIsKilledGoesOnWhereItStopped(seed: UInt64) throws {
        let world = try make(seed: seed, hold: 60, rate: 65_536)
        let group = try used(world)
        let (node, pieces) = try halfFilled(world, group)
        world.cluster.kill(node)
        world.load(group, milliseconds: 1_000)
        var asked: [UInt32] = []
        world.cluster.network.onSend = { _, _, frames in
            for case .read(let calls) in frames {
                asked += calls.compactMap { ($0.request.read as? SnapshotPieceRead)?.number }
            }
        }
        try world.cluster.start(node)
        #expect(world.run(30_000) { world.isFilled })
        #expect(asked.min() ?? 0 >= pieces, "seed \(seed)")
        world.expectWhole()
    }

    @Test(arguments: 1...2) func eitherOfTheOthersMayBeKilledMeanwhile(victim: Int) throws {
        let world = try make(rate: 65_536)
        let group = try used(world)
        _ = try halfFilled(world, group)
        world.cluster.kill(world.node(victim))
        world.run(1_000)
        try world.cluster.start(world.node(victim))
        world.load(group, milliseconds: 3_000)
        #expect(world.run(30_000) { world.isFilled })
        world.expectWhole()
    }

    /// The source dies with a request for a piece under way, and no majority is left without the half-filled replica.
    @Test func aSourceThatDiesIsWaitedForNoLongerThanFiveSeconds() throws {
        let world = try make()
        let group = try used(world)
        let behind: NodeID = world.node(3)
        world.cluster.kill(behind)
        world.load(group, milliseconds: 1_500)
        var pieceSource: NodeID?
        world.cluster.network.onSend = { _, to, frames in
            for case .read(let calls) in frames
            where calls.contains(where: { ($0.request.read as? SnapshotPieceRead)?.number == 2 }) {
                pieceSource = to
            }
        }
        try world.cluster.start(behind)
        try #require(world.run(10_000) { pieceSource != nil })
        let source: NodeID = try #require(pieceSource)
        world.cluster.kill(source)
        #expect(world.run(7_000) { world.counters(of: behind)?.snapshotsInstalled.value == 1 })
        try world.write(in: group, by: "ada")
    }

    /// The log is compacted many times over while the snapshot is under way.
    @Test func aSlowSnapshotKeepsUpWithCompaction() throws {
        let world = try make(hold: 1, rate: 65_536)
        let group = try used(world)
        let (node, _) = try halfFilled(world, group)
        for _ in 0..<40 where !world.isFilled { world.load(group, milliseconds: 250) }
        #expect(world.isFilled && world.counters(of: node)?.snapshotsInstalled.value == 1)
        world.expectWhole()
    }

    // MARK: Damage

    @Test(arguments: ["members", "messages", "applied"]) func damagedTablesAreFilledAgain(table: String) throws {
        let world = try make()
        let group = try used(world)
        let victim = try #require(world.cluster.leader(of: 0))
        #expect(try world.cluster.disk(of: victim)?.damageState(partition: 0, table: table) == true)
        world.cluster.damagedTables.insert(victim)
        #expect(world.run(60_000) { world.counters(of: victim)?.snapshotsInstalled.value == 1 })
        world.load(group, milliseconds: 300)
        world.expectWhole()
    }

    @Test func aDamagedMessageBelowTheBaseIsFetchedWithoutASnapshot() throws {
        let world = try make()
        _ = try used(world)
        let victim = world.node(2)
        #expect(try world.cluster.disk(of: victim)?.flipBit(partition: 0, after: 40, through: .max, choosing: 9) != nil)
        #expect(world.run(60_000) { world.cluster.onNode(victim) { $0.storageView.repairedRows } == 1 })
        world.expectWhole()
        #expect(world.counters(of: victim)?.snapshotsInstalled.value == 0)
    }

    @Test func aDamagedEntryThatTheOthersHaveCompactedCostsASnapshot() throws {
        let world = try make()
        let group = try used(world)
        let victim = world.node(3)
        world.load(group, milliseconds: 300)
        world.cluster.kill(victim)
        let stored = try world.stored(at: victim)
        try #require(stored.lastIndex > stored.state.appliedIndex)
        #expect(try world.cluster.disk(of: victim)?.flipBit(partition: 0, index: stored.lastIndex) == true)
        world.load(group, milliseconds: 5_000)
        try world.cluster.start(victim)
        #expect(world.run(30_000) { world.isFilled })
        world.expectWhole()
    }

    @Test func aLoneReplicaThatIsNotSalvagedKeepsItsTablesAndSaysSo() throws {
        let world = try make(nodes: 1, planted: .onlyCopyNotSalvaged)
        let group = try used(world)
        let node = world.node(1)
        let seqs = world.cluster.storedSeqs(of: group)
        #expect(try world.cluster.disk(of: node)?.damageState(partition: 0, table: "send_orders") == true)
        #expect(world.run(60_000) { world.cluster.onNode(node) { $0.problems.count } == 1 })
        #expect(world.cluster.storedSeqs(of: group) == seqs)
    }

    // MARK: Recovery

    @Test func recoveryNeverGoesOnFromHalfASnapshot() throws {
        let world = try make(rate: 65_536)
        let group = try used(world)
        let (half, _) = try halfFilled(world, group)
        let whole = world.node(1)
        for node in world.cluster.nodeIDs { world.cluster.kill(node) }
        try world.cluster.wipe(world.node(2))
        #expect(throws: UnsafeRecovery.Refusal.self) { try world.cluster.recover(from: [half]) }
        let choice = try #require(try world.cluster.recover(from: [whole, half]).choices.first)
        #expect(choice.voter?.node == whole && choice.damaged.map(\.node) == [half])
        try world.cluster.startAll()
        #expect(world.run(60_000) { world.isFilled })
        world.expectWhole()
    }
}

extension World {
    fileprivate func stored(at node: NodeID) throws -> RestoredPartition {
        try #require(cluster.disk(of: node)).loadPartition(0)
    }

    fileprivate func isCompacted(_ node: NodeID) -> Bool {
        (try? stored(at: node)).map { $0.base.index == $0.lastIndex && !$0.lacksState } ?? false
    }

    fileprivate func counters(of node: NodeID) -> NodeCounters? { cluster.running[node]?.node.context.counters }
}
