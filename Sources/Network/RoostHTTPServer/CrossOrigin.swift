internal import NIOHTTP1

/// CORS: which origins may call a port. Cookies are never allowed, so a page can do only what its token permits.
package struct CrossOrigin: Sendable {
    /// Nil: all.
    private let origins: Set<String>?

    /// - Parameter origins: as browsers write them, such as `https://chat.example`; `*` and nil stand for all.
    package init(_ origins: [String]?) { self.origins = origins.flatMap { $0.contains("*") ? nil : Set($0) } }

    package static func isOrigin(_ text: String) -> Bool {
        if text == "*" { return true }
        guard let colon = text.firstRange(of: "://"), text == text.lowercased() else { return false }
        return !text[..<colon.lowerBound].isEmpty && HostName(header: String(text[colon.upperBound...])) != nil
    }

    /// Adds the CORS headers to a response. `call` is nil if no request was read.
    func add(to headers: inout HTTPHeaders, for call: HTTPRequestHead?) {
        if let origins {
            headers.add(name: "vary", value: "origin")
            guard let origin = call?.headers.first(name: "origin"), origins.contains(origin) else { return }
            headers.add(name: "access-control-allow-origin", value: origin)
        } else {
            headers.add(name: "access-control-allow-origin", value: "*")
        }
        if headers.contains(name: "retry-after") {
            headers.add(name: "access-control-expose-headers", value: "retry-after")
        }
    }

    /// The response to a preflight request. Nil for any other request.
    func preflight(_ head: HTTPRequestHead) -> Response? {
        guard head.method == .OPTIONS, head.headers.contains(name: "access-control-request-method") else { return nil }
        return Response(
            status: .noContent,
            headers: [
                "access-control-allow-methods": "GET, POST, PUT, DELETE",
                "access-control-allow-headers": "authorization, content-type, range, roost-as, traceparent, "
                    + "tracestate, mcp-protocol-version, mcp-method, mcp-name",
                "access-control-max-age": "86400",
            ])
    }
}
