import Logging
import NIOConcurrencyHelpers
import NIOCore
import NIOEmbedded
import NIOHTTP1
import NIOPosix
import RoostChat
import RoostHTTPClient
import RoostModel
import RoostProtocol
import RoostSystem
import Testing

@testable import RoostAPI
@testable import RoostHTTPServer
@testable import RoostServerTesting

/// What runs on the event loop, and what must not.
@Suite(.timeLimit(.minutes(5))) struct LightCallTests {
    /// Whether the node was asked on the event loop during the call, for each question.
    private func places(of path: String, token: String, at server: TestServer) async throws -> Set<Bool> {
        let (seen, loop): (NIOLockedValueBox<Set<Bool>>, any EventLoop) = (NIOLockedValueBox([]), server.core)
        server.node.state.withLockedValue { state in
            state.onRead = { _ in
                seen.withLockedValue { _ = $0.insert(loop.inEventLoop) }
                return nil
            }
        }
        _ = try await server.connect().call("GET", path, token: token)
        return seen.value
    }

    private let page: String = "/api/conversations/0195f1c2-0000-7000-8000-000000000001/messages"

    @Test func onlyLightRoutesRunOnTheLoop() async throws {
        try await TestServer.run { server in
            let token: String = try await server.user("alice").token
            #expect(try await places(of: page + "?size=30", token: token, at: server) == [true])
            #expect(try await places(of: "/api/devices", token: token, at: server) == [false])
            let long: String = page + "?x=" + String(repeating: "x", count: 5_000)
            #expect(try await places(of: long, token: token, at: server) == [false])
        }
    }

    /// The account of a provider's token is read right after its signature is checked.
    @Test func onlyTheTokensOfProvidersLeaveTheLoop() async throws {
        let shop: TestProvider = TestProvider()
        try await shop.run { server in
            let own: String = try await server.user("alice").token
            #expect(try await places(of: page, token: own, at: server) == [true])
            #expect(try await places(of: page, token: shop.token(), at: server) == [false, true])
        }
    }

    @Test(arguments: [Response.maxBytesOnLoop, Response.maxBytesOnLoop + 1])
    func aLargeAnswerIsRenderedOffTheLoop(_ bytes: Int) async {
        let loop: any EventLoop = TestProcess.eventLoops(1).next()
        await Task(executorPreference: LoopExecutor(loop)) {
            let response: Response = await .json(about: bytes) { $0.value(loop.inEventLoop) }
            #expect(String(buffer: response.body) == "\(bytes <= Response.maxBytesOnLoop)")
            #expect(loop.inEventLoop)
        }.value
    }

    @Test func aFloodOfLightCallsOverflowsToThePool() async throws {
        let loop: any EventLoop = TestProcess.eventLoops(1).next()
        let (began, mayEnd): (EventQueue<Bool>, EventLoopPromise<Void>) = (EventQueue(), loop.makePromise())
        let table: RouteTable = RouteTable([])
        table.get("/a", .user, .light) { _ in
            began.push(loop.inEventLoop)
            try await mayEnd.futureResult.get()
            return Response(status: .ok)
        }
        let router: Router = Router(table.routes, behind: [.user: []], logger: Logger(label: "test"))
        func call() -> Task<HTTPAnswer, Never> {
            Task(executorPreference: LoopExecutor(loop)) {
                await router.answer(HTTPCall(head: HTTPRequestHead(version: .http1_1, method: .GET, uri: "/a")))
            }
        }
        var calls: [Task<HTTPAnswer, Never>] = []
        for number in 1...Router.maxLightCalls + 2 {
            calls.append(call())
            #expect(try await began.next() == (number <= Router.maxLightCalls))
        }
        mayEnd.succeed()
        for running in calls { _ = await running.value }
        _ = await call().value
        #expect(try await began.next())
    }
}

/// The work that a connection spares for each call.
@Suite(.timeLimit(.minutes(5))) struct ConnectionUpkeepTests {
    @Test func aDeadlineExpiresExactlyHoweverItWasMoved() {
        let channel: EmbeddedChannel = EmbeddedChannel()
        let deadline: ConnectionDeadline = ConnectionDeadline(gate: nil)
        var expired: [Int] = []
        func set(_ milliseconds: Int) {
            deadline.set(milliseconds, isIdle: true, channel) { expired.append(milliseconds) }
        }
        func pass(_ milliseconds: Int64) { channel.embeddedEventLoop.advanceTime(by: .milliseconds(milliseconds)) }
        for (first, second) in [(5_000, 60_300), (60_000, 5_100), (20, 30)] {
            expired = []
            set(first)
            pass(10)
            set(second)
            pass(Int64(second) - 1)
            #expect(expired.isEmpty)
            pass(1)
            #expect(expired == [second])
            pass(100_000)
            #expect(expired == [second])
        }
        set(1_500)
        deadline.clear()
        pass(100_000)
        #expect(expired == [30])
    }

    /// It never answers before the test ends.
    private struct Silent: HTTPService {
        func answer(_ call: HTTPCall) async -> HTTPAnswer {
            _ = try? await EventQueue<Void>().next()
            return .reply(Response(status: .ok))
        }
    }

    /// Each element is one read of the socket.
    @Test(arguments: [
        (["GET / HTTP/1.1\r\nhost: x\r\n\r\n"], true),
        (["GET / HTTP/1.1\r\nhost: x\r\n\r\n", "G"], false),
        (["GET / HTTP/1.1\r\nhost: x\r\n\r\nGET / HTTP/1.1\r\nhost: x\r\n\r\n"], false),
        (["GET / HTTP/1.1\r\nhost: x\r\ncontent-length: 2\r\n\r\n"], false),
        (["POST / HTTP/1.1\r\nhost: x\r\ncontent-length: 0\r\n\r\n"], false),
    ])
    func readingGoesOnOnlyWhileTheClientWaitsForARead(_ reads: [String], isReading: Bool) async throws {
        let channel: NIOAsyncTestingChannel = NIOAsyncTestingChannel()
        let port: HTTPPort = HTTPPort(host: "", number: 0, limits: .patient(), connections: ConnectionLimits(total: 1))
        let pace: AnonymousPace = AnonymousPace(
            limits: port.connections, proxies: port.proxies, usesTLS: false, loop: channel.eventLoop)
        try await channel.eventLoop.submit {
            try channel.pipeline.syncOperations.addHandlers(
                ByteToMessageHandler(HTTPRequestDecoder()),
                HTTPExchangeHandler(service: Silent(), port: port, gate: nil, pace: pace, peer: ClientAddress(nil)))
        }.get()
        for text in reads { try await channel.writeInbound(ByteBuffer(string: text)) }
        let option: (any Sendable)? = channel.options.first { $0.option is ChannelOptions.Types.AutoReadOption }?.value
        #expect(option as? Bool == (isReading ? nil : false))
        channel.pipeline.fireChannelInactive()
    }
}
