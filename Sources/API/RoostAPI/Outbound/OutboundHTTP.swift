package import NIOCore
package import NIOHTTP1
internal import RoostHTTPClient

/// Calls from a node to servers outside the cluster. `OutboundClient` makes them; tests supply their own answers.
package protocol OutboundHTTP: Sendable {
    /// Makes one attempt, and a second only if the server had given up the kept connection. Every status is a response,
    /// and redirects are not followed.
    func send(_ request: OutboundRequest) async throws(OutboundError) -> OutboundResponse
}

package struct OutboundRequest: Sendable {
    var method: HTTPMethod
    var url: String
    package var headers: HTTPHeaders
    var body: ByteBuffer?
    /// From the start of the call to the last byte of the response.
    package var timeoutMilliseconds: Int
    var maxResponseBytes: Int
    /// Whether the server may have a loopback, private or link-local address. Never set it for a URL that a user chose.
    var allowPrivate: Bool
    /// Whether a response counts although its body may be cut off. Set it if the status is enough, or if the body is a JSON
    /// object, which shows by itself whether it is whole.
    var acceptsPartialBody: Bool
    /// Whether a body that is too large or too slow is cut off, instead of failing the call.
    var cutsLongBody: Bool

    package init(
        method: HTTPMethod, url: String, headers: HTTPHeaders = [:], body: ByteBuffer? = nil,
        timeoutMilliseconds: Int = 10_000, maxResponseBytes: Int = 65_536, allowPrivate: Bool = false,
        acceptsPartialBody: Bool = false, cutsLongBody: Bool = false
    ) {
        self.method = method
        self.url = url
        self.headers = headers
        self.body = body
        self.timeoutMilliseconds = timeoutMilliseconds
        self.maxResponseBytes = maxResponseBytes
        self.allowPrivate = allowPrivate
        self.acceptsPartialBody = acceptsPartialBody
        self.cutsLongBody = cutsLongBody
    }
}

package struct OutboundResponse: Sendable {
    package var status: Int
    package var headers: HTTPHeaders
    package var body: ByteBuffer

    package init(status: Int, headers: HTTPHeaders = [:], body: ByteBuffer = ByteBuffer()) {
        self.status = status
        self.headers = headers
        self.body = body
    }

    package var isSuccess: Bool { (200..<300).contains(status) }
}

package enum OutboundError: Error, Equatable, CustomStringConvertible {
    case invalidURL
    case privateAddress(String)
    case timedOut
    /// The server did answer, which may be all that the caller needs to know.
    case responseTooLarge(status: Int)
    case failed(String)

    package var description: String {
        switch self {
        case .invalidURL: HTTPURL.rule
        case .privateAddress(let address): "\(address) is a private address; set allow_private to call it"
        case .timedOut: "no answer in time"
        case .responseTooLarge(let status): "the answer (status \(status)) is too large"
        case .failed(let reason): reason
        }
    }
}
