import GRDB
import RoostCore
import RoostModel
import Synchronization
import Testing

@testable import RoostChat
@testable import RoostStorage

/// What a reply costs each follower of its thread does not depend on the thread's length.
@Suite struct ThreadCostTests {
    /// Returns the statements that find a follower's last message and unread counts.
    private func statements(replies: Int) throws -> [String] {
        var group = try LedGroup()
        group.send(by: user(2))
        var details = MessageDetails()
        details.complete(try group.read(ThreadRootRead(conversation: group.id, seq: 1, user: group.ada)))
        for _ in 0..<replies { group.send(by: group.ada, details) }
        try group.replica.flush()
        let statements = Mutex<[String]>([])
        try group.replica.store.readSnapshot { db in
            db.trace { event in
                if case .statement(let statement) = event { statements.withLock { $0.append(statement.sql) } }
            }
        }
        let reading = try group.read(ConversationRead(group.id, for: user(2)))?.reading
        #expect(reading?.lastMessage?.seq == UInt64(replies + 1))
        #expect(reading?.details?.threads.unread.messages == UInt64(replies))
        return statements.withLock { $0 }
    }

    @Test func aFollowersLastMessageNeedsNeitherTheMainLineNorTheRoot() throws {
        let short = try statements(replies: 100)
        let mainLine = PageStatements.of(.mainLine, descending: true).events
        #expect(!short.isEmpty && !short.contains(mainLine))
        #expect(try statements(replies: 1_500).count == short.count)
    }

    @Test func followersWhoAreFarBehindShareOneScan() throws {
        var group = try LedGroup()
        group.send(by: user(2))
        var details = MessageDetails()
        details.complete(try group.read(ThreadRootRead(conversation: group.id, seq: 1, user: group.ada)))
        for _ in 0..<200 { group.send(by: group.ada, details) }
        try group.replica.flush()
        let scans = Mutex(0)
        try group.replica.store.readSnapshot { db in
            db.trace { event in
                if case .statement(let statement) = event, statement.sql.hasPrefix("SELECT seq, sender FROM") {
                    scans.withLock { $0 += 1 }
                }
            }
        }
        let requests = Array(repeating: UpdateRequest(user: user(2), needsConversation: true), count: 30)
        let updates = try group.read(UpdatesRead(of: group.id, requests))
        let counts = updates.items.map { $0.conversation?.reading?.details?.threads.unread.messages }
        #expect(counts == Array(repeating: 200, count: 30))
        #expect(scans.withLock { $0 } == 1)
    }
}
