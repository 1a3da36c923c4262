internal import NIOCore
internal import NIOHPACK
internal import RoostAPI
internal import RoostChat
internal import RoostHTTPClient
internal import RoostHTTPServer
internal import RoostModel
internal import RoostNode
internal import RoostProtocol
internal import RoostSystem

/// Sends pushes to Apple devices through Apple's push service (APNs).
struct APNsProvider: PushProvider {
    private static let notSetUp = "APNs is not set up: add push.apns to cluster.json"

    private let node: any NodeService
    private let client: APNsClient?

    init(_ services: Services) throws {
        node = services.node
        client = try node.configuration.features.push.apns.map(APNsClient.init)
    }

    static func lack(in configuration: ClusterConfig) -> String? {
        configuration.features.push.apns == nil ? notSetUp : nil
    }

    static func subscription(_ body: JSONBody, clears: Bool?, at node: any NodeService) throws -> PushSubscription {
        let token: String = try body.required("token")
        let count = token.utf8.count
        guard (2...maxTokenBytes).contains(count), count % 2 == 0, token.allSatisfy({ $0.isASCII && $0.isHexDigit })
        else { throw Problem.invalid("token must be the device token in hexadecimal, without spaces or brackets") }
        let registration = APNsRegistration(isSandbox: try body.optional("sandbox") ?? false, at: node.wall() / 1_000)
        return PushSubscription(.apns, token: token.lowercased(), keys: registration.stored, clears: clears ?? true)
    }

    func send(_ pushes: [Push], _ payloads: PushPayloads, key: ByteBuffer, _ done: @escaping PushDispatcher.Done) async
    {
        await pushes.send(on: OutboundClient.quietExecutor, done) { await send($0, payloads) }
    }

    private func send(_ push: Push, _ payloads: PushPayloads) async -> Push.Report {
        let registration = APNsRegistration(stored: push.subscription.keys)
        let service = registration.isSandbox ? "APNs (sandbox)" : "APNs"
        guard let client else { return .failure(of: service, Self.notSetUp, advice: "Add it, and restart the node.") }
        let now = node.wall()
        let seconds = Int(now / 1_000_000)
        let request = APNsClient.Request(
            token: push.subscription.token, isSandbox: registration.isSandbox,
            headers: Self.headers(push, hasBadge: payloads.badges[push.target.user] != nil, now: now),
            body: payloads.apns(push))
        do {
            return try await client.send(request, now: seconds)
                .report(of: service, registered: registration.at, now: seconds)
        } catch {
            return .failure(of: service, "\(service): \(error)", advice: APNsResponse.checkAddress)
        }
    }

    private static func headers(_ push: Push, hasBadge: Bool, now: Int64) -> HPACKHeaders {
        guard push.message != nil else {
            // Apple stores only one push for a phone that is offline. A push without a message expires at once, so that
            // it cannot replace a stored push that has a message.
            return ["apns-push-type": hasBadge ? "alert" : "background", "apns-priority": "5", "apns-expiration": "0"]
        }
        var headers: HPACKHeaders = ["apns-push-type": "alert", "apns-priority": "10"]
        let expiration = Int(now / 1_000_000) + push.secondsToLive(now: now)
        headers.add(name: "apns-expiration", value: String(expiration), indexing: .nonIndexable)
        headers.add(name: "apns-collapse-id", value: push.tag, indexing: .nonIndexable)
        return headers
    }
}

/// The details that are stored together with an APNs device token.
struct APNsRegistration {
    var isSandbox: Bool
    /// When the app last registered the token, in milliseconds since 1970.
    var at: Int64

    var stored: ByteBuffer {
        var bytes = ByteBuffer(integer: UInt8(isSandbox ? 1 : 0))
        bytes.writeInteger(at)
        return bytes
    }
}

extension APNsRegistration {
    init(stored: ByteBuffer) {
        var bytes = stored
        self.init(isSandbox: bytes.readInteger(as: UInt8.self) == 1, at: bytes.readInteger() ?? 0)
    }
}

extension PushPayloads {
    /// Builds the APNs payload: the `aps` object, which iOS displays, and beside it the same fields as in a Web Push
    /// payload.
    func apns(_ push: Push) -> ByteBuffer {
        let payloads = readableByService(push)
        return payloads.fitting(push, in: 4_096, lengths: [1_000, 300]) { length in
            JSONText.object { json in
                json.object("aps") { aps in
                    aps.field("badge", ifPresent: badges[push.target.user])
                    // iOS sets a badge without the app's help, and wakes an app only a few times an hour. So a push
                    // that only changes the badge does not ask to wake the app.
                    if push.notice == .badge { return }
                    guard let message = push.message else { return aps.field("content-available", 1) }
                    aps.object("alert") { payloads.write(alert: message, of: push, cutTo: length, into: &$0) }
                    aps.field("sound", "default")
                    aps.field("thread-id", push.target.conversation.description)
                    aps.field("mutable-content", 1)
                }
                payloads.write(push, cutTo: length, into: &json)
            }
        }
    }

    private func write(alert message: Message, of push: Push, cutTo length: Int?, into json: inout JSONText) {
        let nameLength = length.map { $0 / 6 }
        let sender = senders[message.sender]?.markedName(cutTo: nameLength)
        let group = push.conversation.name?.cut(to: nameLength)
        let names: [String] = content == .ids ? [] : [group, sender].compactMap { $0 }
        for (key, name) in zip(["title", "subtitle"], names) { json.field(key, name) }
        let text = content == .text ? reminderText(of: message) ?? message.shownText ?? "" : ""
        let start = text.cut(to: length)
        // iOS shows the `loc-key` itself unless the app has a translation for it.
        if start.isEmpty { return json.field("loc-key", "New message") }
        json.field("body", start.utf8.count < text.utf8.count ? start + "…" : start)
    }
}
