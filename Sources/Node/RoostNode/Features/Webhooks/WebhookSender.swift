package import NIOCore

/// Signs webhooks and posts them to an application's server.
package protocol WebhookSender: Sendable {
    /// Makes one attempt. `completion` is called later, on the core executor.
    func post(_ request: WebhookRequest, _ completion: @escaping @Sendable (WebhookResult) -> Void)
}

package typealias WebhookResult = Result<WebhookResponse, WebhookFailure>

package struct WebhookRequest: Sendable {
    package var endpoint: WebhookEndpoint
    package var id: String
    package var body: ByteBuffer
    package var timeoutMilliseconds: Int
    package init(to endpoint: WebhookEndpoint, id: String, body: ByteBuffer, timeoutMilliseconds: Int) {
        (self.endpoint, self.id, self.body, self.timeoutMilliseconds) = (endpoint, id, body, timeoutMilliseconds)
    }
}

package struct WebhookResponse: Sendable, Equatable {
    package var status: Int
    package var body: ByteBuffer
    package var retryAfterSeconds: UInt32?
    package init(status: Int, body: ByteBuffer = ByteBuffer(), retryAfterSeconds: UInt32? = nil) {
        (self.status, self.body, self.retryAfterSeconds) = (status, body, retryAfterSeconds)
    }

    package var isSuccess: Bool { (200..<300).contains(status) }
}

/// There was no usable answer. The server may have got the request all the same.
package struct WebhookFailure: Error, Equatable {
    package var reason: String
    package init(_ reason: String) { self.reason = reason }
}
