import NIOCore
import RoostModel
import RoostProtocol
import Testing

@testable import RoostClient

/// Nodes pass a message's content on byte for byte. No content may hold up a session, or cost it other messages.
@Suite(.timeLimit(.minutes(5))) struct OddContentTests {
    private let id = MachineHarness.conversation
    private let token = AccessToken(token: "t.o.k", userID: UserID(.zero), expiresIn: 60)

    @Test func contentThatNoNodeReadsFailsAlone() async throws {
        let server = try await TestServer()
        let client = try RoostClient(servers: [server.url])
        let session = await client.connect(.token(token), device: DeviceID(validated: "bot"))
        let node = try await server.connection()
        node.welcome()
        let texts = [#""\ud83d""#, "[NaN]", "0." + String(repeating: "5", count: 300)]
        let unreadable = texts.map(ByteBuffer.init(string:)) + [ByteBuffer(bytes: [0x22, 0xf0, 0x9f, 0x22])]
        let strict = ByteBuffer(string: #"{ "a" : 1.50, "b" : "\ud83d\ude00" }"#)
        for (seq, content) in zip(UInt64(1)..., unreadable) {
            let refused = await session.submit(content: content, to: .conversation(id))
            let next = await session.submit(content: strict, to: .conversation(id))
            #expect(await #expect(throws: RoostError.self) { try await refused.accepted() }?.code == .invalidJSON)
            let written = try #require(await node.nextSend())
            #expect(written.id == next.id && written.content == strict)
            node.accept(written, seq: seq)
            #expect(try await next.accepted().seq == seq)
        }
        await session.close()
        await client.shutdown()
        await server.close()
    }

    /// Each content is one that nodes accept, and each frame that carries a message is tried with it.
    @Test(arguments: [
        String(repeating: "[", count: 63) + String(repeating: "]", count: 63), "1e999", "[-1e-999]",
        String(repeating: "9", count: 255), #"{"a":1,"a":2}"#, #""\u0000""#, #"{"\u0000":"\uffff"}"#,
    ])
    func contentThatNodesAcceptArrivesInEveryFrame(content: String) throws {
        _ = try ClientFrame(parsing: ByteBuffer(string: #"{"to_user":"a","content":\#(content)}"#), contentLimit: .max)
        func fields(revision: Int) -> String {
            """
            "id":"\(MachineHarness.id(1))","conversation_id":"\(id)","seq":1,"sender_id":"\(MachineHarness.id(2))",\
            "origin_device_id":"phone","sent_at":1,"type":"text","revision":\(revision),"content":\(content)
            """
        }
        let conversation = """
            "id":"\(id)","type":"group","revision":3,"last_seq":3,"unread":1,"last_message":{\(fields(revision: 3))}
            """
        let frames = [
            #"{"op":"message","n":1,\#(fields(revision: 1))}"#,
            #"{"op":"updated","n":2,"message":{\#(fields(revision: 2))}}"#,
            #"{"op":"conversation","conversation":{\#(conversation)}}"#,
        ]
        var state = ChatState(me: token.userID)
        state.receive(ConversationRecord(id: id, type: "group"))
        for (revision, frame) in zip(UInt64(1)..., frames) {
            let text = ByteBuffer(string: frame)
            var journal = SessionJournal()
            journal.add(text, ConnectionMachine.Event.all(in: text), watched: PresenceSubscription())
            for item in journal.items { _ = state.take(item) }
            #expect(state.conversations[id]?.lastMessage?.revision == revision, "\(frame.prefix(20))")
            // The store must be able to write it too.
            _ = try APICoding.encode(state.conversations[id])
        }
    }
}
