internal import NIOCore
internal import RoostAPI
internal import RoostChat
internal import RoostHTTPClient
internal import RoostHTTPServer
internal import RoostNode
internal import RoostProtocol

/// Sends pushes to Android devices through Firebase Cloud Messaging (FCM), as data messages that the app displays
/// itself. Pushes of chat messages have no `collapse_key`, because FCM throttles pushes that have one.
struct FCMProvider: PushProvider {
    private static let notSetUp = "FCM is not set up: add push.fcm to cluster.json"

    private let node: any NodeService
    private let client: FCMClient?

    init(_ services: Services) throws {
        node = services.node
        client = try node.configuration.features.push.fcm.map { try FCMClient($0, outbound: services.outbound) }
    }

    static func lack(in configuration: ClusterConfig) -> String? {
        configuration.features.push.fcm == nil ? notSetUp : nil
    }

    static func subscription(_ body: JSONBody, clears: Bool?, at _: any NodeService) throws -> PushSubscription {
        let token: String = try body.required("token")
        guard (1...maxTokenBytes).contains(token.utf8.count), token.utf8.allSatisfy({ (0x21...0x7e).contains($0) })
        else {
            throw Problem.invalid(
                "token must be a registration token or an installation id of at most \(maxTokenBytes) bytes, "
                    + "without spaces")
        }
        return PushSubscription(.fcm, token: token, clears: clears ?? true)
    }

    func send(_ pushes: [Push], _ payloads: PushPayloads, key: ByteBuffer, _ done: @escaping PushDispatcher.Done) async
    {
        await pushes.send(on: OutboundClient.quietExecutor, done) { push in
            guard let client else { return .failure(of: "FCM", Self.notSetUp, advice: "Add it, and restart the node.") }
            let now = node.wall()
            return await client.send(Self.body(push, payloads, now: now), now: Int(now / 1_000_000))
        }
    }

    private static func body(_ push: Push, _ payloads: PushPayloads, now: Int64) -> ByteBuffer {
        let token = push.subscription.token
        // An installation id has 22 characters of base64url, and a registration token over a hundred.
        let isInstallation = token.utf8.count == 22 && token.wholeMatch(of: /[c-f][A-Za-z0-9_-]+/) != nil
        return JSONText.object {
            $0.object("message") { message in
                message.field(isInstallation ? "fid" : "token", token)
                message.field("data", payloads.fcm(push))
                message.object("android") {
                    // Android lowers the priority of an app whose high-priority pushes show no notification.
                    $0.field("priority", push.wakesDevice ? "high" : "normal")
                    // Only the latest badge count matters. Without a collapse key, older counts would use up the 100
                    // pushes that FCM stores for an offline device.
                    if push.notice == .badge { $0.field("collapse_key", "badge") }
                    $0.field("ttl", "\(push.secondsToLive(now: now))s")
                }
            }
        }.bytes
    }
}

extension PushPayloads {
    /// Builds the `data` object of an FCM message. Its values must be strings, so its only value is the JSON of the Web
    /// Push payload, as a string.
    func fcm(_ push: Push) -> ByteBuffer {
        let payloads = readableByService(push)
        return payloads.fitting(push, in: 4_096, lengths: [1_000, 300]) { length in
            let inner = JSONText.object { payloads.write(push, cutTo: length, into: &$0) }
            return JSONText.object { $0.field("roost", String(buffer: inner.bytes)) }
        }
    }
}
