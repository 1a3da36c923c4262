internal import NIOCore
package import NIOHTTP1
internal import RoostBase

/// An error as RFC 9457 ("Problem Details for HTTP APIs") has it, with a `code` for programs.
package struct Problem: Error, Sendable, Equatable {
    package var status: HTTPResponseStatus
    /// Lower-case words joined by `_`; stable.
    package var code: String
    /// For people; says what to change.
    package var detail: String
    package var retryAfterSeconds: Int?
    /// It says why a request is unauthorized, if the client must act on that.
    package var reason: String?
    /// Further headers.
    private var headers = HTTPHeaders()

    package init(_ status: HTTPResponseStatus, _ code: String, _ detail: String, retryAfterSeconds: Int? = nil) {
        self.status = status
        self.code = code
        self.detail = detail
        self.retryAfterSeconds = retryAfterSeconds
    }

    package func adding(_ headers: HTTPHeaders) -> Problem {
        var problem = self
        problem.headers.add(contentsOf: headers)
        return problem
    }

    package var reply: Response {
        var json = ByteBuffer(string: #"{"type":"about:blank","title":"#)
        json.writeJSON(string: status.reasonPhrase)
        json.writeString(#","status":\#(status.code),"detail":"#)
        json.writeJSON(string: detail)
        json.writeString(#","code":"#)
        json.writeJSON(string: code)
        if let reason {
            json.writeString(#","reason":"#)
            json.writeJSON(string: reason)
        }
        json.writeString("}")
        var reply = Response(status: status, body: json)
        reply.headers.add(name: "content-type", value: "application/problem+json")
        if let retryAfterSeconds { reply.headers.add(name: "retry-after", value: String(retryAfterSeconds)) }
        reply.headers.add(contentsOf: headers)
        return reply
    }
}

extension Problem {
    package static func invalid(_ detail: String) -> Problem { Problem(.badRequest, "invalid_field", detail) }

    package static func missing(_ field: String) -> Problem {
        Problem(.badRequest, "missing_field", "\(field) is missing")
    }

    package static func unauthorized(_ detail: String) -> Problem {
        Problem(.unauthorized, "unauthorized", detail).adding(["www-authenticate": "Bearer"])
    }

    package static func invalidHTTP(_ detail: String) -> Problem { Problem(.badRequest, "invalid_http", detail) }

    package static func conflict(_ detail: String) -> Problem { Problem(.conflict, "conflict", detail) }

    package static func limitExceeded(_ detail: String) -> Problem { Problem(.badRequest, "limit_exceeded", detail) }

    /// - Parameter wait: nanoseconds.
    package static func rateLimited(_ detail: String, _ wait: UInt64 = 1_000_000_000) -> Problem {
        Problem(
            .tooManyRequests, "rate_limited", detail,
            retryAfterSeconds: Int(clamping: (wait + 999_999_999) / 1_000_000_000))
    }

    package static func forbidden(_ detail: String) -> Problem { Problem(.forbidden, "forbidden", detail) }

    package static func unavailable(_ detail: String) -> Problem {
        Problem(.serviceUnavailable, "unavailable", detail, retryAfterSeconds: 1)
    }

    static let tooLarge = Problem(.payloadTooLarge, "too_large", "the body is larger than this server allows")
    static let connectionClosed = unavailable("the connection was closed")
    package static let notJSON = Problem(
        .unsupportedMediaType, "not_json", "the body must be JSON, sent with Content-Type: application/json")
}
