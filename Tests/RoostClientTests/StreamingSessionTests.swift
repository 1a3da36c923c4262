import NIOCore
import RoostModel
import RoostProtocol
import Testing

@testable import RoostClient

/// Streamed answers against a real socket.
@Suite(.timeLimit(.minutes(5))) struct StreamingSessionTests {
    private let id = MachineHarness.conversation

    private func with(_ server: TestServer, _ body: (RoostSession) async throws -> Void) async throws {
        let client = try RoostClient(servers: [server.url])
        var options = SessionOptions()
        (options.minBackoff, options.sendTimeout, options.welcomeTimeout) = (4, 300_000, 300_000)
        let token = AccessToken(token: "t.o.k", userID: UserID(.zero), expiresIn: 60)
        let session = await client.connect(.token(token), device: DeviceID(validated: "bot"), options: options)
        do { try await body(session) } catch { Issue.record(error) }
        await session.close()
        await client.shutdown()
        await server.close()
    }

    private func nextEdit(_ connection: TestConnection) async throws -> (
        id: MessageID, type: String, text: String, stage: StreamStage?
    ) {
        while let frame = await connection.frame() {
            guard case .change(let change) = frame, case .edit(let type, let content) = change.kind else { continue }
            return try (#require(change.id), type, APICoding.value(String.self, of: content), change.stream)
        }
        throw ChannelError.eof
    }

    /// Not the empty pieces, which keep an answer open whenever its source takes long.
    private func nextPiece(_ connection: TestConnection) async -> ClientFrame? {
        let empty = ClientFrame.signal(ClientSignal(.append(TextPiece(seq: 7, offset: 0, text: "")), in: id))
        while let frame = await connection.frame() { if frame != empty { return frame } }
        return nil
    }

    @Test func itGoesOnInTheNextSessionUntilAReaderStopsIt() async throws {
        let server = try await TestServer()
        try await with(server) { session in
            let (pieces, sink) = AsyncStream.makeStream(of: String.self, bufferingPolicy: .bufferingOldest(8))
            async let answer = session.stream(pieces, to: .conversation(id), type: "markdown")
            let first = try await server.connection()
            first.welcome()
            let send = try #require(await first.nextSend())
            #expect(send.details?.stream == .open && send.type == "markdown")
            first.accept(send, seq: 7)
            sink.yield("日本")
            let piece = ClientFrame.signal(ClientSignal(.append(TextPiece(seq: 7, offset: 0, text: "日本")), in: id))
            #expect(await nextPiece(first) == piece)
            first.drop()
            let second = try await server.connection()
            second.welcome()
            #expect(await second.frame() == piece)
            second.write(StopFrame(conversation: id, seq: 7, user: .everybody).text)
            let end = try await nextEdit(second)
            #expect(end.text == "日本" && end.stage == .done && end.type == "markdown")
            second.write(AcceptedFrame(id: end.id, conversation: id, seq: 8, sentAt: 2).text)
            #expect(try await answer == StreamedAnswer(conversation: id, seq: 7, text: "日本", wasStopped: true))
        }
    }

    @Test func aDeletionCancelsTheSource() async throws {
        let server = try await TestServer()
        try await with(server) { session in
            let (pieces, sink) = AsyncStream.makeStream(of: String.self, bufferingPolicy: .bufferingOldest(8))
            sink.yield("Once")
            async let error = #expect(throws: RoostError.self) {
                try await session.stream(pieces, to: .conversation(id))
            }
            let connection = try await server.connection()
            connection.welcome()
            connection.accept(try #require(await connection.nextSend()), seq: 7)
            try #require(await nextPiece(connection) != nil)
            var deletion = MachineHarness.message(8)
            deletion.change = .init(target: 7, author: deletion.sender, kind: .delete)
            var frame = ByteBuffer()
            MessageFrame.write(n: 1, isChange: true, tail: MessageFrame.encodeTail(deletion), into: &frame)
            connection.write(frame)
            #expect(await error?.code == .unknownMessage)
            if case .enqueued = sink.yield("more") { Issue.record("the source is still read") }
        }
    }

    @Test func anEndThatIsTooLargeIsShortened() async throws {
        let server = try await TestServer()
        try await with(server) { session in
            let (pieces, sink) = AsyncStream.makeStream(of: String.self, bufferingPolicy: .bufferingOldest(8))
            sink.yield("0123456789")
            sink.finish()
            async let error = #expect(throws: RoostError.self) {
                try await session.stream(pieces, to: .conversation(id))
            }
            let connection = try await server.connection()
            connection.welcome()
            connection.accept(try #require(await connection.nextSend()), seq: 7)
            connection.write(ServerError(code: .tooLarge, detail: "no", id: try await nextEdit(connection).id).text)
            let end = try await nextEdit(connection)
            #expect(end.text == "012345678" && end.stage == .interrupted)
            connection.write(AcceptedFrame(id: end.id, conversation: id, seq: 8, sentAt: 2).text)
            #expect(await error?.code == .tooLarge)
        }
    }

    @Test func anAnswerThatAnEarlierRunAwaitedIsLoadedFromHistory() async throws {
        var whole = MachineHarness.message(1)
        whole.details = MessageDetails(replyTo: 9, stream: .done)
        let page = JSONText { $0.array([whole]) { $0.object($1.writeFields) } }.bytes
        let server = try await TestServer(answering: String(buffer: page))
        try await with(server) { session in
            let connection = try await server.connection()
            connection.welcome()
            var end = MachineHarness.message(2)
            end.sender = UserID(MachineHarness.id(2).uuid)
            (end.details, end.change) = (.init(stream: .done), .init(target: 1, author: end.sender, kind: .edit))
            var frame = ByteBuffer()
            MessageFrame.write(n: 1, isChange: true, tail: MessageFrame.encodeTail(end), into: &frame)
            connection.write(frame)
            #expect(try await session.messages.makeAsyncIterator().next() == whole)
        }
    }
}
