import GRDB
import RoostCore
import RoostModel
import Synchronization
import Testing

@testable import RoostChat
@testable import RoostStorage

/// A further member's badge takes one statement, a further reply none, and asking again none at all.
@Suite struct BadgeCostTests {
    /// Returns the statements for the badges of all members, and those for asking again.
    private func statements(members: UInt64, replies: UInt64) throws -> [Int] {
        var group = try LedGroup()
        let others = (3..<3 + members).map { user($0) }
        group.apply(ChangeMembersCommand(conversation: group.id, actor: group.ada, users: others, action: .add))
        // This loads the memberships, which is done once for each user.
        _ = try group.read(BadgesRead(of: [user(2)] + others))
        group.send(by: user(2))
        let root = try #require(try group.read(ConversationRead(group.id, for: group.ada))).lastSeq
        for _ in 0..<replies { try group.reply(to: root, by: group.ada) }
        try group.replica.flush()
        let count = Mutex(0)
        try group.replica.store.readSnapshot { $0.trace { _ in count.withLock { $0 += 1 } } }
        return try (1...2).map { _ in
            let badges = try group.read(BadgesRead(of: [user(2)] + others))
            #expect(badges == [replies] + others.map { _ in 1 })
            return count.withLock { exchange(&$0, with: 0) }
        }
    }

    @Test func onlyMembersAddStatements() throws {
        let small = try statements(members: 5, replies: 5)
        #expect(small[0] > 0 && small[1] == 0)
        let large = try statements(members: 50, replies: 50)
        #expect(large == [small[0] + 45, 0])
    }
}
