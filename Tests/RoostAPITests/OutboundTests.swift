import NIOCore
import NIOHTTP1
import NIOPosix
import Testing

@testable import RoostAPI

@Suite struct OutboundTests {
    /// Answers whatever it reads with the same bytes, and keeps the connection open.
    private final class Parrot: ChannelInboundHandler, Sendable {
        typealias InboundIn = ByteBuffer
        let answer: String
        init(_ answer: String) { self.answer = answer }
        func channelRead(context: ChannelHandlerContext, data: NIOAny) {
            context.channel.writeAndFlush(ByteBuffer(string: answer), promise: nil)
        }
    }

    private func call(
        _ host: String = "127.0.0.1", answered answer: String, timeout: Int = 300_000, allowPrivate: Bool = true
    ) async throws -> OutboundResponse {
        let server = try await ServerBootstrap(group: MultiThreadedEventLoopGroup.singleton)
            .childChannelInitializer { $0.pipeline.addHandler(Parrot(answer)) }.bind(host: "127.0.0.1", port: 0).get()
        defer { server.close(promise: nil) }
        return try await OutboundClient().send(
            OutboundRequest(
                method: .GET, url: "http://\(host):\(server.localAddress?.port ?? 0)/", timeoutMilliseconds: timeout,
                maxResponseBytes: 4, allowPrivate: allowPrivate))
    }

    @Test func aRedirectIsAnAnswer() async throws {
        let response = try await call(
            answered: "HTTP/1.1 302 Found\r\nconnection: close\r\nlocation: /other\r\ncontent-length: 2\r\n\r\nhi")
        #expect(response.status == 302 && String(buffer: response.body) == "hi")
    }

    @Test func aResponseIsBoundedInSizeAndTime() async {
        await #expect(throws: OutboundError.responseTooLarge(status: 200)) {
            try await call(answered: "HTTP/1.1 200 OK\r\nconnection: close\r\ncontent-length: 5\r\n\r\nhello")
        }
        await #expect(throws: OutboundError.timedOut) {
            try await call(answered: "HTTP/1.1 200 OK\r\ncontent-length: 4\r\n\r\nh", timeout: 200)
        }
    }

    /// Only the resolver knows that this name means 127.0.0.1.
    @Test func aNameThatLeadsToLoopbackIsRefused() async throws {
        try OutboundClient.check("http://2130706433/", allowPrivate: false)
        await #expect(throws: OutboundError.privateAddress("127.0.0.1")) {
            try await call("2130706433", answered: "HTTP/1.1 204 No Content\r\n\r\n", allowPrivate: false)
        }
    }

    @Test func urlsAreChecked() throws {
        for host in [
            "localhost", "127.0.0.1", "0.0.0.0", "10.1.2.3", "172.31.0.1", "192.168.1.1", "169.254.169.254",
            "100.64.0.1", "255.255.255.255", "[::1]", "[::]", "[fe80::1]", "[fd00::1]", "[::ffff:10.0.0.1]",
            "[64:ff9b::a00:1]", "[2002:a00:1::]", "[2001::1]",
        ] {
            #expect(throws: OutboundError.self, "\(host)") {
                try OutboundClient.check("https://\(host)/", allowPrivate: false)
            }
            try OutboundClient.check("https://\(host)/", allowPrivate: true)
        }
        for host in ["shop.example", "8.8.8.8", "172.32.0.1", "[2001:4860::1]", "[64:ff9b::808:808]"] {
            try OutboundClient.check("https://\(host)/", allowPrivate: false)
        }
        for url in ["", "shop.example", "file:///etc/passwd", "http+unix://%2Frun%2Fa/", "http://a:99999/"] {
            #expect(throws: OutboundError.invalidURL) { try OutboundClient.check(url, allowPrivate: true) }
        }
    }
}
