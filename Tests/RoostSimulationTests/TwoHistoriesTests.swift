import NIOCore
import RoostChat
import RoostCore
import RoostModel
import RoostNode
import RoostSimulation
import RoostStorage
import RoostTesting
import Testing

/// A majority writes Ada's messages. Then an old copy of one of its nodes and the nodes that were away write Bob's.
private struct Fork {
    struct Shape: Sendable, CustomTestStringConvertible {
        var nodes: Int = 3
        /// The messages and the elections of each history.
        var messages: (first: Int, second: Int) = (3, 3)
        var elections: (first: Int, second: Int) = (1, 1)
        var compacts: (first: Bool, second: Bool) = (false, false)
        /// The nodes with the first history stand still instead of being killed.
        var pauses: Bool = false

        var testDescription: String { "\(nodes) nodes, \(messages), \(elections), \(compacts), pauses: \(pauses)" }
    }

    let world: World
    let group: ConversationID
    let partition: PartitionID
    /// The nodes that have the first history, and are away.
    let witnesses: [NodeID]
    /// The nodes that have the second.
    let others: [NodeID]
    private let shape: Shape

    init(_ shape: Shape, partitions: Int = 1, planted: PlantedFaults = []) throws {
        world = try World(seed: 1, nodes: shape.nodes, replication: shape.nodes, partitions: partitions) {
            $0.planted = planted
            $0.durability.compactionMilliseconds = 500
            $0.durability.logHoldSeconds = 4
        }
        self.shape = shape
        group = try world.conversation(.group, "ada", "bob")
        partition = world.cluster.partition(of: group)
        witnesses = Array(world.cluster.nodeIDs.prefix(shape.nodes / 2))
        others = Array(world.cluster.nodeIDs.dropFirst(shape.nodes / 2))
        world.run(1_500)

        for id in world.cluster.nodeIDs { world.cluster.kill(id) }
        let copy: SQLiteStore = try #require(try world.cluster.copyOfDisk(others[0]))
        try write(shape.messages.first, by: "ada", on: witnesses + [others[0]], after: shape.elections.first)
        world.run(shape.compacts.first ? 7_000 : 1_500)
        try waitForTables(ofPartitions: partitions)
        for id in witnesses { if shape.pauses { world.cluster.pause(id) } else { world.cluster.kill(id) } }
        world.cluster.putBack(copy, at: others[0])
        try write(shape.messages.second, by: "bob", on: others, after: shape.elections.second)
        world.run(shape.compacts.second ? 7_000 : 1_500)
    }

    private func write(_ count: Int, by name: String, on nodes: [NodeID], after elections: Int) throws {
        for _ in 0..<elections {
            try restart(nodes)
            try #require(world.run(15_000) { nodes.allSatisfy { world.cluster.onNode($0) { $0.isServing } == true } })
        }
        for number in 0..<count {
            let order: SendOrder = SendOrder(session: SessionID(UInt64(number + 1)), run: 1, counter: 1, base: 1)
            let send: SendCommand = SendCommand(
                conversation: group, peer: nil, sender: try world.user(name), device: DeviceID(validated: "none"),
                id: MessageID(UUID128.version4(using: &world.generator)), type: "text", content: .init(string: "1"),
                order: order)
            guard case .sent? = world.propose(.send(send), at: nodes[0]) else { throw Refused() }
        }
    }

    /// A partition without messages may have only a late election in its first history. After a crash, that counts as
    /// committed only if the tables have it.
    private func waitForTables(ofPartitions count: Int) throws {
        let disk = try #require(world.cluster.disk(of: witnesses[0]))
        for _ in 0..<50 {
            let stored = try (0..<count).map { try disk.loadPartition(PartitionID(UInt16($0))) }
            guard stored.contains(where: { $0.state.appliedIndex < $0.lastIndex }) else { return }
            world.run(100)
        }
        Issue.record("the tables do not follow the log")
    }

    private struct Refused: Error {}

    func restart(_ nodes: [NodeID]) throws {
        for id in nodes { world.cluster.kill(id) }
        for id in nodes { try world.cluster.start(id) }
    }

    func bringBackWitnesses() throws {
        for id in witnesses { if shape.pauses { world.cluster.resume(id) } else { try world.cluster.start(id) } }
    }

    var reporting: [NodeID] {
        world.cluster.nodeIDs.filter { id in world.cluster.onNode(id) { $0.reportsTwoHistories } == true }
    }

    func setAside(at id: NodeID) -> [PartitionID] { (try? world.cluster.disk(of: id)?.loadFacts()?.setAside) ?? [] }

    func waitUntilSetAside() throws {
        try #require(world.run(20_000) { witnesses.allSatisfy { setAside(at: $0).contains(partition) } })
    }

    /// Every node that runs shows these messages and no others.
    func expectClientsSee(_ count: Int, of name: String, sourceLocation: SourceLocation = #_sourceLocation) throws {
        let user: UserID = try world.user(name)
        for id in world.cluster.nodeIDs where world.cluster.running[id] != nil {
            let read: HistoryRead = HistoryRead(of: group, for: user, before: nil, after: nil, limit: 100)
            let senders: [UserID] = try world.read(read, at: id).get().map(\.sender)
            #expect(senders == Array(repeating: user, count: count), "at \(id)", sourceLocation: sourceLocation)
        }
    }

    func storedSenders(at id: NodeID) throws -> [UserID] {
        try #require(world.cluster.disk(of: id)).messages(
            partition: partition, conversation: group, after: 0, before: .max, descending: false, skip: 0, limit: 100,
            maxBytes: .max
        ).map(\.message.sender)
    }

    /// The second history is served, and the first is reported and still on disk.
    func expectSettled(sourceLocation: SourceLocation = #_sourceLocation) throws {
        try waitUntilSetAside()
        world.run(2_000)
        try expectClientsSee(shape.messages.second, of: "bob", sourceLocation: sourceLocation)
        #expect(reporting == witnesses, sourceLocation: sourceLocation)
        let first: [UserID] = Array(repeating: try world.user("ada"), count: shape.messages.first)
        for id in witnesses { #expect(try storedSenders(at: id) == first, sourceLocation: sourceLocation) }
        for id in world.cluster.nodeIDs {
            let broken: [String]? = world.cluster.onNode(id) { $0.checkInvariants(allowsTwoHistories: true) }
            #expect(broken == [], sourceLocation: sourceLocation)
        }
    }
}

@Suite(.simulated) struct TwoHistoriesTests {
    private static let shapes: [Fork.Shape] = [
        .init(), .init(messages: (9, 1)), .init(messages: (1, 9)), .init(elections: (3, 1)), .init(elections: (1, 3)),
        .init(messages: (1, 9), compacts: (false, true)), .init(messages: (9, 1), compacts: (true, false)),
        .init(messages: (1, 9), elections: (1, 3), compacts: (true, true)),
        .init(messages: (9, 1), elections: (3, 1), compacts: (true, true)),
        .init(elections: (3, 1), pauses: true), .init(nodes: 5, elections: (2, 1)),
    ]

    @Test(arguments: shapes)
    fileprivate func theMajorityGoesOnAndTheOtherHistoryIsKept(shape: Fork.Shape) throws {
        let fork: Fork = try Fork(shape)
        try fork.bringBackWitnesses()
        try fork.expectSettled()
    }

    @Test func withoutTheComparisonTheFirstHistoryIsLostSilently() throws {
        let shape = Fork.Shape(messages: (1, 9), elections: (1, 3), compacts: (false, true))
        let fork: Fork = try Fork(shape, planted: .historiesNotCompared)
        try fork.bringBackWitnesses()
        fork.world.run(8_000)
        #expect(try fork.reporting.isEmpty && !fork.storedSenders(at: "node-1").contains(fork.world.user("ada")))
    }

    /// Its log is the newest, so it gets the vote of each other node once.
    @Test func theReturningNodeWinsAnElectionButNoFollower() throws {
        let fork: Fork = try Fork(.init(messages: (9, 1), elections: (3, 1)))
        fork.world.cluster.kill("node-3")
        try fork.restart(["node-1", "node-2"])
        try #require(fork.world.run(10_000) { fork.world.cluster.leader(of: fork.partition) == "node-1" })
        fork.world.run(5_000)
        #expect(fork.reporting == ["node-1", "node-2"] && fork.setAside(at: "node-2").isEmpty)
        try fork.world.cluster.start("node-3")
        try fork.expectSettled()
    }

    @Test func aReplicaThatWasFilledMeanwhileStillKnowsTheFormerTerms() throws {
        let fork: Fork = try Fork(.init(nodes: 5, messages: (1, 9), elections: (1, 2), compacts: (false, true)))
        let world: World = fork.world
        try world.cluster.wipe("node-2")
        try world.cluster.start("node-2")
        try #require(world.run(20_000) { world.cluster.onNode("node-2") { $0.replicasWithVote } == 1 })
        let bases: [RaftBase] = try ["node-1", "node-2"].map {
            try #require(world.cluster.disk(of: $0)).loadPartition(fork.partition).base
        }
        #expect(bases[1].index > bases[0].index && bases[1].term(at: bases[0].index) != nil)
    }

    @Test func theAlertLastsUntilTheDirectoryIsMovedAway() throws {
        let fork: Fork = try Fork(.init())
        let world: World = fork.world
        try fork.bringBackWitnesses()
        try fork.waitUntilSetAside()
        for id in fork.others { world.cluster.kill(id) }
        try fork.restart(fork.witnesses)
        world.run(100)
        #expect(world.cluster.onNode("node-1") { $0.problems.joined() }?.contains("Two histories") == true)

        try world.cluster.wipe("node-1")
        try world.cluster.startAll()
        try #require(world.run(30_000) { world.isFilled })
        #expect(fork.reporting.isEmpty)
        try fork.expectClientsSee(3, of: "bob")
        world.expectAgreement()
    }

    @Test(arguments: [(["node-1"], false, "ada"), ([], true, "ada"), ([], false, "bob")] as [([NodeID], Bool, String)])
    func recoveryChoosesEitherHistory(named: [NodeID], prefersSetAside: Bool, kept: String) throws {
        let fork: Fork = try Fork(.init(elections: (1, 3), compacts: (true, true)))
        let world: World = fork.world
        try fork.bringBackWitnesses()
        try fork.waitUntilSetAside()
        let survivors: [NodeID] = named.isEmpty ? world.cluster.nodeIDs : named
        for id in world.cluster.nodeIDs {
            if survivors.contains(id) { world.cluster.kill(id) } else { try world.cluster.wipe(id) }
        }
        try world.cluster.recover(from: survivors, prefersSetAside: prefersSetAside)
        try world.cluster.startAll()
        try #require(world.run(30_000) { world.isFilled })
        #expect(fork.reporting.isEmpty)
        try fork.expectClientsSee(3, of: kept)
        world.expectAgreement()
    }

    @Test func aReplicaThatTheOtherHistoryHasRemovedIsNotDeleted() throws {
        let fork: Fork = try Fork(.init(), partitions: 8)
        let world: World = fork.world
        try world.cluster.join("node-4")
        try #require(world.run(30_000) { world.cluster.disks().values.contains { !$0.voters.contains("node-1") } })
        try fork.bringBackWitnesses()
        #expect(world.run(20_000) { fork.setAside(at: "node-1").count == 8 })
        #expect(try world.cluster.disk(of: "node-1")?.loadFacts()?.givenBack == [])
    }

    /// Each node misses elections and compactions.
    @Test func aReplicaThatIsOnlyBehindIsNotReported() throws {
        let world: World = try World(seed: 1, partitions: 2) {
            $0.durability.compactionMilliseconds = 500
            $0.durability.logHoldSeconds = 1
        }
        let group: ConversationID = try world.conversation(.group, "ada", "bob")
        let ada: SimulationDevice = try world.device("ada", "phone")
        for id in world.cluster.nodeIDs + world.cluster.nodeIDs {
            ada.send(to: group, "perhaps uncommitted")
            world.run(1)
            world.cluster.kill(id)
            ada.send(to: group, "missed")
            world.run(4_000)
            try world.cluster.start(id)
            world.run(1_000)
            try #require(world.run(20_000) { world.isFilled })
            #expect(world.cluster.checkInvariants().isEmpty)
        }
        world.expectWhole()
    }
}
