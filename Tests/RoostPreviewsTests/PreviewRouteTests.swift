import CZip
import NIOConcurrencyHelpers
import NIOCore
import NIOHTTP1
import RoostModel
import RoostNode
import RoostOperations
import Testing

@testable import RoostAPI
@testable import RoostConfig
@testable import RoostHTTPServer
@testable import RoostPreviews
@testable import RoostServerTesting

/// `POST /api/previews`. Every address that these tests name is that of a `TestSite`, unless the client is a fake.
@Suite(.timeLimit(.minutes(5))) struct PreviewRouteTests {
    private typealias Ask = (String) async throws -> TestResponse

    private static let page: [UInt8] = Array(#"<meta property="og:title" content="Tea">"#.utf8)
    private static let padding: [UInt8] = Array(repeating: 0x20, count: PageFetcher.maxPageBytes)

    private func hosts(_ sites: TestSite...) -> AllowedHosts {
        AllowedHosts(sites.map { AllowedHosts.Host(name: "127.0.0.1", port: $0.port) })
    }

    private func run(
        allowing hosts: AllowedHosts = AllowedHosts(), timeout: Int = 300_000,
        outbound: any OutboundHTTP = OutboundClient(), _ body: (Ask) async throws -> Void
    ) async throws {
        let node: FakeNode = FakeNode {
            ($0.features.previews.isEnabled, $0.features.previews.allowedHosts) = (true, hosts)
            ($0.timing.httpTimeoutMilliseconds, $0.limits.callsPerSecondUser) = (timeout, 0)
        }
        try await TestServer.run(node: node, outbound: outbound) { server in
            let (token, connection) = (try await server.user("ada").token, try await server.connect())
            #expect(try await connection.call("GET", "/api/auth").object["previews"] as? Bool == true)
            try await body {
                try await connection.call("POST", "/api/previews", token: token, body: #"{"url":"\#($0)"}"#)
            }
        }
    }

    @Test func previewsAreOffByDefault() async throws {
        let outbound: FakeOutbound = FakeOutbound { _ in throw OutboundError.timedOut }
        try await TestServer.run(outbound: outbound) { server in
            let (token, connection) = (try await server.user("ada").token, try await server.connect())
            let body: String = #"{"url":"https://shop.example"}"#
            let answer: TestResponse = try await connection.call("POST", "/api/previews", token: token, body: body)
            #expect(answer.status == 404 && answer.code == "previews_off" && outbound.requests.isEmpty)
            #expect(try await connection.call("GET", "/api/auth").object["previews"] as? Bool == false)
        }
    }

    @Test func theSectionIsRead() throws {
        let node: String = #"{"id":"a","host":"h","client_port":1,"peer_port":2,"admin_port":3,"data_dir":"d"}"#
        func parse(_ section: String) throws -> PreviewConfig {
            let text: String = #"{"cluster":"c","replication":1,"nodes":[\#(node)],"previews":{\#(section)}}"#
            return try ConfigFile.parse(Array(text.utf8), name: "cluster.json", directory: "/").features.previews
        }
        let config: PreviewConfig = try parse(#""enabled":true,"allow_hosts":["Wiki.lan"]"#)
        #expect(config.isEnabled && config.allowedHosts.admits("http://wiki.lan:8080/"))
        #expect(!config.allowedHosts.admits("http://wiki.lan:3/") && !config.allowedHosts.admits("http://a.wiki.lan/"))
        #expect(throws: ConfigError.self) { try parse(#""allow_private":true"#) }
    }

    @Test func aPageIsFoundBehindRedirects() async throws {
        let site: TestSite = try await TestSite()
        site.redirect("/%C3%A9", to: "b/c")
        site.serve("/b/c", Self.page + #"<meta property="og:image" content="gone.png">"#.utf8)
        site.serve("/b/gone.png", status: 404)
        try await run(allowing: hosts(site)) { (ask) async throws in
            let expected: String =
                #"{"url":"\#(site.url)/é#a","title":"Tea","description":null,"site":"127.0.0.1","file_id":null}"#
            #expect(try await ask(site.url + "/é#a").text == expected)
        }
        #expect(site.requests.count == 3 && !site.requests.joined().contains(/cookie|authorization|referer/))
    }

    @Test func everyStepPassesTheGuardAndEveryFailureLooksAlike() async throws {
        let (site, closed): (TestSite, TestSite) = (try await TestSite(), try await TestSite())
        closed.serve("/", Self.page)
        // Only the resolver knows that the last name means 127.0.0.1.
        let forbidden: [String] = ["127.0.0.1", "localhost", "2130706433"].map { "http://\($0):\(closed.port)/" }
        for (number, url) in forbidden.enumerated() { site.redirect("/\(number)", to: url) }
        site.serve("/page", Self.page + #"<meta property="og:image" content="\#(closed.url)/">"#.utf8)
        site.redirect("/3", to: "http://ada:secret@127.0.0.1:\(site.port)/page")
        site.redirect("/4", to: "/4")
        site.serve("/5", status: 403, Self.page)
        site.serve("/6", headers: ["content-type: text/plain"], Self.page)
        site.serve("/7", headers: ["content-type: text/html", "content-encoding: gzip"], Self.page)
        site.answers.withLockedValue { $0["/8"] = Array("SSH-2.0-stand-in\r\n".utf8) }
        try await run(allowing: hosts(site)) { (ask) async throws in
            var answers: Set<String> = []
            for url in forbidden + (0...8).map({ "\(site.url)/\($0)" }) { answers.insert(try await ask(url).text) }
            #expect(answers.count == 1 && answers.first?.contains("no_preview") == true)
            #expect(try await ask(site.url + "/page").status == 200)
            let refused: TestResponse = try await ask("http://ada:secret@127.0.0.1:\(site.port)/page")
            #expect(refused.status == 400 && refused.text.contains("url must be"))
        }
        #expect(closed.requests.isEmpty)
        #expect(site.requests.count { $0.hasPrefix("GET /4 ") } == 1 + PageFetcher.maxRedirects)
    }

    @Test func onlyTheBeginningOfAHugePageIsRead() async throws {
        let site: TestSite = try await TestSite()
        let fetcher: PageFetcher = PageFetcher(outbound: OutboundClient(), allowedHosts: hosts(site))
        let link: WebLink = try #require(WebLink(site.url + "/endless"))
        for (body, title) in [(Self.page + Self.padding, "Tea"), (Self.padding + Self.page, nil)] {
            site.serve("/endless", body, length: 1 << 50)
            #expect(await fetcher.page(at: link)?.summary.title == title)
        }
    }

    @Test func aPictureIsASmallRasterImage() async throws {
        let site: TestSite = try await TestSite()
        let fetcher: PageFetcher = PageFetcher(outbound: OutboundClient(), allowedHosts: hosts(site))
        let small: [UInt8] = Array("GIF89aA\0B\0".utf8)
        let large: [UInt8] = small + Array(repeating: 0, count: PageFetcher.maxPictureBytes)
        site.serve("/0", small)
        site.serve("/1", large)
        site.serve("/2", headers: ["content-type: image/png"], "<svg></svg>".utf8)
        for number in 0...2 {
            let link: WebLink = try #require(WebLink("\(site.url)/\(number)"))
            #expect(await fetcher.picture(at: link)?.bytes == (number == 0 ? ByteBuffer(bytes: small) : nil))
        }
    }

    @Test func aLinkMayLeadToAPicture() async throws {
        let site: TestSite = try await TestSite()
        site.serve("/tea", headers: ["content-type: image/gif"], "GIF89aA\0B\0".utf8)
        let link: WebLink = try #require(WebLink(site.url + "/tea"))
        let fetcher = PageFetcher(outbound: OutboundClient(), allowedHosts: hosts(site))
        #expect(await fetcher.page(at: link)?.picture?.requestURL == link.requestURL)
    }

    @Test func onlyTheBeginningOfACompressedPageIsUnpacked() async throws {
        let site: TestSite = try await TestSite()
        let link: WebLink = try #require(WebLink(site.url + "/packed"))
        let fetcher = PageFetcher(outbound: OutboundClient(), allowedHosts: hosts(site))
        for (body, title) in [(Self.page, "Tea"), (Self.page + Self.padding, "Tea"), (Self.padding + Self.page, nil)] {
            var packed = [UInt8](repeating: 0, count: 4_096)
            let size = web_gzip(body, body.count, &packed, 4_096)
            site.serve("/packed", headers: ["content-type: text/html", "content-encoding: gzip"], packed[..<size])
            #expect(await fetcher.page(at: link)?.summary.title == title && size > 0)
        }
    }

    @Test func whatHasArrivedOfAPageThatStallsIsUsed() async throws {
        let site: TestSite = try await TestSite()
        site.serve("/slow", Self.page, length: 1_000)
        try await run(allowing: hosts(site), timeout: 10_000) { (ask) async throws in
            #expect(try await ask(site.url + "/slow").object["title"] as? String == "Tea")
        }
    }

    @Test func aSilentSiteIsGivenUp() async throws {
        let site: TestSite = try await TestSite()
        try await run(allowing: hosts(site), timeout: 200) { (ask) async throws in
            #expect(try await ask(site.url + "/silent").code == "no_preview")
        }
    }

    @Test func aUserHasARate() async throws {
        let outbound: FakeOutbound = FakeOutbound { _ in throw OutboundError.timedOut }
        try await run(outbound: outbound) { (ask) async throws in
            for _ in 0..<PreviewRoutes.callsPerMinute { #expect(try await ask("https://shop.example").status == 422) }
            #expect(try await ask("https://shop.example").status == 429)
        }
        #expect(outbound.requests.count == PreviewRoutes.callsPerMinute)
        #expect(!outbound.requests.contains { $0.allowPrivate })
    }

    @Test func aUserHasFewFetchesAtOnce() async throws {
        let outbound: FakeOutbound = FakeOutbound { _ in throw OutboundError.timedOut }
        try await TestServer.run(node: FakeNode { $0.features.previews.isEnabled = true }, outbound: outbound) {
            server in
            let route: Route = try #require(RouteTable([PreviewRoutes(services: server.services)]).routes.first)
            var open: [Request] = []
            var statuses: [UInt] = []
            // A call keeps its place as long as its request exists.
            for name in ["ada", "ada", "ada", "ada", "ada", "bob"] {
                let call: HTTPCall = HTTPCall(head: HTTPRequestHead(version: .http1_1, method: .POST, uri: route.path))
                var request: Request = Request(call, server.services.logger)
                request.authenticated = try await server.tokens.verify(server.user(name).token)
                request.body = ByteBuffer(string: #"{"url":"https://shop.example"}"#)
                open.append(request)
                do { _ = try await route.handler(request) } catch let error as Problem {
                    statuses.append(error.status.code)
                }
            }
            #expect(statuses == [422, 422, 422, 422, 429, 422] && open.count == 6)
        }
    }
}
