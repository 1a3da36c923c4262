import Foundation
import NIOCore
import NIOEmbedded
import NIOPosix
import RoostPeers
import Testing

@testable import RoostCertificates
@testable import RoostHTTPServer
@testable import RoostServerTesting
@testable import RoostTLS

@Suite("TLS in a channel", .timeLimit(.minutes(2))) struct TLSHandlerTests {
    @Test(arguments: [7, 1_000, 16_406, Int.max])
    func dataArrivesHoweverItIsCut(_ size: Int) throws {
        let pair = try TLSPair()
        let long = (0..<8_000).map(String.init).joined(separator: " ")
        pair.client.send("before the handshake")
        pair.server.send(long)
        try pair.talk(inPiecesOf: size)
        pair.client.send(long)
        try pair.talk(inPiecesOf: size)
        #expect(String(buffer: pair.server.received) == "before the handshake" + long)
        #expect(String(buffer: pair.client.received) == long)
        #expect(pair.client.events == [.secured(nil)] && pair.server.events == [.secured(nil)])
    }

    @Test func writesBetweenFlushesShareARecord() throws {
        let pair = try TLSPair()
        try pair.talk()
        let writes = ["a", "", "b"].map { pair.server.channel.write(ByteBuffer(string: $0)) }
        #expect(try pair.server.takeOutput().readableBytes == 0)
        pair.server.channel.flush()
        for write in writes { try write.wait() }
        #expect(try pair.server.takeOutput().readableBytes == 2 + 22)
    }

    @Test(arguments: [(["http/1.1", "h2"], "h2"), (["http/1.1"], "http/1.1"), (["spdy"], nil), ([], nil)])
    func theServerChoosesTheProtocol(_ offered: [String], _ chosen: String?) throws {
        let pair = try TLSPair(offering: offered, speaking: ["h2", "http/1.1"])
        try pair.talk()
        #expect(pair.client.events == [.secured(chosen)] && pair.server.events == [.secured(chosen)])
    }

    @Test(arguments: [
        ("A.shop.example.", true), ("shop.example", false), ("a.b.shop.example", false), ("a.shop.example.evil", false),
        (".shop.example", false), ("", false),
    ])
    func aWildcardCoversOneLabel(_ host: String, _ passes: Bool) throws {
        let pair = try TLSPair(name: "*.shop.example", host: host)
        pair.client.send("secret")
        try pair.talk()
        #expect((pair.client.events == [.secured(nil)]) == passes)
        #expect((pair.server.received.readableBytes > 0) == passes)
    }

    @Test(arguments: [false, true])
    func aCloseComesAfterTheDataAndIsNoError(byServer: Bool) throws {
        let pair = try TLSPair()
        try pair.talk()
        let (leaver, other) = byServer ? (pair.server, pair.client) : (pair.client, pair.server)
        leaver.channel.write(ByteBuffer(string: "bye"), promise: nil)
        leaver.channel.close(promise: nil)
        try pair.talk()
        #expect(String(buffer: other.received) == "bye")
        #expect(other.events == [.secured(nil), .closed] && leaver.events == other.events)
    }

    @Test func anEndWithoutCloseNotifyIsAnError() throws {
        let pair = try TLSPair()
        try pair.talk()
        pair.client.channel.pipeline.fireChannelInactive()
        pair.server.channel.pipeline.fireUserInboundEventTriggered(ChannelEvent.inputClosed)
        #expect(pair.client.events == [.secured(nil), .failed(.truncated), .closed])
        #expect(pair.server.events == [.secured(nil), .failed(.truncated), .inputClosed])
    }

    @Test(arguments: [0, 1, 2, 5, 10, 11, 26], [false, true])
    func aChangedRecordEndsTheConnection(at index: Int, byServer: Bool) throws {
        let pair = try TLSPair()
        try pair.talk()
        let (sender, receiver) = byServer ? (pair.server, pair.client) : (pair.client, pair.server)
        sender.send("hello")
        var record = Array(try sender.takeOutput().readableBytesView)
        record[index] ^= 1
        receiver.receive(ByteBuffer(bytes: record))
        #expect(receiver.received.readableBytes == 0 && !receiver.channel.isActive)
    }

    @Test func aRecordIsGoodOnce() throws {
        let pair = try TLSPair()
        try pair.talk()
        pair.client.send("hello")
        let record = try pair.client.takeOutput()
        for _ in 1...2 { pair.server.receive(record) }
        #expect(String(buffer: pair.server.received) == "hello" && !pair.server.channel.isActive)
    }

    @Test func aHugeHelloIsRefusedAtItsFirstBytes() throws {
        let pair = try TLSPair()
        pair.server.receive(ByteBuffer(bytes: [22, 3, 1, 0, 4, 1, 0, 0x40, 1]))
        #expect(pair.server.events.first == .failed(.failed("its ClientHello is larger than 16 KiB")))
    }

    @Test func aFullQueueRefusesAtOnce() throws {
        let pair = try TLSPair(queue: HandshakeQueue(threads: 1, capacity: 0))
        try pair.talk()
        #expect(pair.server.events == [.failed(.busy), .closed])
        // The alert does not tell a client why, and a proxy without a certificate for the name sends the same one.
        #expect(pair.client.events == [.failed(.handshakeDeclined), .closed])
        #expect(TLSError.handshakeDeclined.description.contains("no certificate for this name"))
    }

    @Test func theLoopServesWhileAHandshakeWaits() async throws {
        let ca = try TestAuthority()
        let server = try TLSContext(identity: TestAuthority.identity(ca.issue("localhost")), trust: .nobody)
        let client = try TLSContext(trust: ca.trust)
        let queue = HandshakeQueue(threads: 1, capacity: 1)
        let listener = try await ServerBootstrap(group: MultiThreadedEventLoopGroup.singleton.next())
            .childChannelInitializer { channel in
                channel.eventLoop.makeCompletedFuture {
                    try channel.pipeline.syncOperations.addHandlers(server.accepting(on: queue), Echo())
                }
            }.bind(host: "127.0.0.1", port: 0).get()
        defer { listener.close(promise: nil) }
        func connect() async throws -> TestConnection {
            try await TestConnection.connect(port: listener.localAddress?.port ?? 0) {
                try $0.pipeline.syncOperations.addHandler(client.dialling(host: "localhost"))
            }
        }
        func echo(_ connection: TestConnection) async throws {
            try await connection.send("x")
            #expect(try await connection.read { $0.readString(length: 1) } == "x")
        }
        let established = try await connect()
        try await echo(established)

        let release = DispatchSemaphore(value: 0)
        await withCheckedContinuation { isBlocked in
            _ = queue.submit {
                isBlocked.resume()
                release.wait()
            }
        }
        let waiting = try await connect()
        while !queue.isFull { await Task.yield() }
        #expect(try await connect().readToEnd().readableBytes == 0)
        try await echo(established)
        release.signal()
        try await echo(waiting)
        for connection in [established, waiting] { await connection.close() }
    }

    @Test(arguments: [
        ("a/a.pem", "b/b.key", "b.key is the key of another certificate"),
        ("a/a.pem", "a/a.pem", "a.pem holds no private key in PEM"),
        ("a/a.key", "a/a.key", "a.key holds no certificate in PEM"),
        ("cut", "a/a.key", "cut holds a damaged certificate"),
        ("reversed", "a/a.key", "put its certificate before those of the CAs"),
    ])
    func filesThatCannotBeUsedAreNamed(certificate: String, key: String, reason: String) throws {
        let ca = try TestAuthority()
        try ca.issue("b")
        let own = try PrivateFile.read(ca.issue("a").certificate)
        try Data(own.dropLast(100)).write(to: URL(fileURLWithPath: ca.directory + "/cut"))
        try Data(PrivateFile.read(ca.local.certificate) + own).write(
            to: URL(fileURLWithPath: ca.directory + "/reversed"))
        let error = try #require(throws: CertificateError.self) {
            try ListenerTLS(certificate: "\(ca.directory)/\(certificate)", key: "\(ca.directory)/\(key)")
        }
        #expect(error.description.hasSuffix(reason), "\(error) in \(ca.directory)")
    }
}

private final class Echo: ChannelInboundHandler {
    typealias InboundIn = ByteBuffer

    func channelRead(context: ChannelHandlerContext, data: NIOAny) { context.writeAndFlush(data, promise: nil) }
}
