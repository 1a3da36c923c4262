import Dispatch
import NIOCore
import NIOHTTP1
import NIOPosix
import RoostClient
import Synchronization
import Testing

@testable import RoostHTTPClient

@Suite(.timeLimit(.minutes(10))) struct HTTPClientTests {
    /// Answers with the number of the connection, unless the path asks for something else.
    private final class Answerer: ChannelInboundHandler {
        typealias InboundIn = HTTPServerRequestPart
        let number: Int
        let events: AsyncStream<String>.Continuation

        init(number: Int, events: AsyncStream<String>.Continuation) {
            self.number = number
            self.events = events
        }

        func channelRead(context: ChannelHandlerContext, data: NIOAny) {
            guard case .head(let head) = unwrapInboundIn(data) else { return }
            events.yield(head.uri)
            let plain = "HTTP/1.1 200 OK\r\ncontent-length: 1\r\n\r\n\(number)"
            let chunked = "HTTP/1.1 200 OK\r\ntransfer-encoding: chunked\r\n\r\n"
            let answer =
                switch head.uri {
                case "/eof/always": ""
                case "/eof/first" where number == 1: ""
                case "/eof/408" where number == 1: "HTTP/1.1 408 Idle\r\nconnection: close\r\n\r\n"
                case "/eof/begun" where number == 1: "HTTP/1.1 103 Early Hints\r\n\r\n"
                case "/brief": "HTTP/1.1 200 OK\r\nkeep-alive: timeout=0\r\ncontent-length: 1\r\n\r\n\(number)"
                case "/silent": ""
                case "/twice": plain + plain
                case "/hints": "HTTP/1.1 103 Early Hints\r\n\r\n" + plain
                case "/last": "HTTP/1.1 200 OK\r\nconnection: close\r\ncontent-length: 1\r\n\r\n\(number)"
                case "/eof/early": String(plain.dropLast())
                case "/eof": "HTTP/1.0 200 OK\r\n\r\n\(number)"
                case "/many/hints": String(repeating: "HTTP/1.1 103 Early Hints\r\n\r\n", count: 5_000) + plain
                case "/many/lines": String(repeating: "\r\n", count: 70_000) + plain
                case "/many/extensions": chunked + "1;" + String(repeating: "a", count: 140_000) + "\r\n1\r\n0\r\n\r\n"
                case "/padded": String(repeating: "\r\n", count: 50_000) + plain
                case "/large": chunked + "100000\r\n" + String(repeating: "a", count: 0x100000) + "\r\n0\r\n\r\n"
                case "/nan": "HTTP/1.1 429 Wait\r\nretry-after: nan\r\ncontent-length: 0\r\n\r\n"
                default: plain
                }
            context.channel.writeAndFlush(ByteBuffer(string: answer), promise: nil)
            if head.uri.hasPrefix("/eof") { context.close(promise: nil) }
        }

        func channelInactive(context: ChannelHandlerContext) { events.yield("closed \(number)") }
    }

    private final class Server: Sendable {
        private let channel: any Channel
        private let events: AsyncStream<String>

        init() async throws {
            let (events, sink) = AsyncStream.makeStream(of: String.self, bufferingPolicy: .bufferingOldest(100))
            let count = Atomic(0)
            self.events = events
            channel = try await ServerBootstrap(group: MultiThreadedEventLoopGroup.singleton)
                .childChannelInitializer { channel in
                    let number = count.add(1, ordering: .relaxed).newValue
                    return channel.eventLoop.makeCompletedFuture {
                        try channel.pipeline.syncOperations.addHandlers(
                            ByteToMessageHandler(HTTPRequestDecoder()), Answerer(number: number, events: sink))
                    }
                }.bind(host: "127.0.0.1", port: 0).get()
        }

        deinit { channel.close(promise: nil) }

        var url: String { "http://127.0.0.1:\(channel.localAddress?.port ?? 0)" }
        func sees(_ event: String) async -> Bool { await events.contains(event) }
    }

    private let server: Server
    private let client: HTTPClient

    init() async throws {
        server = try await Server()
        var options = HTTPClient.Options()
        options.connectTimeout = .minutes(5)
        options.maxCallsPerOrigin = 1
        options.maxIdleConnections = 1
        client = HTTPClient(on: MultiThreadedEventLoopGroup.singleton.next(), options: options)
    }

    private func get(
        _ path: String = "/", at other: Server? = nil, headers: HTTPHeaders = [:], timeout: TimeAmount = .minutes(5)
    ) async throws -> String {
        let url = (other ?? server).url + path
        return try await String(
            buffer: client.send(.GET, url, headers: headers, timeout: timeout, maxResponseBytes: 9).body)
    }

    private func post(_ path: String) async throws -> HTTPClient.Response {
        try await client.send(.POST, server.url + path, timeout: .minutes(5), maxResponseBytes: 9)
    }

    @Test func callsTakeTurnsOnAKeptConnection() async throws {
        async let first = get(), second = get("/hints"), third = get()
        let answers = try await [first, second, third]
        #expect(answers == ["1", "1", "1"])
    }

    @Test(arguments: ["/last", "/twice", "/eof", "/brief"])
    func aSpentConnectionIsNotKept(_ path: String) async throws {
        #expect(try await get(path) == "1")
        #expect(try await get(headers: ["connection": "close"]) == "2")
        #expect(try await get() == "3")
    }

    @Test(arguments: ["/eof/first", "/eof/408"])
    func aRequestThatMeetsTheCloseIsRepeatedOnANewConnection(_ path: String) async throws {
        #expect(try await get() == "1")
        #expect(try await String(buffer: post(path).body) == "2")
    }

    @Test(arguments: [("/eof/always", "3"), ("/eof/begun", "2")])
    func aRequestIsRepeatedOnlyOnceAndOnlyIfNothingCame(_ path: String, next: String) async throws {
        #expect(try await get() == "1")
        await #expect(throws: HTTPClient.Failure.closed) { try await post(path) }
        #expect(try await get() == next)
    }

    @Test func aRequestOnANewConnectionIsNotRepeated() async {
        await #expect(throws: HTTPClient.Failure.closed) { try await post("/eof/first") }
    }

    @Test func theClientRepeatsOnlyWhatIsSafeToRepeat() async throws {
        let address = try #require(ServerAddress(server.url))
        let transport = HTTPTransport(client: client, servers: [address], timeoutSeconds: 300)
        #expect(try await get() == "1")
        await #expect(throws: RoostError.self) { try await transport.call("POST", "/eof/first", repeatable: false) }
    }

    @Test(arguments: [
        ("timeout=5", 4_000), ("max=100, Timeout = \"2\"", 1_000), ("timeout=1", 500), ("timeout=600", 30_000),
        ("timeout=-1", 30_000), ("max=5", 30_000),
    ])
    func aConnectionIsGivenUpBeforeItsServerDoes(_ header: String, milliseconds: Int) {
        #expect(Connection.idleTime(after: ["Keep-Alive": header]) == .milliseconds(Int64(milliseconds)))
    }

    @Test(
        arguments: [
            ("7", 7), ("-7", 0), ("Sun, 06 Nov 1994 08:49:37 GMT", 77), ("Sunday, 06-Nov-94 08:49:37 GMT", 77),
            ("Sun Nov  6 08:49:37 1994", 77), ("Sat, 05 Nov 1994 08:49:37 GMT", 0), ("Nov 1994", nil),
        ] as [(String, Int?)])
    func retryAfterMayBeADate(_ text: String, seconds: Int?) {
        var headers: HTTPHeaders = ["Retry-After": text]
        #expect(headers.retryAfterSeconds(now: 784_111_700) == seconds)
        headers.add(name: "Date", value: "Sun, 06 Nov 1994 08:48:20 GMT")
        #expect(headers.retryAfterSeconds(now: 0) == seconds)
    }

    @Test func halfAnAnswerIsAnError() async {
        await #expect(throws: HTTPParserError.invalidEOFState) { try await get("/eof/early") }
    }

    @Test(arguments: ["/many/hints", "/many/lines", "/many/extensions"])
    func bytesThatTheParserSkipsAreBounded(_ path: String) async {
        await #expect(throws: HTTPClient.Failure.tooMuchOverhead) { try await get(path) }
    }

    @Test func overheadIsCountedPerAnswerAndWithoutTheBody() async throws {
        for _ in 0..<2 { #expect(try await get("/padded") == "1") }
        let large = try await client.send(.GET, server.url + "/large", timeout: .minutes(5), maxResponseBytes: 1 << 20)
        #expect(large.body.readableBytes == 1 << 20)
    }

    @Test func aRetryAfterThatIsNoNumberIsIgnored() async throws {
        let address = try #require(ServerAddress(server.url))
        let transport = HTTPTransport(client: client, servers: [address], timeoutSeconds: 300)
        #expect(try await transport.call("GET", "/nan", repeatable: true).retryAfterMilliseconds == nil)
    }

    @Test(arguments: ["127.0.0.1", "localhost"])
    func aRefusedAddressIsNotConnectedTo(_ host: String) async throws {
        struct Refused: Error {}
        var options = HTTPClient.Options()
        options.connectTimeout = .minutes(5)
        options.checkAddress = { _ in throw Refused() }
        let strict = HTTPClient(on: client.eventLoop, options: options)
        let url = server.url.replacing("127.0.0.1", with: host)
        await #expect(throws: Refused.self) {
            try await strict.send(.GET, url, timeout: .minutes(5), maxResponseBytes: 9)
        }
        let allowed = try await client.send(.GET, url, timeout: .minutes(5), maxResponseBytes: 9)
        #expect(String(buffer: allowed.body) == "1")
    }

    @Test func aSlowDomainHoldsUpOnlyItself() async throws {
        func lookUp(_ host: String) async throws -> Int {
            let lookup = NameLookup(of: host, on: client.eventLoop) {
                try (1...9).map { try SocketAddress(ipAddress: "192.0.2.\($0)", port: 1) }
            }
            return try await lookup.initiateAQuery(host: host, port: 1).get().count
        }
        let slow = NameLookup.queue(for: "a.slow.example")
        let other = try #require((0..<99).map { "\($0).example" }.first { NameLookup.queue(for: $0) !== slow })
        let wasAsked = Atomic(false)
        slow.suspend()
        let abandoned = NameLookup(of: "b.slow.example", on: client.eventLoop) {
            wasAsked.store(true, ordering: .relaxed)
            return []
        }
        #expect(try await lookUp(other) == 4)
        abandoned.cancelQueries()
        slow.resume()
        #expect(try await lookUp("c.slow.example") == 4)
        if wasAsked.load(ordering: .relaxed) { Issue.record("a lookup that nobody waits for was made") }
    }

    @Test func aHeaderCannotSmuggleAnother() async {
        await #expect(throws: HTTPParserError.invalidHeaderToken) { try await get(headers: ["a": "b\r\nc: d"]) }
    }

    @Test func callsThatGiveUpFreeTheirTurn() async throws {
        let stuck = Task { try await get("/silent") }
        #expect(await server.sees("/silent"))
        await #expect(throws: HTTPClient.Failure.timedOut) { try await get(timeout: .milliseconds(20)) }
        stuck.cancel()
        await #expect(throws: CancellationError.self) { try await stuck.value }
        #expect(await server.sees("closed 1"))
        #expect(try await get() == "2")
    }

    @Test func idleConnectionsAreBounded() async throws {
        #expect(try await get() == "1")
        #expect(try await get(at: Server()) == "1")
        #expect(try await get() == "2")
    }

    @Test func shuttingDownEndsCalls() async {
        let stuck = Task { try await get("/silent") }
        #expect(await server.sees("/silent"))
        await client.shutdown()
        await #expect(throws: CancellationError.self) { try await stuck.value }
        await #expect(throws: CancellationError.self) { try await get() }
    }

    @Test(
        arguments: [
            ("HTTPS://me@Shop.example:443", "shop.example /"), ("http://[::1]:443/a/#b", "[::1]:443 /a/"),
            ("http://bücher.example/a%2Fb?c=%2B+", "xn--bcher-kva.example /a%2Fb?c=%2B+"),
            ("http://a%00.example/", nil),
        ] as [(String, String?)])
    func urlsAreSplit(_ text: String, _ expected: String?) {
        #expect(HTTPURL(text).map { "\($0.origin.hostHeader) \($0.target)" } == expected)
    }
}
