import NIOCore
import NIOHTTP1
import NIOPosix
import RoostPeers
import Testing

@testable import RoostAPI
@testable import RoostHTTPClient
@testable import RoostOperations
@testable import RoostPush
@testable import RoostServerTesting

/// Outbound calls behind a proxy, and to servers with a private CA.
@Suite(.timeLimit(.minutes(10))) struct OutboundProxyTests {
    /// A name that only the resolver knows to mean 127.0.0.1.
    private static let disguised = "2130706433"
    /// Too long for DNS, so the resolver fails without asking anybody.
    private static let unresolvable = String(repeating: "a", count: 64) + ".invalid"

    private let ca: TestAuthority

    init() throws { ca = try TestAuthority() }

    private func client(_ environment: [String: String]) throws -> OutboundClient {
        try OutboundClient(
            environment: environment.merging(["SSL_CERT_FILE": ca.local.certificate]) { $1 },
            features: ServerFeature.all)
    }

    /// The status, or the error.
    private func get(_ url: String, by client: OutboundClient, allowPrivate: Bool = true) async -> String {
        let request = OutboundRequest(method: .GET, url: url, timeoutMilliseconds: 300_000, allowPrivate: allowPrivate)
        do { return try await String(client.send(request).status) } catch { return error.description }
    }

    /// With a client that takes loopback for any other public network.
    private func getPublic(_ url: String, through proxy: TestProxy) async -> String {
        do {
            var options = try HTTPClient.Options(environment: [
                "HTTPS_PROXY": proxy.address, "HTTP_PROXY": proxy.address, "SSL_CERT_FILE": ca.local.certificate,
            ])
            options.proxies.exceptions = []
            let client = HTTPClient(on: MultiThreadedEventLoopGroup.singleton.next(), options: options)
            return try await String(client.send(.GET, url, timeout: .minutes(5), maxResponseBytes: 0).status)
        } catch {
            return HTTPClient.describe(error)
        }
    }

    @Test func plainCallsAreForwardedWithBothCredentials() async throws {
        let proxy = try await TestProxy()
        let client = try client(["http_proxy": "http://me:p%40ss@\(proxy.address)/"])
        #expect(await get("http://ann:a%3Ab@shop.invalid:81/hook?a=%2B", by: client) == "200")
        #expect(proxy.requests == ["GET http://shop.invalid:81/hook?a=%2B"])
        #expect(proxy.values(of: "host") == ["shop.invalid:81"])
        #expect(proxy.values(of: "proxy-authorization") == ["Basic bWU6cEBzcw=="])
        #expect(proxy.values(of: "authorization") == ["Basic YW5uOmE6Yg=="])
        #expect(proxy.values(of: "accept-encoding") == ["identity"])
    }

    @Test(arguments: ["http", "https"])
    func secureCallsShareATunnelAndEachSideSeesOnlyItsCredentials(scheme: String) async throws {
        let proxy = try await TestProxy(
            own: scheme == "https" ? ca.issue("127.0.0.1") : nil, behind: ca.issue("shop.invalid"))
        let client = try client(["HTTPS_PROXY": "\(scheme)://me:p%40ss@\(proxy.address)"])
        for path in ["a", "b"] { #expect(await get("https://ann:a%3Ab@shop.invalid/\(path)", by: client) == "200") }
        #expect(proxy.requests == ["CONNECT shop.invalid:443", "GET /a", "GET /b"])
        #expect(proxy.values(of: "proxy-authorization") == ["Basic bWU6cEBzcw==", nil, nil])
        #expect(proxy.values(of: "authorization") == [nil, "Basic YW5uOmE6Yg==", "Basic YW5uOmE6Yg=="])
    }

    /// TLS says goodbye with bytes of its own, which are no part of an answer.
    @Test func aCallThatMeetsTheCloseOfATunnelGetsANewOne() async throws {
        let proxy = try await TestProxy(behind: ca.issue("shop.invalid"))
        let client = try client(["HTTPS_PROXY": proxy.address])
        for _ in 1...2 { #expect(await get("https://shop.invalid/stale", by: client) == "200") }
        let connect = "CONNECT shop.invalid:443"
        #expect(proxy.requests == [connect, "GET /stale", "GET /stale", connect, "GET /stale"])
    }

    @Test(arguments: ["http", "https"])
    func theProxyNeverHearsOfAHostThatMayBePrivate(scheme: String) async throws {
        let proxy = try await TestProxy()
        let client = try client(["HTTPS_PROXY": proxy.address, "HTTP_PROXY": proxy.address])
        func refusal(_ host: String) async -> String {
            await get("\(scheme)://\(host)/", by: client, allowPrivate: false)
        }
        #expect(await refusal(Self.disguised).hasPrefix("127.0.0.1 is a private address"))
        #expect(await refusal(Self.unresolvable).hasSuffix("set allow_private to let the proxy resolve the name"))
        #expect(proxy.requests == [])
    }

    @Test(arguments: ["http", "https"])
    func theProxyGetsTheAddressThatWasChecked(scheme: String) async throws {
        let proxy = try await TestProxy(behind: scheme == "https" ? ca.issue(Self.disguised) : nil)
        #expect(await getPublic("\(scheme)://\(Self.disguised):9/a", through: proxy) == "200")
        #expect(proxy.requests == ["CONNECT 127.0.0.1:9", "GET /a"])
        #expect(proxy.values(of: "host").last == "\(Self.disguised):9")
    }

    @Test(arguments: [
        ("127.0.0.2", "127.0.0.2", true), ("[::1]", "::1", true), ("127.0.0.2", "127.0.0.1", false),
        ("127.0.0.2", "shop.invalid", false), (disguised, "127.0.0.1", false), (disguised, "shop.invalid", false),
    ])
    func aCertificateInATunnelMustNameTheHostAndNotTheProxy(host: String, name: String, passes: Bool) async throws {
        let proxy = try await TestProxy(behind: ca.issue(name))
        let expected = passes ? "200" : "its certificate is for another host"
        #expect(await getPublic("https://\(host):9/", through: proxy) == expected)
    }

    @Test(arguments: [
        ("https", "HTTP/1.0 403 No\n\n<html>", " answered 403 to CONNECT shop.invalid:443"),
        ("https", "HTTP/1.1 407\r\n\r\n", "check the user and password in its URL"),
        ("http", "HTTP/1.1 407 No\r\ncontent-length: 0\r\n\r\n", "check the user and password in its URL"),
        ("https", "HTTP/1.0 401 Unauthorized\r\n\r\n", "check the user and password in its URL"),
        ("https", "SSH-2.0\r\n\r\n", ": its answer is not HTTP"),
        ("https", "HTTP/1.1 200 " + String(repeating: "a", count: 20_000), "too much padding"),
    ])
    func aRefusalNamesTheProxyButNotItsPassword(scheme: String, answer: String, reason: String) async throws {
        let proxy = try await TestProxy(answer: answer)
        let variable = scheme + "_proxy"
        let text = try await get("\(scheme)://shop.invalid/", by: client([variable: "me:secret@\(proxy.address)"]))
        #expect(text.hasPrefix("the proxy \(proxy.address) (\(variable))") && text.hasSuffix(reason), "\(text)")
        #expect(!text.contains("secret"))
    }

    @Test func loopbackIsCalledDirectlyAndTrustedByItsCA() async throws {
        let (proxy, server) = try await (TestProxy(), TestProxy(own: ca.issue("127.0.0.1")))
        let url = "https://\(server.address)/"
        #expect(try await get(url, by: client(["HTTPS_PROXY": proxy.address])) == "200")
        #expect(try await get(url, by: OutboundClient(environment: ["SSL_CERT_DIR": ca.directory])) == "200")
        #expect(try await get(url, by: OutboundClient(environment: [:])).hasSuffix("the CA's file in SSL_CERT_FILE"))
        #expect(proxy.requests == [] && server.requests == ["GET /", "GET /"])
    }

    @Test(arguments: [
        ("fcm.googleapis.com", true), ("updates.push.services.mozilla.com", true), ("web.push.apple.com", true),
        ("wns2-by3p.notify.windows.com", true), ("fcm.googleapis.com.shop.invalid", false),
        ("mypush.apple.com", false), ("intranet%2F.notify.windows.com", false),
    ])
    func onlyTheBrowsersServicesGoByName(host: String, isByName: Bool) throws {
        var options = try HTTPClient.Options(environment: ["HTTPS_PROXY": "127.0.0.1:9"])
        options.proxyMayResolve = { WebPushEndpoint.isBrowserMakers($0.host) }
        let route = HTTPURL("https://\(host)/").map { CallRoute(to: $0.origin, options) }
        let isTunnel = if case .tunnel? = route { true } else { false }
        #expect(isTunnel == isByName)
    }
}
