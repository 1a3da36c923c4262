internal import Crypto
internal import Foundation
package import NIOCore
internal import NIOHTTP1
internal import RoostHTTPClient
package import RoostNode

/// Posts webhooks as the Standard Webhooks specification (standardwebhooks.com) describes.
package struct SignedWebhookSender: WebhookSender {
    private let outbound: any OutboundHTTP
    private let core: any EventLoop
    private let maxResponseBytes: Int

    /// - Parameter maxContent: of a message, which an answer of `before_send` may contain.
    package init(outbound: any OutboundHTTP, core: any EventLoop, maxContent: Int) {
        self.outbound = outbound
        self.core = core
        maxResponseBytes = maxContent + 65_536
    }

    package func post(_ request: WebhookRequest, _ completion: @escaping @Sendable (WebhookResult) -> Void) {
        core.makeFutureWithTask { await send(request, at: Int(Date().timeIntervalSince1970)) }.whenSuccess(completion)
    }

    /// - Parameter timestamp: seconds since 1970.
    package func send(_ request: WebhookRequest, at timestamp: Int) async -> WebhookResult {
        let signed = Array("\(request.id).\(timestamp).".utf8) + request.body.readableBytesView
        let signatures = request.endpoint.secrets.map { secret in
            let code = HMAC<SHA256>.authenticationCode(for: signed, using: SymmetricKey(data: secret))
            return "v1," + Data(code).base64EncodedString()
        }
        let headers: HTTPHeaders = [
            "content-type": "application/json", "webhook-id": request.id, "webhook-timestamp": String(timestamp),
            "webhook-signature": signatures.joined(separator: " "),
        ]
        do {
            let response = try await outbound.send(
                OutboundRequest(
                    method: .POST, url: request.endpoint.url, headers: headers, body: request.body,
                    timeoutMilliseconds: request.timeoutMilliseconds, maxResponseBytes: maxResponseBytes,
                    allowPrivate: request.endpoint.allowPrivate, acceptsPartialBody: true))
            let retryAfter = response.headers.retryAfterSeconds(now: timestamp).map { UInt32(clamping: $0) }
            return .success(
                WebhookResponse(status: response.status, body: response.body, retryAfterSeconds: retryAfter))
        } catch .responseTooLarge(let status) {
            return .success(WebhookResponse(status: status))
        } catch {
            return .failure(WebhookFailure(String(error.description.prefix(200))))
        }
    }
}
