internal import NIOHTTP1
internal import RoostHTTPServer
internal import RoostNode

/// Keeps web pages out of the admin port. Any page that an operator looks at can have their browser call this port: such a
/// call must change nothing, and tell the page nothing.
struct PageGuard: Middleware {
    /// Accepted host names besides loopback. Nil if every call needs a token, which a hostile page lacks.
    private let hosts: Set<HostName>?

    init(_ config: ClusterConfig, isOnLoopback: Bool) {
        hosts = isOnLoopback ? Set((config.security.adminHosts + config.nodes.map(\.host)).map { HostName($0) }) : nil
    }

    func handle(_ request: Request, next: @escaping Handler) async throws -> Response {
        try check(request.head)
        return try await next(request)
    }

    /// - Throws: 421, 403 or 415 for a request that another site's page could have caused.
    func check(_ head: HTTPRequestHead) throws(Problem) {
        guard isKnownHost(head.headers.first(name: "host")) else { throw Self.unknownHost }
        let changes = head.method != .GET && head.method != .HEAD
        // Allow following a link: the linking page cannot read the result.
        let isLink = !changes && head.headers.whole("sec-fetch-dest") == "document"
        guard isLink || isOwnPage(head) else { throw .forbidden("web pages of other sites cannot use the admin port") }
        guard !changes || head.headers.isJSON else { throw .notJSON }
    }

    /// Stops DNS rebinding, where a hostile name resolves to this machine and so passes the same-origin check.
    private func isKnownHost(_ header: String?) -> Bool {
        guard let hosts else { return true }
        guard let host = header.flatMap({ HostName(header: $0) }) else { return false }
        return host.isLoopback || hosts.contains(host)
    }

    /// Browsers say whose page makes a call; other clients don't.
    private func isOwnPage(_ head: HTTPRequestHead) -> Bool {
        let site = head.headers.whole("sec-fetch-site")
        guard site == nil || site == "same-origin" || site == "none" else { return false }
        guard let origin = head.headers.whole("origin")?.lowercased() else { return true }
        let host = head.headers.first(name: "host")?.lowercased() ?? ""
        return origin == "http://\(host)" || origin == "https://\(host)"
    }

    private static let unknownHost = Problem(
        .misdirectedRequest, "unknown_host",
        "the admin port does not answer to the name in Host: use localhost, or add the name to security.admin_hosts")
}
