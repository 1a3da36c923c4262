import NIOCore
import RoostModel
import Testing

@testable import RoostProtocol
@testable import RoostSamples

@Suite struct ExtensionFrameTests {
    private static let place = #""conversation_id":"00000000-0000-4000-8000-000000000001""#

    @Test(arguments: [
        (#""content":"?","poll":["a","b"]"#, "poll must be an object"),
        (#""content":"?","poll":{"options":["a"]}"#, "poll.options must be an array of 2 to 12 texts"),
        (#""content":"?","poll":{"options":["é","e\u0301"]}"#, "poll.options must be different"),
        (#""content":"?","poll":{"options":["a"," "]}"#, "poll.options must be texts that are not blank"),
        (
            #""content":"?","poll":{"options":["a","\#(String(repeating: "語", count: 134))"]}"#,
            "poll.options must be texts of at most 400 bytes"
        ),
        (#""content":"?","poll":{"options":["a","b"],"multiple":1}"#, "poll.multiple must be true or false"),
        (#""content":{},"poll":{"options":["a","b"]}"#, "content must be the poll's question"),
        (#""content":"","streaming":true,"poll":{"options":["a","b"]}"#, "content must be the poll's question"),
        (#""op":"vote","seq":1,"options":[12]"#, "options must be an array of different indexes from 0 to 11"),
        (#""op":"vote","seq":1,"options":[1,1]"#, "options must be"),
        (#""op":"vote","seq":1,"options":[-1]"#, "options must be"),
        (#""content":"a","thread":0"#, "thread must be the seq of a message"),
        (#""content":"a","also_in_main":true"#, "also_in_main must be sent together with thread"),
        (#""op":"read","seq":2,"thread":1,"threads":true"#, "threads must be left out"),
    ])
    func badInputNamesItsField(_ fields: String, _ detail: String) throws {
        let error = try #require(throws: FrameError.self) {
            try ClientFrame(parsing: ByteBuffer(string: "{\(Self.place),\(fields)}"), contentLimit: 1_000)
        }
        #expect(error.code == .invalidField && error.detail.hasPrefix(detail), "\(error.detail)")
    }

    @Test func aReplyQuotesItsRootForClientsWithoutThreads() throws {
        var details = MessageDetails()
        details.thread = ThreadReply(root: 7, isAlsoInMain: true)
        var poll = Poll(options: ["a", "b"])
        (poll.counts, poll.ownVotes) = ([0, 2], [1])
        details.poll = poll
        var message = Message(
            id: MessageID(.zero), conversation: ConversationID(.zero), seq: 9, sender: UserID(.zero),
            originDevice: DeviceID(validated: "d"), type: "text", content: ByteBuffer(string: "1"), sentAt: 1,
            details: details)
        let read = try JSONObject.read(JSONText { $0.value(message) }.bytes, Message.init(_:))
        message.details?.replyTo = 7
        #expect(read == message)
    }
}
