import NIOCore
import RoostChat
import RoostCore
import RoostModel
import RoostTesting
import Testing

@testable import RoostSimulation

@Suite(.simulated) struct TeamTests {
    @Test func aLongGroupIsErasedAlthoughItsLeaderDies() throws {
        let world = try World(seed: 1)
        let (ada, group) = try (world.user("ada"), world.conversation(.group, "ada", "bob"))
        let partition = PartitionID(of: group.uuid, count: 4)
        // These fill several pages.
        let text = ByteBuffer(string: "\"whiskers\(String(repeating: " ", count: 30_000))\"")
        for _ in 0...2 * ReadLimits.bytes / 30_000 {
            _ = world.propose(.send(text, to: group, from: ada, using: &world.generator))
        }
        func copies() throws -> Int {
            try world.cluster.nodeIDs.compactMap(world.cluster.disk).count { store in
                try store.logTexts(of: partition).contains { $0.contains("whiskers") }
            }
        }
        #expect(try copies() == 3)
        #expect(world.propose(Command(DeleteGroupCommand(group, by: ada))) == .done)
        let leader = try #require(world.cluster.leader(of: partition))
        world.cluster.kill(leader)
        world.run(2_000)
        try world.cluster.start(leader)
        world.run(10_000)
        #expect(try copies() == 0)
        world.expectAgreement()
    }

    @Test func theCheckerFindsADoctoredHistory() {
        #expect(
            TeamWatch.History(uses: ["a code": 1], deletionByGuest: .rejected(.notAllowed), readable: 0).breaches
                .isEmpty)
        #expect(TeamWatch.History(uses: ["a code": 2], deletionByGuest: .done, readable: 1).breaches.count == 3)
        #expect(RemovalWatch.Outcome().breaches.isEmpty)
        let doctored = RemovalWatch.Outcome(
            leaverHoldsSomething: true, hasColleagueInherited: false, hasAdminInherited: true, notesOfRevokedHook: 2,
            messagesOfColleague: 1)
        #expect(doctored.breaches.count == 5)
    }
}
