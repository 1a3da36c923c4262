internal import NIOCore
internal import NIOHTTP1

/// Calls from a node to servers outside the cluster. `OutboundClient` makes them; tests supply their own answers.
package protocol OutboundHTTP: Sendable {
    /// Makes one attempt, and a second only if the server had given up the kept connection. Every status is a response,
    /// and redirects are not followed.
    func send(_ request: OutboundRequest) async throws(OutboundError) -> OutboundResponse
}

package struct OutboundRequest: Sendable {
    var method: HTTPMethod
    var url: String
    var headers: HTTPHeaders = [:]
    var body: ByteBuffer?
    /// From the start of the call to the last byte of the response.
    var timeoutMilliseconds = 10_000
    var maxResponseBytes = 65_536
    /// Whether the server may have a loopback, private or link-local address. Never set it for a URL that a user chose.
    var allowPrivate = false
    /// Whether a response counts although its body may be cut off. Set it if the status is enough, or if the body is a JSON
    /// object, which shows by itself whether it is whole.
    var acceptsPartialBody: Bool = false
    /// Whether a body that is too large or too slow is cut off, instead of failing the call.
    var cutsLongBody: Bool = false
}

package struct OutboundResponse: Sendable {
    var status: Int
    var headers: HTTPHeaders = [:]
    var body = ByteBuffer()

    var isSuccess: Bool { (200..<300).contains(status) }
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
        case .invalidURL: "the URL must start with http:// or https:// and name a host"
        case .privateAddress(let address): "\(address) is a private address; set allow_private to call it"
        case .timedOut: "no answer in time"
        case .responseTooLarge(let status): "the answer (status \(status)) is too large"
        case .failed(let reason): reason
        }
    }
}
