import NIOCore
import NIOHTTP1
import RoostModel
import RoostProtocol
import Testing

@testable import RoostClient

/// The library's session against a real socket.
@Suite(.timeLimit(.minutes(5))) struct RoostSessionTests {
    private let target = SendTarget.conversation(MachineHarness.conversation)
    private let token = Identity.token(AccessToken(token: "t.o.k", userID: UserID(.zero), expiresIn: 60))

    /// Runs `body` with a session whose servers are the test's, in order.
    private func with(
        _ servers: [TestServer], start: SessionStart = .all, _ change: (inout SessionOptions) -> Void = { _ in },
        _ body: (RoostSession) async throws -> Void
    ) async throws {
        let client = try RoostClient(servers: servers.map(\.url))
        var options = SessionOptions()
        options.beginsWithFirstServer = true
        options.minBackoff = 4
        options.ackDelay = 1
        // What is tested is no time-out: the server's answers share the threads of the pool with all other tests.
        options.sendTimeout = 300_000
        options.welcomeTimeout = 300_000
        change(&options)
        let session = await client.connect(token, device: DeviceID(validated: "phone"), start: start, options: options)
        do {
            try await body(session)
        } catch {
            await session.close()
            await client.shutdown()
            for server in servers { await server.close() }
            throw error
        }
        await session.close()
        await client.shutdown()
        for server in servers { await server.close() }
    }

    @Test func asksForTheSessionAndSends() async throws {
        let server = try await TestServer()
        try await with([server]) { session in
            let connection = try await server.connection()
            #expect(
                connection.head.uri
                    == "/api/ws/\(UserID(.zero))?device_id=phone&start=all&features=changes,signals,streams,polls,buttons"
            )
            #expect(connection.head.headers.first(name: "sec-websocket-protocol") == "roost.v1, t.o.k")
            connection.welcome()
            async let accepted = session.send("hello \"you\"", to: target)
            let send = try #require(await connection.nextSend())
            #expect(send.content == ByteBuffer(string: #""hello \"you\"""#))
            #expect(send.conversation == MachineHarness.conversation)
            connection.accept(send, seq: 17)
            #expect(try await accepted.seq == 17)
        }
    }

    @Test func aDeviceThatNeverGotAMessageReturnsToItsFirstSession() async throws {
        let server = try await TestServer()
        try await with([server], start: .now) { session in
            let first = try await server.connection()
            #expect(first.head.uri.contains("&start=now&"))
            first.welcome(time: 1_000_000_000)
            first.close(code: 1012)
            #expect(try await server.connection().head.uri.contains("&start=990.0&"))
            #expect(await session.resumePoint == .at(990))
            #expect((1_000_000_000..<1_300_000_000).contains(try #require(await session.clusterTime)))
        }
    }

    @Test func aBrokenFrameFailsOnceAndAnEditKeepsItsMentions() async throws {
        let server = try await TestServer()
        try await with([server]) { session in
            let connection = try await server.connection()
            connection.welcome()
            let broken = await session.submit(content: ByteBuffer(string: "not JSON"), to: target)
            let error = await #expect(throws: RoostError.self) { try await broken.accepted() }
            #expect(error?.code == .invalidJSON)
            _ = await session.submit(.edit(text: "hi"), of: 1, in: MachineHarness.conversation, mentions: [.everybody])
            guard case .change(let edit)? = await connection.frame() else { return #expect(Bool(false), "no edit") }
            #expect(edit.mentions == [.everybody])
        }
    }

    @Test func goesToAnotherNodeAndSendsAgainWithTheSameId() async throws {
        let first = try await TestServer()
        let second = try await TestServer()
        try await with([first, second]) { session in
            let before = try await first.connection()
            before.welcome()
            let tickets = [
                await session.submit(content: ByteBuffer(string: "1"), to: target),
                await session.submit(content: ByteBuffer(string: "2"), to: target),
                await session.submit(content: ByteBuffer(string: "3"), to: target),
            ]
            let one = try #require(await before.nextSend())
            #expect(await before.nextSend()?.id == tickets[1].id)
            before.accept(one, seq: 1)
            #expect(try await tickets[0].accepted().seq == 1)
            before.close(code: 1012)

            let after = try await second.connection()
            after.welcome()
            let two = try #require(await after.nextSend())
            let three = try #require(await after.nextSend())
            #expect([two.id, three.id] == [tickets[1].id, tickets[2].id])
            after.accept(two, seq: 2)
            after.accept(three, seq: 3)
            #expect(try await tickets[2].accepted().seq == 3)
        }
    }

    @Test func sendsAChangeAgainUntilItIsAnswered() async throws {
        let server = try await TestServer()
        try await with([server]) { session in
            let before = try await server.connection()
            before.welcome()
            let ticket = await session.submit(.react(["👍"]), of: 7, in: MachineHarness.conversation)
            guard case .change(let first) = await before.frame() else { return #expect(Bool(false), "no change") }
            var expected = ClientChange(
                id: ticket.id, conversation: MachineHarness.conversation, target: 7, kind: .react(["👍"]))
            expected.ageMilliseconds = first.ageMilliseconds ?? 0
            #expect(first == expected)
            before.drop()

            let after = try await server.connection()
            after.welcome()
            guard case .change(let second) = await after.frame() else { return #expect(Bool(false), "no change") }
            expected.ageMilliseconds = max(first.ageMilliseconds ?? 0, second.ageMilliseconds ?? 0)
            #expect(second == expected)
            after.accept(
                ClientSend(id: ticket.id, conversation: MachineHarness.conversation, content: ByteBuffer()), seq: 9)
            #expect(try await ticket.accepted().seq == 9)
        }
    }

    @Test func survivesABrokenConnectionAndANodeThatIsGone() async throws {
        let gone = try await TestServer()
        let alive = try await TestServer()
        try await with([gone, alive]) { session in
            try await gone.connection().drop()
            await gone.close()
            for _ in 0..<3 {
                let connection = try await alive.connection()
                connection.welcome()
                connection.drop()
            }
            let connection = try await alive.connection()
            connection.welcome()
            async let accepted = session.send("x", to: target)
            connection.accept(try #require(await connection.nextSend()), seq: 1)
            #expect(try await accepted.seq == 1)
        }
    }

    @Test func filtersWhatComesTwiceAndAcknowledgesAfterTheConsumer() async throws {
        let server = try await TestServer()
        try await with([server]) { session in
            let first = try await server.connection()
            first.welcome()
            for seq in 1...3 as ClosedRange<UInt64> { first.message(seq, seq: seq) }
            let messages = session.messages.makeAsyncIterator()
            #expect(try await messages.next()?.text == "m1")
            #expect(try await messages.next()?.seq == 2)
            #expect(await first.nextAck() == 1)
            first.drop()

            let second = try await server.connection()
            second.welcome()
            for seq in 2...4 as ClosedRange<UInt64> { second.message(seq - 1, seq: seq) }
            #expect(try await messages.next()?.seq == 3)
            #expect(await second.nextAck() == 1)
            #expect(try await messages.next()?.seq == 4)
            #expect(await second.nextAck() == 2)
        }
    }

    @Test func aConsumerThatDoesNotComeIsNotAcknowledgedFor() async throws {
        let server = try await TestServer()
        try await with([server]) { session in
            let connection = try await server.connection()
            connection.welcome(window: 4)
            for seq in 1...4 as ClosedRange<UInt64> { connection.message(seq, seq: seq) }
            // A round trip behind the messages: had they been acknowledged, it would have come before.
            let ticket = await session.submit(content: ByteBuffer(string: "1"), to: target)
            guard case .send(let send)? = await connection.frame() else {
                return #expect(Bool(false), "something before the send")
            }
            connection.accept(send, seq: 5)
            _ = try await ticket.accepted()
            let second = await session.submit(content: ByteBuffer(string: "2"), to: target)
            guard case .send(let again)? = await connection.frame() else {
                return #expect(Bool(false), "something before the send")
            }
            #expect(again.id == second.id)
            connection.accept(again, seq: 6)
            let messages = session.messages.makeAsyncIterator()
            for seq in 1...4 as ClosedRange<UInt64> { #expect(try await messages.next()?.seq == seq) }
        }
    }

    @Test func newsOfADirectConversationMakesItAskWhatIsGone() async throws {
        let id = MachineHarness.conversation
        var second = ByteBuffer()
        MessageFrame.write(n: 2, tail: MessageFrame.encodeTail(MachineHarness.message(2)), into: &second)
        let server = try await TestServer(answering: "[\(String(buffer: second))]")
        try await with([server]) { session in
            let connection = try await server.connection()
            connection.welcome()
            for seq in 1...2 as ClosedRange<UInt64> { connection.message(seq, seq: seq) }
            // It asks one question at a time, so by the second it has taken in the first answer.
            for _ in 1...2 {
                connection.write(
                    ByteBuffer(string: #"{"op":"conversation","conversation":{"id":"\#(id)","type":"direct"}}"#))
                #expect(await server.call()?.hasPrefix("/api/conversations/\(id)/messages?seqs=1") == true)
            }
            #expect(try await session.messages.makeAsyncIterator().next()?.seq == 2)
        }
    }

    @Test func endsWithTheReason() async throws {
        let server = try await TestServer()
        try await with([server]) { session in
            let connection = try await server.connection()
            connection.welcome()
            connection.close(code: 4409)
            let messages = session.messages.makeAsyncIterator()
            let error = await #expect(throws: RoostError.self) { try await messages.next() }
            #expect(error?.code == .replaced)
            let late = await #expect(throws: RoostError.self) { try await session.send("x", to: target) }
            #expect(late?.code == .closed)
        }
    }

    @Test func aTokenThatIsRefusedEndsIt() async throws {
        let server = try await TestServer(refusingWith: .unauthorized)
        try await with([server]) { session in
            let messages = session.messages.makeAsyncIterator()
            let error = await #expect(throws: RoostError.self) { try await messages.next() }
            #expect(error?.code == .unauthorized)
        }
    }

    @Test func closingEndsTheSequence() async throws {
        let server = try await TestServer()
        try await with([server]) { session in
            let connection = try await server.connection()
            connection.welcome()
            async let message = session.messages.makeAsyncIterator().next()
            await session.close()
            #expect(try await message == nil)
            #expect(await connection.frame() == nil)
        }
    }

    @Test func cancellingTheConsumerDoesNotEndTheSession() async throws {
        let server = try await TestServer()
        try await with([server]) { session in
            let connection = try await server.connection()
            connection.welcome()
            let message = try await withThrowingTaskGroup(of: Message?.self) { group in
                group.addTask { try await session.messages.makeAsyncIterator().next() }
                group.cancelAll()
                return try await group.next() ?? nil
            }
            #expect(message == nil)
            connection.message(1, seq: 1)
            #expect(try await session.messages.makeAsyncIterator().next()?.seq == 1)
        }
    }
}
