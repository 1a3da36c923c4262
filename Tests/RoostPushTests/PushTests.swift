import Crypto
import Foundation
import NIOConcurrencyHelpers
import NIOCore
import NIOHTTP1
import RoostModel
import RoostNode
import RoostOperations
import RoostProtocol
import Testing

@testable import RoostAPI
@testable import RoostChat
@testable import RoostConfig
@testable import RoostPush
@testable import RoostServerTesting
@testable import RoostSystem

@Suite(.timeLimit(.minutes(5))) struct PushTests {
    // The example of RFC 8291, section 5.
    private let p256dh = "BCVxsr7N_eNgVRqvHtD0zTZsEc6-VV-JvLexhqUzORcxaOzi6-AYWXvTBHm4bjyPjs7Vd8pZGH6SRpkNtoIAiw4"
    private let auth = "BTBZMqHH6r4Tts7J_aSIgg"

    private func bytes(_ text: String) -> Data { Base64URL.decode(text.utf8) ?? Data() }
    private func keys() throws -> WebPushKeys { try #require(WebPushKeys(p256dh: bytes(p256dh), auth: bytes(auth))) }
    private func user(_ number: Int) -> UserID { UserID(UUID128(high: 1, low: UInt64(number))) }

    private func push(to token: String, of number: Int = 1, text: String = "hi") throws -> Push {
        let target = PushTarget(conversation: .init(.zero), user: user(number), device: DeviceID(validated: "phone"))
        let message = Message(
            id: MessageID(.zero), conversation: target.conversation, seq: .max, number: .max, sender: user(0),
            originDevice: DeviceID(validated: String(repeating: "d", count: 64)), type: text,
            content: JSONText { $0.value(text) }.bytes, sentAt: 1_800_000_000_000_001)
        return Push(
            .message(message, mention: false), in: .init(type: .group, name: text),
            to: PushSubscription(.webpush, token: token, keys: try keys().stored), mark: PushMark(target))
    }

    @Test(arguments: [false, true]) func onlyAnUrgentPushGoesWithoutABadgeThatIsSlowToCount(isUrgent: Bool) async throws
    {
        var push = try push(to: "https://push.example/a")
        if isUrgent {
            push.urgent = UrgentNotice(
                message: try #require(push.notice.message), recipient: user(1), name: "call",
                fields: JSONText { $0.value("ring") }, seconds: 30, isWithdrawn: false)
        }
        try await TestServer.run { server in
            let countedAt = server.node.now() + 6_000_000_000
            server.node.state.withLockedValue {
                $0.onReadAll = { _, request in
                    request.read is BadgesRead && CallDeadline.current ?? 0 < countedAt ? .failure(.unavailable) : nil
                }
            }
            let payloads = try await PushDispatcher(services: server.services).lookUp([push])
            #expect((payloads.badges[user(1)] == nil) == isUrgent)
        }
    }

    @Test func encryptsTheExampleOfRFC8291() throws {
        let body = try keys().encrypt(
            ByteBuffer(string: "When I grow up, I want to be a watermelon"),
            key: .init(rawRepresentation: bytes("yfWPiYE-n46HLnH0KqZOF1fJJU3MYrct3AELtAQ-oRw")),
            salt: bytes("DGv6ra1nlYgDCS1FRnbzlw"))
        let expected = """
            DGv6ra1nlYgDCS1FRnbzlwAAEABBBP4z9KsN6nGRTbVYI_c7VJSPQTBtkgcy27mlmlMoZIIgDll6e3vCYLocInmYWAmS6Tlz\
            AC8wEqKK6PBru3jl7A_yl95bQpu6cVPTpK4Mqgkf1CXztLVBSt2Ks3oZwbuwXPXLWyouBWLVWGNWQexSgSxsj_Qulcy4a-fN
            """
        #expect(Base64URL.encode(Array(body.readableBytesView)) == expected)
    }

    @Test(arguments: ["a", "\u{1}", "\"", "я", "漢", "कि", "😀", "👩‍👩‍👧"], [200, 900, 2_600, 5_000])
    func everyMessageFitsFirefoxOnAndroid(character: String, count: Int) throws {
        let text = String(repeating: character, count: count)
        let payloads = PushPayloads(senders: [user(0): Person(user: user(0), username: text)], badges: [user(1): .max])
        let payload = payloads.webPush(try push(to: "", text: text))
        #expect(try keys().encrypt(payload).readableBytes <= 2_744)
        let json = try JSONSerialization.jsonObject(with: Data(payload.readableBytesView)) as? [String: Any]
        let shown = try #require((json?["message"] as? [String: Any])?["content"] as? String)
        #expect(shown.unicodeScalars.count >= 150 && shown.allSatisfy { String($0) == character })
        #expect(shown == text || json?["truncated"] as? Bool == true)
    }

    @Test func onlyGoogleGetsNoTopic() async throws {
        let outbound = FakeOutbound { _ in OutboundResponse(status: 201) }
        let client = WebPushClient(PushConfig(), outbound: outbound)
        for host in ["FCM.googleapis.com", "jmt17.google.com", "web.push.apple.com", "notgoogle.com"] {
            _ = await client.send(try push(to: "https://\(host)/a"), payload: .init(), key: VAPIDKey().stored, now: 0)
        }
        #expect(outbound.requests.map { $0.headers.contains(name: "topic") } == [false, false, true, true])
    }

    /// The key pair is the sender's in the example of RFC 8291, and is stored as its 32 private bytes.
    @Test func aStoredKeySignsTheTokenOfRFC8292() async throws {
        let stored = ByteBuffer(bytes: bytes("yfWPiYE-n46HLnH0KqZOF1fJJU3MYrct3AELtAQ-oRw"))
        let publicKey = "BP4z9KsN6nGRTbVYI_c7VJSPQTBtkgcy27mlmlMoZIIgDll6e3vCYLocInmYWAmS6TlzAC8wEqKK6PBru3jl7A8"
        let header = try await VAPIDKey(stored: stored).authorization(
            for: "https://push.example", contact: "mailto:a@shop.example", expires: 1_800_000_000)
        let match = try #require(header.wholeMatch(of: /vapid t=(([\w-]+)\.([\w-]+))\.([\w-]+), k=(.+)/))
        #expect(match.5 == publicKey)
        #expect(bytes(String(match.2)) == Data(#"{"alg":"ES256","typ":"JWT"}"#.utf8))
        let claims = #"{"aud":"https://push.example","exp":1800000000,"sub":"mailto:a@shop.example"}"#
        #expect(bytes(String(match.3)) == Data(claims.utf8))
        let signature = try P256.Signing.ECDSASignature(rawRepresentation: bytes(String(match.4)))
        let verifier = try P256.Signing.PublicKey(x963Representation: bytes(publicKey))
        #expect(verifier.isValidSignature(signature, for: Data(match.1.utf8)))
    }

    @Test func aRefusalIsLoggedWithItsReasonButNotTheSubscription() async throws {
        let secret = "0123456789abcdef"
        let body = "{\"reason\":\r\n\u{1b}\"BadJwtToken\"} /v2/\(secret) " + String(repeating: "x", count: 999)
        let outbound = FakeOutbound { _ in
            OutboundResponse(
                status: 403, headers: ["retry-after": "Thu, 01 Jan 1970 00:02:00 GMT"], body: ByteBuffer(string: body))
        }
        let client = WebPushClient(PushConfig(), outbound: outbound)
        let push = try push(to: "https://push.example/v2/\(secret)")
        let report = await client.send(push, payload: ByteBuffer(), key: VAPIDKey().stored, now: 20_000_000)
        #expect(report.outcome == .failed(retryAfterSeconds: 100))
        let line = report.reason
        #expect(line.hasPrefix(#"https://push.example answered 403: {"reason": "BadJwtToken"} /v2/… xxx"#))
        #expect(line.count < 250)
    }

    @Test(arguments: [
        ("mailto:a@localhost", 1), ("mailto:a@Pi.LOCAL", 1), ("https://a.invalid/b", 1), ("https://localhost:8001", 1),
        ("mailto: a@shop.example", 1), ("mailto:", 1), ("mailto:a@local.example", 0), ("https://shop.example/a", 0),
        (PushConfig().contact, 0),
    ])
    func aContactThatAppleRefusesIsAWarning(contact: String, warnings: Int) throws {
        let node = #"{"id":"a","host":"h","client_port":1,"peer_port":2,"admin_port":3,"data_dir":"d"}"#
        let text = #"{"cluster":"c","replication":1,"nodes":[\#(node)],"push":{"contact":"\#(contact)"}}"#
        let config = try ConfigFile.parse(Array(text.utf8), name: "cluster.json", directory: "/")
        #expect(config.warnings.count { $0.hasPrefix("push.contact") } == warnings)
    }

    @Test func aServicesAnswerDecidesAndOnlyKnownServicesStayConnected() async throws {
        let outbound = FakeOutbound {
            OutboundResponse(status: Int($0.url.suffix(3)) ?? 0, headers: ["retry-after": "7"])
        }
        let client = WebPushClient(PushConfig(), outbound: outbound)
        let key = VAPIDKey().stored
        func send(_ url: String) async throws -> Push.Outcome {
            await client.send(try push(to: url), payload: ByteBuffer(), key: key, now: 0).outcome
        }
        let later = Push.Outcome.failed(retryAfterSeconds: 7)
        let expected = [
            201: .sent, 202: .sent, 404: .rejected, 410: .rejected, 413: .dropped, 302: later, 429: later, 503: later,
        ]
        for (status, outcome) in expected { #expect(try await send("https://s\(status).example/\(status)") == outcome) }
        #expect(try await send("https://ninth.example/201") == .sent)
        #expect(try await send("https://fcm.googleapis.com/201") == .sent)
        let kept = outbound.requests.filter { $0.headers.first(name: "connection") != "close" }
        #expect(kept.map(\.url) == ["https://fcm.googleapis.com/201"])
        #expect(outbound.requests.allSatisfy { !$0.allowPrivate })
    }

    @Test func aServiceThatIsAskedTooOftenGetsAMinuteUnlessItNamesATime() async throws {
        let client = WebPushClient(
            PushConfig(), outbound: FakeOutbound { OutboundResponse(status: Int($0.url.suffix(3)) ?? 0) })
        for (status, wait) in [(429, 60), (503, nil)] {
            let report = await client.send(
                try push(to: "https://ntfy.example/\(status)"), payload: ByteBuffer(), key: VAPIDKey().stored, now: 0)
            #expect(report.outcome == .failed(retryAfterSeconds: wait))
        }
    }

    @Test func googleIsGivenTenSecondsAndNoBrowserIsWokenForABadge() async throws {
        let outbound = FakeOutbound { _ in OutboundResponse(status: 503) }
        let client = WebPushClient(PushConfig(), outbound: outbound)
        func send(_ notice: PushRules.Notice, to host: String) async throws -> Push.Outcome {
            var push = try push(to: "https://\(host)/a")
            push.notice = notice
            return await client.send(push, payload: ByteBuffer(), key: VAPIDKey().stored, now: 0).outcome
        }
        for host in ["fcm.googleapis.com", "updates.push.services.mozilla.com", "db5.notify.windows.com"] {
            #expect(try await send(.badge, to: host) == .skipped)
        }
        #expect(outbound.requests.isEmpty)
        #expect(try await send(.badge, to: "ntfy.example") == .failed(retryAfterSeconds: nil))
        #expect(try await send(.withdrawn(1), to: "fcm.googleapis.com") == .failed(retryAfterSeconds: 10))
    }

    @Test func noCorrectionPassesForTheRepeatOfAnotherWebhook() throws {
        let corrections: [(PushRules.Notice, settled: UInt64)] = [
            (.read(2), 3), (.withdrawn(2), 3), (.withdrawn(2), 4), (.badge, 3), (.badge, 4),
        ]
        let pushes = try corrections.map { notice, settled in
            var push = try push(to: "token")
            (push.notice, push.mark.settled) = (notice, settled)
            return push
        }
        #expect(Set(pushes.flatMap { PushWebhook.calls(for: [$0]) }.map(\.id)).count == 5)
        #expect(PushWebhook.calls(for: pushes).count == 3)
    }

    @Test func anUrgentNoticeHasItsOwnFieldTagAndLifetime() throws {
        let usual: Push = try push(to: "token")
        let urgent: [Push] = try (1...2).map { number in
            var (push, message): (Push, Message) = (usual, try #require(usual.message))
            message.id = MessageID(user(number).uuid)
            push.urgent = UrgentNotice(
                message: message, recipient: user(1), name: "call", fields: .object { $0.field("video", true) },
                seconds: 45, isWithdrawn: false)
            return push
        }
        #expect(String(buffer: PushPayloads().webPush(urgent[0])).contains(#""call":{"video":true}"#))
        #expect(urgent[0].secondsToLive(now: 0) == 45)
        #expect(Set(PushWebhook.calls(for: urgent + [usual]).map(\.id)).count == 3)
    }

    @Test func aWebhookTakesAHundredUsersAndMayRejectSome() throws {
        let pushes = try (1...103).map { try push(to: "token \($0)", of: $0) }
        let calls = PushWebhook.calls(for: pushes)
        #expect(calls.map(\.users.count) == [100, 3] && calls[0].id != calls[1].id)
        #expect(PushWebhook.calls(for: pushes.reversed()).map(\.id) == calls.map(\.id))
        func outcomes(_ status: Int, _ body: String) -> [Push.Outcome] {
            calls[1].outcomes(WebhookResponse(status: status, body: ByteBuffer(string: body))).map(\.1)
        }
        let answer = #"{"rejected":["token 101",{"user_id":"\#(user(103))","device_id":"phone"}]}"#
        #expect(outcomes(200, answer) == [.rejected, .sent, .rejected])
        #expect(outcomes(204, "") == [.sent, .sent, .sent])
        #expect(outcomes(410, answer).allSatisfy { $0 == .failed(retryAfterSeconds: nil) })
    }

    @Test func onlyPublicEndpointsWithRealKeysAreTaken() async throws {
        try await TestServer.run { server in
            let alice = try await server.user("alice").id
            let token = try await server.token(of: alice, device: DeviceID("phone"))
            func put(_ url: String, key: String? = nil, device: String = "phone") async throws -> Int {
                let keys = #"{"p256dh":"\#(key ?? p256dh)","auth":"\#(auth)"}"#
                let body = #"{"provider":"webpush","token":{"endpoint":"\#(url)","keys":\#(keys)}}"#
                return try await server.connect().call("PUT", "/api/devices/\(device)/push", token: token, body: body)
                    .status
            }
            func stored() -> PushSubscription? { server.node.state.withLockedValue { $0.devices[alice]?.first?.push } }
            for url in [
                "http://push.example/a", "https://127.0.0.1/a", "https://[::1]/a", "https://169.254.169.254/",
                "https://me@push.example/", "file:///etc/passwd", #"https://push.example/a\r\nb: c"#,
            ] {
                #expect(try await put(url) == 400, "\(url)")
            }
            #expect(try await put("https://push.example/a", key: p256dh.replacing("xsr", with: "AAA")) == 400)
            #expect(try await put("https://push.example/a", device: "other") == 403)
            #expect(server.node.state.withLockedValue { $0.proposals.isEmpty })

            #expect(try await put("https://push.example/a") == 200)
            #expect(stored()?.clears == true)
            #expect(try await put("https://web.push.apple.com/a") == 200)
            #expect(stored()?.clears == false)
            #expect(try await server.connect().call("DELETE", "/api/devices/phone/push", token: token).status == 200)
            #expect(stored() == nil)
        }
    }
}
