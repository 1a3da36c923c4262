import NIOConcurrencyHelpers
import NIOCore
import NIOHTTP1
import NIOPosix
import RoostCore
import RoostModel
import RoostNode
import RoostOperations
import Testing

@testable import RoostAPI
@testable import RoostChat
@testable import RoostConfig
@testable import RoostHTTPServer
@testable import RoostServerTesting

@Suite(.timeLimit(.minutes(5))) struct WebhookAPITests {
    private static let secret = #""whsec_MfKQ9r8GKYqrTwjUPD8ILPZIo2LaLaSw""#
    private static let endpoint = #""url":"https://shop.example/roost","secret":\#(secret)"#

    private func parse(_ keys: String) throws -> ClusterConfig {
        let node = #"{"id":"a","host":"h","client_port":1,"peer_port":2,"admin_port":3,"data_dir":"d"}"#
        let text = #"{"cluster":"c","replication":1,"nodes":[\#(node)],\#(keys)}"#
        return try ConfigFile.parse(Array(text.utf8), name: "cluster.json", directory: "/")
    }

    /// The vector that the reference libraries of Standard Webhooks test against.
    @Test func signsThePublishedVectorWithEverySecret() async throws {
        let secrets = #"["whsec_AAAAAAAAAAAAAAAAAAAAAAAA",\#(Self.secret)]"#
        let hook = try parse(#""hooks":[{"url":"https://shop.example","secret":\#(secrets)}]"#).features.hooks[0]
        let outbound = FakeOutbound { _ in OutboundResponse(status: 429, headers: ["Retry-After": "7"]) }
        let sender = SignedWebhookSender(
            outbound: outbound, core: MultiThreadedEventLoopGroup.singleton.next(), maxContent: 0)
        let request = WebhookRequest(
            to: hook.endpoint, id: "msg_p5jXN8AQM9LWM0D4loKWxJek", body: ByteBuffer(string: #"{"test": 2432232314}"#),
            timeoutMilliseconds: 1)
        #expect(await sender.send(request, at: 1_614_265_330) == .success(.init(status: 429, retryAfterSeconds: 7)))
        let sent = try #require(outbound.requests.first)
        let signatures = sent.headers["webhook-signature"].joined().split(separator: " ")
        #expect(signatures.count == 2 && signatures.last == "v1,g0hM9SsE+OTPJTGt/tmIKtSyZlE3uFJELVlNIOLJ1OE=")
        #expect(sent.headers["webhook-id"] == [request.id] && sent.headers["webhook-timestamp"] == ["1614265330"])
        #expect(!sent.allowPrivate)
    }

    @Test(arguments: [
        (#""hooks":[{"url":"ftp://x","secret":\#(secret)}]"#, "hooks[0].url"),
        (#""hooks":[{"url":"http://x","secret":"hunter2"}]"#, "hooks[0].secret"),
        (#""hooks":[{\#(endpoint),"events":["message.*","messages.*"]}]"#, "hooks[0].events[1]"),
        (#""hooks":[{\#(endpoint),"name":"a"},{\#(endpoint),"name":"a"}]"#, "hooks[1].name"),
        (#""before_send":{\#(endpoint),"on_failure":"drop"}"#, "before_send.on_failure"),
    ])
    func aMistakeInTheFileIsNamed(keys: String, path: String) {
        let error = #expect(throws: ConfigError.self) { try parse(keys) }
        #expect(error?.path == path)
    }

    @Test func aPullWaitsForAnEventThatItWants() async throws {
        let node = FakeNode()
        var key = ""
        try await TestServer.run(node: node) { key = try await $0.apiKey("read") }
        // Less than one round of polling: the wait must not count against it.
        var limits = HTTPLimits.patient()
        limits.answerMilliseconds = 100
        try await TestServer.run(node: node, limits: limits) { server in
            server.node.state.withLockedValue {
                $0.onReadAll = { partition, request in
                    guard let read = request.read as? EventsRead else { return nil }
                    guard partition == 2, let after = read.after else { return read.answer(EventsAnswer(through: 5)) }
                    let type = after < 6 ? "user.created" : "message.created"
                    let event = WebhookEvent(id: "e", type: type, time: 0, data: ByteBuffer(string: "{}"))
                    return read.answer(EventsAnswer(events: [event], through: after + 1))
                }
            }
            let answer = try await server.once("GET", "/api/events?after=now&wait=60&events=message.*", key)
            let event = #"{"id":"e","type":"message.created","timestamp":"1970-01-01T00:00:00.000000Z","data":{}}"#
            #expect(answer.text == #"{"events":[\#(event)],"next_cursor":"5.5.7.5","has_more":false}"#)
            #expect(try await server.once("GET", "/api/events?after=5.5", key).status == 400)
            #expect(try await server.once("GET", "/api/events?wait=0", server.user("ada").token).status == 401)
        }
    }

    @Test func anOperatorSeesAndResumesAHook() async throws {
        let hooks = try parse(#""hooks":[{\#(Self.endpoint),"name":"shop"}]"#).features.hooks
        let node = FakeNode { $0.features.hooks = hooks }
        node.state.withLockedValue {
            $0.onReadAll = { partition, _ in
                FeedsRead().answer([
                    FeedStatus(name: "shop", lag: 2, pauseReason: partition == 1 ? "410" : nil, error: nil)
                ])
            }
        }
        try await TestServer.run(node: node) { server in
            let admin = try await server.connectAdmin()
            let expected =
                #"{"hooks":[{"name":"shop","events":["*"],"state":"paused","reason":"410","lag_entries":8}]}"#
            #expect(try await admin.call("GET", "/admin/hooks").text == expected)
            #expect(try await admin.call("POST", "/admin/hooks/other/resume", body: "{}").code == "unknown_hook")
            #expect(try await admin.call("POST", "/admin/hooks/shop/resume", body: "{}").status == 200)
            let proposals = node.state.withLockedValue { $0.proposals }
            #expect(proposals.count == 4 && proposals.contains(Command(PauseFeedCommand("shop", because: nil, in: 3))))
        }
    }
}
