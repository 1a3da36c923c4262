public import RoostModel

/// Where a device gets its push notifications.
public enum PushAddress: Sendable, Equatable {
    /// Through the cluster's `push.message` webhook, which is given this token, such as one of APNs.
    case webhook(token: String)
    /// A Web Push subscription. The keys are in base64url.
    case webPush(endpoint: String, p256dh: String, auth: String)
}

extension RoostClient {
    /// The cluster's VAPID key in base64url, which a Web Push subscription is made for.
    public func pushKey(token: String) async throws(RoostError) -> String {
        try HTTPAnswers.decode(PushKey.self, from: await call("GET", "/push", token: token)).key
    }

    /// Replaces the device's subscription. With `clear`, the device is also told when a pushed message has been read.
    public func enablePush(
        on device: DeviceID, at address: PushAddress, clear: Bool? = nil, token: String
    ) async throws(RoostError) {
        try await changePush("PUT", device, HTTPAnswers.encode(PushBody(address: address, clear: clear)), token)
    }

    public func disablePush(on device: DeviceID, token: String) async throws(RoostError) {
        try await changePush("DELETE", device, nil, token)
    }

    private func changePush(_ method: String, _ device: DeviceID, _ body: [UInt8]?, _ token: String)
        async throws(RoostError)
    {
        let answer = try await transport.call(
            method, "/api/devices/\(device.text)/push", token: token, body: body, repeatable: true)
        guard answer.isSuccess else { throw HTTPAnswers.error(of: answer) }
    }
}

private struct PushKey: Decodable {
    var key: String
    private enum CodingKeys: String, CodingKey { case key = "vapid_public_key" }
}

private struct PushBody: Encodable {
    var address: PushAddress
    var clear: Bool?

    private enum Key: CodingKey { case provider, token, clear, endpoint, keys }

    func encode(to encoder: any Encoder) throws {
        var body = encoder.container(keyedBy: Key.self)
        try body.encodeIfPresent(clear, forKey: .clear)
        switch address {
        case .webhook(let token):
            try body.encode("webhook", forKey: .provider)
            try body.encode(token, forKey: .token)
        case .webPush(let endpoint, let p256dh, let auth):
            try body.encode("webpush", forKey: .provider)
            var token = body.nestedContainer(keyedBy: Key.self, forKey: .token)
            try token.encode(endpoint, forKey: .endpoint)
            try token.encode(["p256dh": p256dh, "auth": auth], forKey: .keys)
        }
    }
}
