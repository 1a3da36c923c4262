import Foundation
import NIOConcurrencyHelpers
import NIOCore
import NIOHTTP1
import RoostModel
import RoostNode
import Testing

@testable import RoostAPI
@testable import RoostConfig
@testable import RoostHTTPServer
@testable import RoostServerTesting

/// A proxy on the node's own machine. The fake node's clock stands still unless a test moves it.
@Suite(.timeLimit(.minutes(5))) struct LocalProxyTests {
    /// Every setting from which loopback is exempt.
    private static let exempt = [
        "logins_per_minute_address", "registrations_per_minute_address", "handshakes_per_second_address",
        "max_connections_per_address", "anonymous_requests_per_second",
    ]

    private func forwarded(for client: String?) -> String { client.map { "x-forwarded-for: \($0)\r\n" } ?? "" }

    private func status(of request: String, at server: TestServer) async throws -> Int {
        let connection = try await server.connect()
        try await connection.send(request)
        return try await connection.response().status
    }

    private func post(_ path: String, as name: String, from client: String?) -> String {
        let body = #"{"username":"\#(name)","password":"right"}"#
        return "POST \(path) HTTP/1.1\r\nhost: x\r\n\(forwarded(for: client))"
            + "content-length: \(body.utf8.count)\r\n\r\n\(body)"
    }

    /// Repeats what the setting limits, and returns whether the node has refused it.
    private func isRefused(_ key: String, from client: String?, at server: TestServer) async throws -> Bool {
        for _ in 0..<(key == "handshakes_per_second_address" ? 20 : 2) {
            let name = "u\(UUID().uuidString.prefix(8).lowercased())"
            let request: String
            switch key {
            case "logins_per_minute_address": request = post("/api/login", as: name, from: client)
            case "registrations_per_minute_address": request = post("/api/register", as: name, from: client)
            default:
                let token = try await server.user(name).token
                request = TestUpgrade.request(
                    user: "me", protocols: "roost.v1, \(token)", headers: forwarded(for: client))
            }
            if [429, 503].contains(try await status(of: request, at: server)) { return true }
        }
        return false
    }

    private func node(limiting key: String, trusting proxies: [String] = []) throws -> FakeNode {
        let knob = try #require(ConfigKnobs.limits.first { $0.key == key })
        var limits = FakeNode().configuration.limits
        limits[keyPath: knob.property] = 1
        return FakeNode { [limits] in
            $0.limits = limits
            $0.security.trustedProxies = proxies
        }
    }

    @Test func everyLimitByAddressIsTried() {
        let keys = ConfigKnobs.limits.map(\.key).filter { $0.contains("address") || $0.contains("anonymous") }
        #expect(keys.sorted() == Self.exempt.sorted())
    }

    @Test(arguments: exempt.dropLast(), [[], ["127.0.0.1"]])
    func aLimitHoldsForEachClientButNotForLoopback(_ key: String, _ proxies: [String]) async throws {
        try await TestServer.run(node: node(limiting: key, trusting: proxies)) { server in
            let isLocalRefused = try await isRefused(key, from: nil, at: server)
            #expect(!isLocalRefused)
            #expect(try await !isRefused(key, from: "192.0.2.1, 127.0.0.9", at: server))
            #expect(try await isRefused(key, from: "127.0.0.1, 192.0.2.1", at: server))
            let token = try await server.user("other").token
            let requests = [
                post("/api/register", as: "ann", from: "192.0.2.1, 192.0.2.2"),
                post("/api/login", as: "ann", from: "192.0.2.1, 192.0.2.2"),
                TestUpgrade.request(user: "me", protocols: "roost.v1, \(token)", headers: forwarded(for: "192.0.2.2")),
            ]
            for request in requests { #expect([200, 101].contains(try await status(of: request, at: server))) }
        }
    }

    @Test func requestsWithoutACredentialWaitOnlyAtTheClientPort() async throws {
        try await TestServer.run(node: node(limiting: "anonymous_requests_per_second")) { server in
            let request = "GET /livez HTTP/1.1\r\nhost: localhost\r\n\(forwarded(for: "192.0.2.1"))\r\n"
            let start = ContinuousClock.now
            for _ in 0..<2 { #expect(try await status(of: request, at: server) == 404) }
            #expect(ContinuousClock.now - start >= .seconds(1))
            // If these counted, they would take longer than the time limit.
            let admin = try await server.connectAdmin()
            for _ in 0..<400 {
                try await admin.send(request)
                #expect(try await admin.response().status == 200)
            }
        }
    }

    @Test func aClosedWebSocketMakesRoomForItsClient() async throws {
        try await TestServer.run(node: node(limiting: "max_connections_per_address"), maxConnections: 10_000) {
            server in
            let token = try await server.user("ann").token
            let request = TestUpgrade.request(
                user: "me", protocols: "roost.v1, \(token)", headers: forwarded(for: "192.0.2.1"))
            let first = try await server.connect()
            try await first.send(request)
            let opened = try await first.response().status
            #expect(opened == 101)
            #expect(try await status(of: request, at: server) == 503)
            await first.close()
            while try await status(of: request, at: server) != 101 {}
        }
    }

    @Test func onlyTheLimitsBelieveAnUntrustedProxy() throws {
        var limits = ClusterConfig.Limits()
        func caller(by peer: String) throws -> ClientAddress {
            let port = HTTPPort(host: "", number: 0, limits: .patient(), connections: ConnectionLimits(limits))
            let peer = ClientAddress(try SocketAddress(ipAddress: peer, port: 0))
            return port.caller(by: peer, ["x-forwarded-for": "192.0.2.1"])
        }
        let proxied = try caller(by: "::1")
        #expect(proxied.text == "::1" && proxied.limited.text == "192.0.2.1")
        #expect(PasswordHasher.Asker(proxied, nil) == .address(proxied.limited))
        #expect(Guesser(user: nil, address: proxied) != Guesser(user: nil, address: proxied.limited))
        #expect(try caller(by: "192.0.2.9").limited.text == "192.0.2.9")
        limits.limitLoopback = 1
        #expect(try caller(by: "::1").limited.text == "::1")
    }

    @Test func mistakesAreRememberedUntilTheyAreMendedOrOld() async throws {
        try await TestServer.run { server in
            let watch = server.services.proxyWatch
            let header = forwarded(for: "192.0.2.1")
            let whole = TestUpgrade.request(user: "me", headers: header)
            let stripped = whole.replacing("Upgrade: websocket\r\n", with: "")
            func dropsUpgrade(after request: String) async throws -> Bool {
                _ = try await status(of: request, at: server)
                return watch.observations.dropsUpgrade
            }
            let afterPlainRequest = try await dropsUpgrade(after: "GET /api/ws/me HTTP/1.1\r\nhost: x\r\n\r\n")
            #expect(!afterPlainRequest && watch.observations.untrustedProxy == nil)
            for broken in [stripped, whole.replacing("HTTP/1.1", with: "HTTP/1.0")] {
                #expect(try await dropsUpgrade(after: broken))
                #expect(try await dropsUpgrade(after: TestUpgrade.request(user: "me")), "it has bypassed the proxy")
                #expect(try await !dropsUpgrade(after: whole))
            }
            #expect(try await dropsUpgrade(after: stripped))
            server.node.state.withLockedValue { $0.wall += 3_600_000_000 }
            #expect(
                watch.observations == .init(untrustedProxy: "127.0.0.1", hasRemoteClients: true, dropsUpgrade: false))
            server.node.state.withLockedValue { $0.wall += 3 * 86_400_000_000 }
            #expect(watch.observations == .init(untrustedProxy: nil, hasRemoteClients: false, dropsUpgrade: false))
        }
    }
}
