internal import NIOCore
internal import NIOHTTP1
internal import RoostCluster
internal import RoostModel
internal import RoostNode
internal import RoostProtocol
internal import Synchronization

/// Posts encrypted messages to push services (RFC 8030).
final class WebPushClient: Sendable {
    /// The HTTP client keeps a pool for each origin as long as the process lives, so their number is limited.
    private static let maxOrigins = 4_096
    private static let maxOriginsPerUser = 8
    /// Tokens may live for 24 hours. Half of that allows for clocks that differ.
    private static let tokenSeconds = 43_200

    private struct Origins {
        var tokens: [String: (authorization: String, expires: Int)] = [:]
        var introduced: [UserID: Int] = [:]
    }

    private let config: PushConfig
    private let outbound: any OutboundHTTP
    private let warn: @Sendable (String) -> Void
    private let origins = Mutex(Origins())

    init(_ config: PushConfig, outbound: any OutboundHTTP, warn: @escaping @Sendable (String) -> Void) {
        self.config = config
        self.outbound = outbound
        self.warn = warn
    }

    /// - Parameter now: microseconds since 1970.
    func send(_ push: Push, payload: ByteBuffer, key: ByteBuffer, now: Int64) async -> Push.Outcome {
        let url = push.subscription.token
        guard let endpoint = WebPushEndpoint(url, allowPrivate: config.allowsPrivate),
            let keys = WebPushKeys(stored: push.subscription.keys)
        else { return .rejected }
        do {
            guard let authorization = try authorization(endpoint, push.target.user, key, now: Int(now / 1_000_000))
            else {
                warn("\(endpoint.origin) is not called: users have named too many different push services")
                return .dropped
            }
            let lifetime = min(PushRules.lifetime, push.message?.expiresAt.map { max(0, $0 - now) } ?? .max)
            let headers: HTTPHeaders = [
                "authorization": authorization, "content-type": "application/octet-stream",
                "content-encoding": "aes128gcm", "ttl": String(lifetime / 1_000_000),
                "urgency": push.message == nil ? "normal" : "high",
                "topic": keys.topic(push.target.conversation.description),
            ]
            let response = try await outbound.send(
                OutboundRequest(
                    .POST, url, headers: headers, body: try keys.encrypt(payload), maxResponseBytes: 4_096,
                    allowPrivate: config.allowsPrivate))
            return outcome(of: response, from: endpoint)
        } catch OutboundError.responseTooLarge(let status) {
            return outcome(of: OutboundResponse(status: status), from: endpoint)
        } catch OutboundError.privateAddress {
            // Not `rejected`: that would tell the user which names exist in the private network.
            warn("\(endpoint.origin) has a private address; set push.allow_private to call it")
            return .failed(retryAfterSeconds: nil)
        } catch {
            warn("\(endpoint.origin): \(error)")
            return .failed(retryAfterSeconds: nil)
        }
    }

    private func outcome(of response: OutboundResponse, from endpoint: WebPushEndpoint) -> Push.Outcome {
        if response.isSuccess { return .sent }
        if response.status == 404 || response.status == 410 { return .rejected }
        warn("\(endpoint.origin) answered \(response.status)")
        if response.status == 400 || response.status == 413 { return .dropped }
        return .failed(retryAfterSeconds: response.headers.first(name: "retry-after").flatMap { Int($0) })
    }

    /// Nil if there is no room for another origin.
    private func authorization(
        _ endpoint: WebPushEndpoint, _ user: UserID, _ key: ByteBuffer, now: Int
    ) throws -> String? {
        try origins.withLock { origins -> String? in
            if let known = origins.tokens[endpoint.origin] {
                if (Self.tokenSeconds / 2...Self.tokenSeconds).contains(known.expires - now) {
                    return known.authorization
                }
            } else if !endpoint.isBrowserService {
                guard origins.tokens.count < Self.maxOrigins, origins.introduced[user] ?? 0 < Self.maxOriginsPerUser
                else { return nil }
                origins.introduced[user, default: 0] += 1
            }
            let expires = now + Self.tokenSeconds
            let made = try VAPIDKey(stored: key).authorization(
                for: endpoint.origin, contact: config.contact, expires: expires)
            origins.tokens[endpoint.origin] = (made, expires)
            return made
        }
    }
}
