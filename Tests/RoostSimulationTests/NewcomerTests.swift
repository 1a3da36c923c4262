import RoostChat
import RoostCore
import RoostModel
import RoostSimulation
import RoostTesting
import Testing

@Suite(.simulated) struct NewcomerTests {
    @Test func aSignUpIsFinishedAfterItsNodeHasDied() throws {
        let world: World = try World(seed: 1)
        let groups: [ConversationID] = try (0..<3).map { _ in try world.conversation(.group, "ada") }
        let account: AccountRecord = AccountRecord(
            user: UserID(foldedUsername: "bob"), username: "bob", passwordHash: "-", role: .user, createdAt: 1)
        #expect(world.propose(Command(Newcomer(account, joining: groups)), at: world.node(1)) == .done)
        #expect(world.propose(Command(account), at: world.node(1)) == .created(at: 1))
        world.cluster.kill(world.node(1))
        world.run(10_000)
        for group in groups {
            let shown: ConversationSnapshot? = try world.read(ConversationRead(group, for: account.user)).get()
            #expect(shown?.memberCount == 2 && shown?.lastSeq == 1)
        }
    }
}
