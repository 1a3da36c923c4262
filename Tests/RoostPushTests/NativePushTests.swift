import Crypto
import Foundation
import NIOCore
import NIOHTTP1
import RoostModel
import RoostOperations
import RoostProtocol
import Testing

@testable import RoostAPI
@testable import RoostChat
@testable import RoostConfig
@testable import RoostNode
@testable import RoostPush

/// What Roost makes of APNs' and FCM's answers. `Tests/System/Push` has the requests, against real nodes.
@Suite struct NativePushTests {
    private func user(_ number: Int) -> UserID { UserID(UUID128(high: 1, low: UInt64(number))) }
    private func target(_ number: Int = 1) -> PushTarget {
        PushTarget(conversation: .init(.zero), user: user(number), device: DeviceID(validated: "phone"))
    }

    private func reaction(_ report: Push.Report) -> String {
        let outcome =
            if case .failed(let seconds) = report.outcome { "again\(seconds.map { " \($0)" } ?? "")" } else {
                "\(report.outcome)"
            }
        return outcome + (report.suspicion.map { $0.isCertain ? ", alert" : ", suspect" } ?? "")
    }

    private func apns(_ status: Int, _ reason: String, registered: Int64 = 0) -> Push.Report {
        let body = ByteBuffer(string: reason == "none" ? "<html>" : #"{"reason":"\#(reason)","timestamp":1000}"#)
        return APNsResponse(OutboundResponse(status: status, body: body))
            .report(of: "APNs", registered: registered, now: 0)
    }

    @Test func everyAnswerOfAPNsHasItsReaction() {
        let table: [(Int, String, String)] = [
            (200, "none", "sent"), (410, "Unregistered ExpiredToken", "rejected"),
            (400, "BadDeviceToken DeviceTokenNotForTopic", "dropped, suspect"),
            (400, "BadTopic MissingTopic TopicDisallowed none", "again, alert"),
            (400, "BadCollapseId BadExpirationDate BadMessageId BadPriority DuplicateHeaders", "dropped"),
            (400, "InvalidPushType MissingDeviceToken PayloadEmpty", "dropped"), (413, "PayloadTooLarge", "dropped"),
            (400, "IdleTimeout", "again, suspect"), (403, "UnrelatedKeyIdInToken", "again, suspect"),
            (403, "InvalidProviderToken MissingProviderToken ExpiredProviderToken Forbidden", "again, alert"),
            (403, "BadEnvironmentKeyIdInToken BadCertificate BadCertificateEnvironment", "again, alert"),
            (404, "BadPath none", "again, alert"), (405, "MethodNotAllowed", "again, alert"),
            (410, "none", "again, alert"), (429, "TooManyRequests TooManyProviderTokenUpdates", "again 60"),
            (500, "InternalServerError", "postponed(seconds: 900)"),
            (503, "ServiceUnavailable Shutdown", "postponed(seconds: 900)"),
            (502, "none", "again"),
        ]
        for (status, reasons, expected) in table {
            for reason in reasons.split(separator: " ") {
                #expect(reaction(apns(status, String(reason))) == expected, "\(status) \(reason)")
            }
        }
        #expect(apns(410, "Unregistered", registered: 1_001).outcome == .dropped)
    }

    @Test(arguments: ["BadEnvironmentKeyIdInToken", "BadEnvironmentKeyInToken"])
    func aKeyForTheOtherEnvironmentIsNamed(reason: String) {
        #expect(apns(403, reason).suspicion?.advice.contains("other environment") == true)
    }

    @Test func everyAnswerOfFCMHasItsReaction() {
        func fcm(_ status: Int, _ code: String?, field: String? = nil, says: String = "", wait: String? = nil) -> String
        {
            let details = [
                code.map { #"{"@type":"type.googleapis.com/google.firebase.fcm.v1.FcmError","errorCode":"\#($0)"}"# },
                field.map { #"{"@type":"google.rpc.BadRequest","fieldViolations":[{"field":"\#($0)"}]}"# },
            ].compactMap { $0 }.joined(separator: ",")
            let body = ByteBuffer(string: #"{"error":{"status":"S","message":"\#(says)","details":[\#(details)]}}"#)
            let headers = HTTPHeaders(wait.map { [("retry-after", $0)] } ?? [])
            return reaction(FCMClient.report(OutboundResponse(status: status, headers: headers, body: body), now: 0))
        }
        let invalid = "INVALID_ARGUMENT"
        #expect(fcm(200, nil) == "sent")
        #expect(fcm(404, "UNREGISTERED") == "rejected")
        #expect(fcm(400, invalid, field: "message.token") == "rejected")
        #expect(fcm(400, invalid, says: "The registration token is not a valid FCM registration token") == "rejected")
        #expect(fcm(400, invalid, field: "message.android.ttl") == "dropped")
        #expect(fcm(400, invalid, says: "Message is too big") == "dropped")
        #expect(fcm(403, "SENDER_ID_MISMATCH") == "again 10, alert")
        #expect(fcm(401, "THIRD_PARTY_AUTH_ERROR") == "again 10, alert")
        for status in [401, 403, 404] { #expect(fcm(status, nil) == "again 10, alert") }
        #expect(fcm(429, "QUOTA_EXCEEDED", wait: "5") == "again 60")
        #expect(fcm(429, "QUOTA_EXCEEDED", wait: "90") == "again 90")
        #expect(fcm(503, "UNAVAILABLE", wait: "7") == "again 10")
        #expect(fcm(503, "UNAVAILABLE", wait: "70") == "again 70")
        #expect(fcm(500, "INTERNAL") == "again 10")
        #expect(fcm(500, "UNSPECIFIED_ERROR") == "again 10")
    }

    @Test func oneBadTokenRaisesNoAlertButAWrongSettingDoes() {
        var journal = PushJournal()
        func alerts(after report: Push.Report, to number: Int = 1) -> [Bool] {
            journal.note(report, of: target(number), seq: 1, now: 0)
            return journal.alerts.map(\.isCertain)
        }
        let (good, bad) = (apns(200, "none"), apns(400, "BadDeviceToken"))
        #expect(alerts(after: bad) == [false], "nothing has ever worked")
        #expect(alerts(after: good) == [])
        for number in [1, 1, 1, 1, 1, 2, 3, 4] { #expect(alerts(after: bad, to: number) == []) }
        #expect(alerts(after: bad, to: 5) == [false])
        #expect(alerts(after: apns(403, "InvalidProviderToken")) == [true])
        journal.prune(now: 3_600_000_001)
        #expect(journal.alerts.isEmpty)
    }

    @Test func theProviderTokenIsRenewedNeitherTooLateNorTooOften() async throws {
        let path = NSTemporaryDirectory() + "roost-\(UUID()).p8"
        defer { try? FileManager.default.removeItem(atPath: path) }
        try Data(P256.Signing.PrivateKey().pemRepresentation.utf8).write(to: URL(filePath: path))
        let key = try APNsKey(.init(keyFile: path, keyID: "K", teamID: "T", topic: "a.b", url: nil))
        let first = try await key.authorization(now: 0)
        #expect(try await key.authorization(now: 2_999) == first)
        let second = try await key.authorization(now: 3_000)
        #expect(second != first && key.replace(second, now: 3_001))
        let third = try await key.authorization(now: 3_001)
        #expect(third != second && key.replace(second, now: 3_002) && !key.replace(third, now: 4_200))
        key.keepToken(now: 4_200)
        #expect(!key.replace(third, now: 5_399) && key.replace(third, now: 5_400))
        let concurrent = try await withThrowingTaskGroup { group in
            for _ in 0..<20 { group.addTask { try await key.authorization(now: 5_400) } }
            return try await group.reduce(into: Set<String>()) { $0.insert($1) }
        }
        #expect(concurrent.count == 1 && !concurrent.contains(third))
    }

    private func push(_ text: String, type: String? = nil, ttl: UInt32? = nil) -> Push {
        var message = Message(
            id: MessageID(.zero), conversation: target().conversation, seq: .max, number: .max, sender: user(0),
            originDevice: DeviceID(validated: String(repeating: "d", count: 64)),
            type: type ?? (ttl == nil ? text : "text"),
            content: JSONText { $0.value(text) }.bytes, sentAt: 1_800_000_000_000_001)
        message.details = MessageDetails(ttl: ttl)
        return Push(
            .message(message, mention: false), in: .init(type: .group, name: ttl == nil ? text : "Team"),
            to: PushSubscription(.apns, token: "00"), mark: PushMark(target()))
    }

    private func alert(in payload: ByteBuffer) throws -> JSONBody {
        try (JSONBody(payload).required("aps") as JSONBody).required("alert")
    }

    @Test(arguments: ["a", "\u{1}", "\"", "я", "कि", "😀", "👩‍👩‍👧"], [200, 900, 5_000])
    func everyMessageFits(character: String, count: Int) throws {
        let text = String(repeating: character, count: count)
        let payloads = PushPayloads(senders: [user(0): Person(user: user(0), username: text)], badges: [user(1): .max])
        #expect(payloads.fcm(push(text)).readableBytes <= 4_096 && payloads.apns(push(text)).readableBytes <= 4_096)
        let shown: String = try alert(in: payloads.apns(push(text))).required("body")
        #expect(shown.unicodeScalars.count >= 150 && shown.dropLast().allSatisfy { String($0) == character })
        #expect(shown == text || shown.last == "…")
    }

    @Test func markdownIsPushedWithoutItsSigns() throws {
        let push: Push = push("# Yes\n\n**See** [this](https://example.org)", type: "markdown")
        #expect(try alert(in: PushPayloads().apns(push))["body"] == "Yes\nSee this")
        #expect(try JSONBody(PushPayloads().webPush(push))["text"] == "Yes\nSee this")
        #expect(String(buffer: PushPayloads().fcm(push)).contains("See this"))
        #expect(!String(buffer: PushPayloads(content: .names).webPush(push)).contains("See this"))
    }

    @Test(arguments: ["a", "\u{1}", "\"", "😀"])
    func longMarkdownFits(character: String) {
        let text: String = String(repeating: character, count: 5_000)
        let payloads = PushPayloads(senders: [user(0): Person(user: user(0), username: text)], badges: [user(1): .max])
        let push: Push = push(text, type: "markdown")
        #expect(payloads.fcm(push).readableBytes <= 4_096 && payloads.apns(push).readableBytes <= 4_096)
        #expect(payloads.webPush(push).readableBytes <= WebPushKeys.maxPlaintext)
    }

    @Test(arguments: [PushConfig.Content.text, .names, .ids])
    func aPushTellsOnlyWhatItMay(content: PushConfig.Content) throws {
        let payloads = PushPayloads(senders: [user(0): Person(user: user(0), username: "Ann")], content: content)
        let push = push("secret", ttl: 60)
        var lasting = self.push("hello", type: "text")
        lasting.conversation = push.conversation
        for payload in [payloads.apns(lasting), payloads.fcm(lasting), payloads.webPush(lasting)] {
            #expect(String(buffer: payload).contains("hello") == (content == .text))
        }
        for payload in [payloads.apns(push), payloads.fcm(push), payloads.webPush(push)].map(String.init(buffer:)) {
            #expect(["Ann", "Team"].allSatisfy { payload.contains($0) == (content != .ids) })
        }
        #expect(String(buffer: payloads.webPush(push)).contains("secret") == (content == .text))
        #expect([payloads.apns(push), payloads.fcm(push)].allSatisfy { !String(buffer: $0).contains("secret") })
        // It would stay on the screen after the message has disappeared.
        #expect(try alert(in: payloads.apns(push))["loc-key"] == "New message")
    }

    @Test(arguments: ["Ann", String(repeating: "\u{1}", count: 5_000)])
    func aGuestIsMarkedHoweverLongTheName(name: String) throws {
        var guest = Person(user: user(0), username: name)
        guest.isGuest = true
        let payloads = PushPayloads(senders: [user(0): guest], badges: [user(1): .max])
        let sent: Push = push(name)
        let subtitle: String = try alert(in: payloads.apns(sent)).required("subtitle")
        #expect(subtitle.hasSuffix(" (guest)"))
        let inner: String = try JSONBody(payloads.fcm(sent)).required("roost")
        for payload in [payloads.apns(sent), payloads.webPush(sent), ByteBuffer(string: inner)] {
            let sender: JSONBody = try JSONBody(payload).required("sender")
            let isGuest: Bool? = try sender.optional("guest")
            #expect(isGuest == true)
        }
        #expect(payloads.fcm(sent).readableBytes <= 4_096 && payloads.apns(sent).readableBytes <= 4_096)
        #expect(payloads.webPush(sent).readableBytes <= WebPushKeys.maxPlaintext)
    }

    @Test func allowedHostsOpenNothingElse() throws {
        let node = #"{"id":"a","host":"h","client_port":1,"peer_port":2,"admin_port":3,"data_dir":"d"}"#
        func parse(_ hosts: String) throws -> PushConfig {
            let text = #"{"cluster":"c","replication":1,"nodes":[\#(node)],"push":{"allow_hosts":[\#(hosts)]}}"#
            return try ConfigFile.parse(Array(text.utf8), name: "cluster.json", directory: "/").features.push
        }
        let config = try parse(#""Ntfy.lan:8080","10.0.0.5","[fd00::1]:443""#)
        for url in ["http://NTFY.lan:8080/up", "https://10.0.0.5:99/up", "https://[fd00::1]/up"] {
            #expect(config.allowsPrivate(url), "\(url)")
        }
        for url in ["http://ntfy.lan/", "http://a.ntfy.lan:8080/", "http://10.0.0.5:3/", "http://10.0.0.5@10.0.0.6/"] {
            #expect(!config.allowsPrivate(url), "\(url)")
        }
        for entry in [#""*""#, #""https://ntfy.lan""#] { #expect(throws: ConfigError.self) { try parse(entry) } }
    }
}
