import NIOCore
import NIOHTTP1
import RoostModel
import RoostProtocol
import Testing

@testable import RoostClient

/// What the library does when it meets a node before version 1.5.
@Suite(.timeLimit(.minutes(5))) @MainActor struct OldNodeTests {
    private let id = MachineHarness.conversation
    private let token = AccessToken(token: "t.o.k", userID: UserID(.zero), expiresIn: 60)

    @Test(arguments: [[], ["buttons", "calls", "changes", "polls", "signals", "state", "streams"]])
    func aSessionEndsWithoutWritingOrDiallingAgain(features: [String]) {
        var harness = MachineHarness()
        harness.feed(.start)
        harness.send(1)
        harness.feed(.connected)
        var welcome = WelcomeFrame(
            session: SessionID(1), node: "old", user: UserID(.zero), device: DeviceID(validated: "d"), heartbeat: 30,
            maxFrame: 65_536, window: 4, nodes: [])
        welcome.features = features
        harness.feed(.received(.welcome(welcome)))
        let expected: [ConnectionMachine.Action] = [
            .hangUp(code: 1000, reason: ""), .answer(MachineHarness.id(1), .failure(.nodeTooOld())), .wakeConsumer,
            .finish(.nodeTooOld()),
        ]
        #expect(harness.actions == expected)
        #expect(harness.machine.deadline == nil)
    }

    @Test func aMessengerSaysSoAndKeepsItsMessagesUntilItIsResumed() async throws {
        let server = try await TestServer(answering: "[]")
        let messenger = try await Messenger(servers: [server.url], store: nil)
        messenger.reset(for: token.userID)
        messenger.tokens.current = token
        messenger.change { $0.receive(ConversationRecord(id: id, type: "group")) }
        try messenger.perform(OperationRecord(op: "send", conversation: id, content: .string("waits")))
        await messenger.resume()
        let running = messenger.jobs[.session]?.task
        let old = try await server.connection()
        old.welcome(features: [])
        old.message(1, seq: 1)
        await running?.value
        #expect(await old.frame() == nil)
        #expect(messenger.status == .suspended)
        #expect(messenger.lastError == .nodeTooOld())
        #expect(messenger.offlineReason?.contains("1.5") == true)
        #expect(messenger.state.conversations[id]?.lastSeq == 0)

        await messenger.resume()
        let upgraded = try await server.connection()
        upgraded.welcome()
        #expect(await upgraded.nextSend()?.content == ByteBuffer(string: #""waits""#))
        #expect(messenger.lastError == nil)
        await messenger.suspend()
        await messenger.client.shutdown()
        await server.close()
    }

    /// The test server sends no `Cache-Control`, like a node of version 1.4.
    @Test(arguments: [("not_found", "node_too_old"), ("unknown_message", "unknown_message")])
    func aRouteThatTheNodeLacksIsNamed(sent: String, expected: String) async throws {
        let server = try await TestServer(answering: #"{"code":"\#(sent)"}"#, status: .notFound)
        let client = try RoostClient(servers: [server.url])
        let error = await #expect(throws: RoostError.self) { try await client.thread(1, in: id, token: token.token) }
        #expect(error?.code.rawValue == expected)
        #expect(error?.status == 404)
        await client.shutdown()
        await server.close()
    }

    @Test func aWrongPathAtACurrentNodeIsNotFound() {
        let body = Array(#"{"code":"not_found"}"#.utf8)
        let response = APIResponse(status: 404, body: body, retryAfterMilliseconds: nil, hasCacheControl: true)
        #expect(APICoding.error(of: response).code.rawValue == "not_found")
    }
}
