internal import NIOCore
internal import NIOHTTP1
internal import RoostAPI
internal import RoostHTTPClient
internal import RoostNode
internal import RoostProtocol

/// The response of Apple's push service (APNs) to one push, and what the node should do about it.
struct APNsResponse {
    private static let checkKey = "Check key_file, key_id and team_id in push.apns, and that the key is not revoked."
    private static let checkTopic = "Set push.apns.topic to the app's bundle id, and check that the key may serve it."
    static let checkAddress = "Check that the node reaches APNs, and push.apns.url if you have set it."

    let response: OutboundResponse
    let reason: String
    /// The time since which the device token has been invalid, in milliseconds since 1970.
    private let timestamp: Int64?

    init(_ response: OutboundResponse) {
        let body = response.isSuccess ? nil : try? JSONBody(response.body)
        self.response = response
        reason = ByteBuffer(string: body?["reason"] ?? "").printable()
        timestamp = body?["timestamp"]
    }

    var isAboutToken: Bool { reason == "BadDeviceToken" || reason == "DeviceTokenNotForTopic" }
    /// Whether the push failed because of its connection, so that it may succeed on a new one.
    var isAboutConnection: Bool { reason == "UnrelatedKeyIdInToken" || reason == "IdleTimeout" }
    /// Whether the signing key is valid only for the other environment (sandbox or production). Apple documents the
    /// first spelling of this reason, but sends the second.
    var isAboutEnvironment: Bool { reason == "BadEnvironmentKeyIdInToken" || reason == "BadEnvironmentKeyInToken" }

    /// Translates the response into the push's outcome, with advice for the operator if the setup may be wrong.
    /// - Parameters:
    ///   - registered: when the app last registered its device token, in milliseconds since 1970.
    ///   - now: the current time, in seconds since 1970.
    func report(of service: String, registered: Int64, now: Int) -> Push.Report {
        if response.isSuccess { return Push.Report(.sent, service: service) }
        let text = "\(service) answered \(response.status)" + (reason.isEmpty ? "" : " " + reason)
        func later(_ seconds: Int? = nil) -> Push.Report {
            let wait = response.headers.retryAfterSeconds(now: now) ?? seconds
            return Push.Report(.failed(retryAfterSeconds: wait), text, service: service)
        }
        let dropped = Push.Report(.dropped, text, service: service)
        switch (response.status, reason) {
        case (410, "Unregistered"), (410, "ExpiredToken"):
            return registered > timestamp ?? .max ? dropped : Push.Report(.rejected, text, service: service)
        case (_, "BadDeviceToken"):
            return dropped.suspecting(
                "Check that builds from Xcode subscribe with \"sandbox\":true, and all others without it.")
        case (_, "DeviceTokenNotForTopic"): return dropped.suspecting(Self.checkTopic)
        case (_, "BadTopic"), (_, "MissingTopic"), (_, "TopicDisallowed"): return later().blaming(Self.checkTopic)
        case (_, "ExpiredProviderToken"): return later().blaming("Check the clocks of the nodes.")
        case _ where isAboutEnvironment:
            return later().blaming("The key in push.apns is limited to the other environment: use one for both.")
        case (_, "IdleTimeout"), (_, "UnrelatedKeyIdInToken"): return later().suspecting(Self.checkAddress)
        case (401, _), (403, _): return later().blaming(Self.checkKey)
        case (413, _): return dropped
        case (400, _) where !reason.isEmpty: return dropped
        case (429, _): return later(Push.Report.throttledSeconds)
        // A response without a reason comes from a proxy, not from APNs.
        case (500..., ""): return later()
        // Apple asks to wait 15 minutes before the same payload is sent again.
        case (500..., _):
            let wait = response.headers.retryAfterSeconds(now: now) ?? 900
            return Push.Report(.postponed(seconds: wait), text, service: service)
        default: return later().blaming(Self.checkAddress)
        }
    }
}
