import NIOCore
import RoostChat
import RoostModel
import RoostProtocol
import Testing

@testable import RoostAPI

@Suite struct ThreadAnswerTests {
    /// During an upgrade, a root comes without a summary of its own.
    @Test(arguments: [false, true]) func aRootHasItsRepliesOnce(hasOwnSummary: Bool) throws {
        var thread = MemberThread(conversation: ConversationID(.zero), seq: 1)
        thread.replies = ThreadSummary(count: 2, lastSeq: 3, lastAt: 1, users: [])
        thread.root = Message(
            id: MessageID(.zero), conversation: thread.conversation, seq: 1, sender: UserID(.zero),
            originDevice: try #require(DeviceID("d")), type: "text", content: ByteBuffer(string: "1"), sentAt: 1)
        var details = MessageDetails()
        details.replies = thread.replies
        if hasOwnSummary { thread.root?.details = details }
        let text = String(buffer: JSONText.object { thread.writeFields(to: &$0) }.bytes)
        #expect(text.ranges(of: #""replies":{"count":2"#).count == 1)
    }
}
