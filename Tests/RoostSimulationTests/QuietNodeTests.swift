import RoostChat
import RoostCore
import RoostModel
import RoostNode
import RoostSimulation
import RoostStorage
import RoostTesting
import Testing

/// A node with little to do gathers its rows and its compactions into few commits.
@Suite(.simulated) struct QuietNodeTests {
    /// Returns conversations in several partitions, once the work of making them is done.
    private func conversations(in world: World) throws -> [ConversationID] {
        let all = try (0..<10).map { _ in try world.conversation(.group, "ada", "bob") }
        try #require(Set(all.map(world.cluster.partition(of:))).count > 1)
        world.run(25_000)
        return all
    }

    @Test func tenMessagesInTenSecondsShareTheirRowsAndTheirCompaction() throws {
        let world = try World(seed: 1, nodes: 1)
        let all = try conversations(in: world)
        // A member's first message changes their row, which is not routine.
        for conversation in all { try world.write(in: conversation, by: "ada") }
        world.run(25_000)
        var commits: [[PartitionWrite]] = []
        world.cluster.onSynced = { _, writes in commits.append(writes) }
        for conversation in all {
            try world.write(in: conversation, by: "ada")
            world.run(1_000)
        }
        world.run(4_200)
        #expect(all.allSatisfy { world.cluster.storedSeqs(of: $0) == [[1, 2]] })
        world.run(10_000)
        let withRows = commits.count { $0.contains { $0.appliedIndex != nil } }
        let withBases = commits.count { $0.contains { $0.base != nil } }
        #expect(withRows >= 1 && withRows <= 3)
        #expect(withBases >= 1 && withBases <= 3)
    }

    @Test func rowsThatWaitAreReadAtOnceAndSurviveACrash() throws {
        let world = try World(seed: 1, nodes: 1)
        let conversation = try #require(try conversations(in: world).first)
        func messagesOfBob() throws -> Int {
            var time: Int64 = 0
            let partition = world.cluster.partition(of: conversation)
            return try world.sync(try world.user("bob"), of: partition, after: &time, limit: 100).count
        }
        try world.write(in: conversation, by: "ada")
        #expect(try messagesOfBob() == 1)
        try world.write(in: conversation, by: "ada")
        #expect(world.cluster.storedSeqs(of: conversation) == [[1]])
        world.cluster.kill(world.node(1))
        try world.cluster.start(world.node(1))
        #expect(world.run(20_000) { world.cluster.storedSeqs(of: conversation) == [[1, 2]] })
        #expect(try messagesOfBob() == 2)
    }
}
