import NIOCore
import RoostModel
import Testing

@testable import RoostChat
@testable import RoostCore
@testable import RoostProtocol
@testable import RoostSamples

@Suite("Frames of the server")
struct ServerFrameTests {
    private static let user = "11111111-1111-5111-9111-111111111111"
    private static let id = "44444444-4444-7444-9444-444444444444"
    private static let conversation = "33333333-3333-4333-9333-333333333333"
    private static let members = """
        "id":"\(id)","conversation_id":"\(conversation)","seq":7,"revision":7,"sender_id":"\(user)",\
        "origin_device_id":"phone","type":"text","content":"hi","sent_at":1700000000.123456
        """

    private func text(_ write: (inout ByteBuffer) -> Void) -> String { String(buffer: encoded(write)) }
    private func parse(_ text: String) throws(FrameError) -> ServerFrame {
        var buffer = ByteBuffer(string: "x" + text)
        buffer.moveReaderIndex(forwardBy: 1)
        return try ServerFrame(parsing: buffer)
    }

    @Test("A message frame is the same for all but the number")
    func message() throws {
        let tail = MessageFrame.encodeTail(Samples.message)
        for n: UInt64 in [1, 10, 12_345, .max] {
            let frame = text { MessageFrame.write(n: n, tail: tail, into: &$0) }
            #expect(frame == "{\"op\":\"message\",\"n\":\(n),\(Self.members)}")
            #expect(try parse(frame) == .message(n: n, Samples.message))
        }
    }

    @Test("A message on its own")
    func jsonMessage() throws {
        let json = JSONText { $0.value(Samples.message) }.bytes
        #expect(String(buffer: json) == "{\(Self.members)}")
        #expect(try JSONObject.read(json, Message.init(_:)) == Samples.message)
    }

    @Test("Content comes out as it went in")
    func content() throws {
        var message = Samples.message
        for raw in ["{ \"b\" :1.50 ,\n\"a\":\"\\u00e9\\/\" }", "null", "[ ]", "-0"] {
            message.content = ByteBuffer(string: raw)
            let tail = MessageFrame.encodeTail(message)
            guard case .message(_, let read) = try parse(text { MessageFrame.write(n: 1, tail: tail, into: &$0) })
            else {
                Issue.record("no message")
                continue
            }
            #expect(String(buffer: read.content) == raw)
        }
    }

    @Test("welcome")
    func welcome() throws {
        let welcome = WelcomeFrame(
            session: SessionID(0xab), node: "node-1", user: Samples.user, device: Samples.device, heartbeat: 30,
            maxFrame: 65_536, window: 256, nodes: ["http://a:8001", "https://b.example"])
        let frame = String(buffer: welcome.text)
        #expect(
            frame == """
                {"op":"welcome","session":"00000000000000ab","node_id":"node-1","user_id":"\(Self.user)",\
                "device_id":"phone","heartbeat":30,"max_frame":65536,"window":256,\
                "nodes":["http://a:8001","https://b.example"]}
                """)
        #expect(try parse(frame) == .welcome(welcome))

        var rewound = welcome
        rewound.rewound = true
        #expect(String(buffer: rewound.text).hasSuffix(#","rewound":true}"#))
        #expect(try parse(String(buffer: rewound.text)) == .welcome(rewound))
    }

    @Test("caught_up, accepted, skipped")
    func others() throws {
        #expect(String(buffer: CaughtUpFrame().text) == #"{"op":"caught_up"}"#)
        let incomplete = String(buffer: CaughtUpFrame(incomplete: true).text)
        #expect(incomplete == #"{"op":"caught_up","incomplete":true}"#)
        #expect(try parse(#"{"op":"caught_up"}"#) == .caughtUp(incomplete: false))
        #expect(try parse(incomplete) == .caughtUp(incomplete: true))

        let accepted = AcceptedFrame(
            id: Samples.messageID, conversation: Samples.conversation, seq: 7, sentAt: Samples.stamp)
        let acceptedText = String(buffer: accepted.text)
        #expect(
            acceptedText == """
                {"op":"accepted","id":"\(Self.id)","conversation_id":"\(Self.conversation)","seq":7,\
                "sent_at":1700000000.123456}
                """)
        #expect(try parse(acceptedText) == .accepted(accepted))

        let skipped = SkippedFrame(conversation: Samples.conversation, from: 1, to: 20)
        let skippedText = String(buffer: skipped.text)
        #expect(skippedText == #"{"op":"skipped","conversation_id":"\#(Self.conversation)","from":1,"to":20}"#)
        #expect(try parse(skippedText) == .skipped(skipped))
    }

    @Test("presence, subscribed")
    func presence() throws {
        func round(_ frame: PresenceFrame) throws -> String {
            let written = String(buffer: frame.text)
            #expect(try parse(written) == .presence(frame))
            return written
        }
        #expect(
            try round(PresenceFrame(user: Samples.user, status: .online))
                == #"{"op":"presence","user_id":"\#(Self.user)","status":"online"}"#)
        #expect(
            try round(PresenceFrame(user: Samples.user, status: .offline(lastSeen: nil)))
                == #"{"op":"presence","user_id":"\#(Self.user)","status":"offline"}"#)
        #expect(
            try round(PresenceFrame(user: Samples.user, status: .offline(lastSeen: Samples.stamp)))
                == #"{"op":"presence","user_id":"\#(Self.user)","status":"offline","last_seen":1700000000.123456}"#)

        #expect(String(buffer: SubscribedFrame().text) == #"{"op":"subscribed"}"#)
        let partly = SubscribedFrame(id: Samples.messageID, refused: [Samples.user])
        let written = String(buffer: partly.text)
        #expect(written == #"{"op":"subscribed","id":"\#(Self.id)","refused":["\#(Self.user)"]}"#)
        #expect(try parse(written) == .subscribed(partly))
    }

    @Test func typing() throws {
        let frame = TypingFrame(conversation: Samples.conversation, users: [Samples.user])
        let written = String(buffer: frame.text)
        let conversation = Samples.conversation.description
        #expect(
            written == #"{"op":"typing","conversation_id":"\#(conversation)","user_ids":["\#(Self.user)"],"count":1}"#)
        #expect(try parse(written) == .signal(.typing(frame)))
        let crowd = TypingFrame(conversation: Samples.conversation, users: Array(repeating: Samples.user, count: 12))
        #expect(crowd.users.count == 10 && crowd.count == 12)
    }

    @Test func conversations() throws {
        let conversation = Samples.conversation
        let json = ByteBuffer(string: #"{"type":"group", "id":"\#(conversation)"}"#)
        #expect(
            try parse(String(buffer: ConversationFrame(conversation, json, lastSeq: 0).text))
                == .conversation(conversation, json))
        #expect(
            try parse(String(buffer: ConversationFrame(left: conversation, settings: nil, revision: 3).text))
                == .conversation(conversation, nil))
        #expect(throws: FrameError.self) { try parse(#"{"op":"conversation","conversation":{"type":"group"}}"#) }
    }

    @Test("Errors of every code", arguments: ErrorCode.allCases)
    func errors(code: ErrorCode) throws {
        let frame = ServerError(
            code: code, detail: "a \"b\"", retryAfterMilliseconds: code.retryable ? 250 : nil, id: Samples.messageID)
        let written = String(buffer: frame.text)
        let retry = code.retryable ? "true,\"retry_after_ms\":250" : "false"
        #expect(
            written == """
                {"op":"error","code":"\(code.rawValue)","detail":"a \\"b\\"","retryable":\(retry),"id":"\(Self.id)"}
                """)
        let expected = ServerError(
            codeText: code.rawValue, detail: "a \"b\"", retryable: code.retryable,
            retryAfterMilliseconds: frame.retryAfterMilliseconds, id: Samples.messageID)
        #expect(expected.code == code)
        #expect(try parse(written) == .error(expected))
    }

    @Test("Only what is unknown or busy may be sent again")
    func retryable() {
        #expect(ErrorCode.allCases.filter(\.retryable) == [.rateLimited, .unavailable])
    }

    @Test("A client reads what a newer server says")
    func newer() throws {
        #expect(try parse(#"{"op":"confetti","x":[{}]}"#) == .unknown(op: "confetti"))
        #expect(
            try parse(#"{"op":"error","code":"teapot","retryable":true,"why":1}"#)
                == .error(ServerError(codeText: "teapot", detail: "", retryable: true)))
    }

    @Test(
        "Frames that break a rule are errors",
        arguments: [
            "", "[]", "{}", #"{"op":1}"#, #"{"op":"message","n":1}"#, #"{"op":"accepted"}"#, #"{"op":"error"}"#,
            #"{"op":"welcome","session":"xyz"}"#, #"{"op":"caught_up","incomplete":1}"#, #"{"op":"a","op":"b"}"#,
            #"{"op":"presence","status":"online"}"#,
            #"{"op":"presence","user_id":"33333333-3333-4333-9333-333333333333","status":"away"}"#,
            #"{"op":"skipped","conversation_id":"33333333-3333-4333-9333-333333333333","from":-1,"to":2}"#,
        ])
    func broken(text: String) {
        #expect(throws: FrameError.self) { try parse(text) }
    }

    @Test("Random messages come back as they were")
    func roundTrip() throws {
        var values = SampleSource(seed: 51)
        for _ in 0..<200 {
            var message: Message = values.sample()
            message.type = values.sample()
            (message.details, message.change, message.state) = (nil, nil, nil)
            if message.revisedAt <= message.seq { message.revisedAt = 0 }
            let text: String = values.sample()
            message.content = encoded { $0.writeJSON(string: text) }
            let json = JSONText { $0.value(message) }.bytes
            #expect(try JSONObject.read(json, Message.init(_:)) == message)
        }
    }
}
