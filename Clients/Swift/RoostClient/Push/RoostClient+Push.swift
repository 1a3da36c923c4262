internal import NIOCore
public import RoostModel

/// Where a device gets its push notifications.
public enum PushAddress: Sendable, Equatable {
    /// Through the cluster's `push.message` webhook, which is given this token, such as one of APNs.
    case webhook(token: String)
    /// A Web Push subscription. The keys are in base64url.
    case webPush(endpoint: String, p256dh: String, auth: String)
    /// Straight to Apple. `token` is in hexadecimal digits, and `sandbox` is for builds with a development profile.
    case apns(token: String, sandbox: Bool = false)
    /// Straight to Firebase Cloud Messaging.
    case fcm(token: String)

    /// For the bytes that the system gives an app.
    public static func apns(deviceToken: some Sequence<UInt8>, sandbox: Bool = false) -> Self {
        .apns(token: ByteBuffer(bytes: deviceToken).hexDump(format: .compact), sandbox: sandbox)
    }
}

extension RoostClient {
    /// The cluster's VAPID key in base64url, which a Web Push subscription is made for.
    public func pushKey(token: String) async throws(RoostError) -> String {
        try APICoding.decode(PushKey.self, from: await call("GET", "/push", token: token)).key
    }

    /// Replaces the device's subscription. With `clear`, the device is also told when a pushed message has been read.
    public func enablePush(
        on device: DeviceID, at address: PushAddress, clear: Bool? = nil, token: String
    ) async throws(RoostError) {
        var fields = ["clear": clear.map(JSONValue.bool)]
        switch address {
        case .webhook(let token):
            fields["provider"] = .string("webhook")
            fields["token"] = .string(token)
        case .apns(let token, let sandbox):
            (fields["provider"], fields["token"]) = (.string("apns"), .string(token))
            if sandbox { fields["sandbox"] = .bool(true) }
        case .fcm(let token): (fields["provider"], fields["token"]) = (.string("fcm"), .string(token))
        case .webPush(let endpoint, let p256dh, let auth):
            let keys = JSONValue.object(["p256dh": .string(p256dh), "auth": .string(auth)])
            fields["provider"] = .string("webpush")
            fields["token"] = .object(["endpoint": .string(endpoint), "keys": keys])
        }
        try await submit("PUT", "/api/devices/\(device.text)/push", fields, token)
    }

    public func disablePush(on device: DeviceID, token: String) async throws(RoostError) {
        try await submit("DELETE", "/api/devices/\(device.text)/push", [:], token)
    }

}

private struct PushKey: Decodable {
    var key: String
    private enum CodingKeys: String, CodingKey { case key = "vapid_public_key" }
}
