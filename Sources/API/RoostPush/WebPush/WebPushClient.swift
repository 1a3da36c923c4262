internal import NIOCore
internal import NIOHTTP1
internal import RoostAPI
internal import RoostChat
internal import RoostConfig
internal import RoostHTTPClient
internal import RoostModel
internal import RoostNode
internal import Synchronization

/// Posts encrypted messages to push services (RFC 8030).
final class WebPushClient: Sendable {
    /// Tokens may live for 24 hours. Half of that allows for clocks that differ.
    private static let tokenSeconds = 43_200

    private let config: PushConfig
    private let outbound: any OutboundHTTP
    /// By origin, and only for the browsers' own services, since users can name any number of others.
    private let tokens = Mutex<[String: (authorization: String, expires: Int)]>([:])

    init(_ config: PushConfig, outbound: any OutboundHTTP) {
        self.config = config
        self.outbound = outbound
    }

    /// - Parameter now: microseconds since 1970.
    func send(_ push: Push, payload: ByteBuffer, key: ByteBuffer, now: Int64) async -> Push.Report {
        let url = push.subscription.token
        guard let endpoint = WebPushEndpoint(url, allowPrivate: config.allowsPrivate(url)),
            let keys = WebPushKeys(stored: push.subscription.keys)
        else {
            // It was allowed when it was stored, so the setting has changed.
            return Push.Report(.dropped, "an endpoint is private or lacks TLS; add its host to push.allow_hosts")
        }
        if push.notice == .badge, !endpoint.takesBadgeCorrections { return Push.Report(.skipped) }
        let report = await post(push, payload: payload, to: endpoint, keys, key: key, now: now)
        return endpoint.isGoogle ? report.pacedForGoogle() : report
    }

    private func post(
        _ push: Push, payload: ByteBuffer, to endpoint: WebPushEndpoint, _ keys: WebPushKeys, key: ByteBuffer,
        now: Int64
    ) async -> Push.Report {
        let (url, seconds) = (push.subscription.token, Int(now / 1_000_000))
        do {
            let authorization = try await authorization(endpoint, key, now: seconds)
            var headers: HTTPHeaders = [
                "authorization": authorization, "content-type": "application/octet-stream",
                "content-encoding": "aes128gcm", "ttl": String(push.secondsToLive(now: now)),
                "urgency": push.wakesDevice ? "high" : "normal",
            ]
            if endpoint.takesTopics {
                headers.add(name: "topic", value: keys.topic(push.tag))
            }
            // Or a user who keeps naming new origins could use up the node's sockets with idle connections.
            if !endpoint.isBrowserService { headers.add(name: "connection", value: "close") }
            let response = try await outbound.send(
                OutboundRequest(
                    method: .POST, url: url, headers: headers, body: try keys.encrypt(payload),
                    maxResponseBytes: 16_384,
                    allowPrivate: config.allowsPrivate(url), acceptsPartialBody: true))
            return outcome(of: response, from: endpoint, now: seconds)
        } catch OutboundError.responseTooLarge(let status) {
            return outcome(of: OutboundResponse(status: status), from: endpoint, now: seconds)
        } catch OutboundError.privateAddress {
            // Not `rejected`: that would tell the user which names exist in the private network.
            let reason = "\(endpoint.origin) has a private address; add it to push.allow_hosts to call it"
            return Push.Report(.failed(retryAfterSeconds: nil), reason)
        } catch {
            return Push.Report(.failed(retryAfterSeconds: nil), "\(endpoint.origin): \(error)")
        }
    }

    private func outcome(of response: OutboundResponse, from endpoint: WebPushEndpoint, now: Int) -> Push.Report {
        if response.isSuccess { return Push.Report(.sent) }
        let reason = "\(endpoint.origin) answered \(response.status)\(endpoint.reason(in: response.body))"
        if response.status == 404 || response.status == 410 { return Push.Report(.rejected, reason) }
        if response.status == 400 || response.status == 413 { return Push.Report(.dropped, reason) }
        let usual = response.status == 429 ? Push.Report.throttledSeconds : nil
        let wait = response.headers.retryAfterSeconds(now: now) ?? usual
        return Push.Report(.failed(retryAfterSeconds: wait), reason)
    }

    private func authorization(_ endpoint: WebPushEndpoint, _ key: ByteBuffer, now: Int) async throws -> String {
        if let known = tokens.withLock({ $0[endpoint.origin] }),
            (Self.tokenSeconds / 2...Self.tokenSeconds).contains(known.expires - now)
        {
            return known.authorization
        }
        let expires = now + Self.tokenSeconds
        let made = try await VAPIDKey(stored: key).authorization(
            for: endpoint.origin, contact: config.contact, expires: expires)
        if endpoint.isBrowserService { tokens.withLock { $0[endpoint.origin] = (made, expires) } }
        return made
    }
}

extension PushConfig {
    func allowsPrivate(_ endpoint: String) -> Bool { allowsPrivate || allowedHosts.admits(endpoint) }
}
