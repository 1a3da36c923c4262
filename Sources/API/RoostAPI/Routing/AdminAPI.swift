internal import NIOHTTP1
internal import RoostConfig
package import RoostHTTPServer
internal import RoostModel
internal import RoostNode
internal import RoostSystem

/// The admin port: health, metrics, what an operator asks when something is wrong, and the dashboard that shows it.
package struct AdminAPI: HTTPService {
    /// The largest body of a request that a backup, an export or an import makes. It does not depend on
    /// `max_http_body`, because an import brings messages from a cluster with other limits.
    private static let maxDataBody: Int = 4 << 20

    let router: Router
    private let dashboard: WebPages

    /// - Parameter ownToken: the token in the node's data directory, or nil if the node could not write one.
    package init(_ routes: [Route], _ services: Services, web: WebSource, ownToken: String?) {
        let node = services.node
        let security = node.configuration.security
        let isOnLoopback = ConfigFile.isLoopback(security.adminHost)
        let configured =
            security.adminTokens.map { ($0.name, $0.token) } + (security.adminToken.map { [("admin", $0)] } ?? [])
        let pages = PageGuard(node.configuration, isOnLoopback: isOnLoopback)
        let admission = AdminMiddleware(
            node: node, tokens: AdminTokens(configured, own: ownToken), isOnLoopback: isOnLoopback, pages: pages,
            audit: AuditLog(node: node))
        let memory = MemoryMiddleware(
            node: node, maxBytes: node.configuration.limits.maxHTTPBody, larger: ("/admin/data/", Self.maxDataBody))
        let middleware: [Route.Access: [any Middleware]] = [
            .probe: [], .visitor: [pages, MemoryMiddleware(node: node, maxBytes: 8_192)],
            .observer: [admission, memory], .admin: [admission, memory, UserNameMiddleware(node: node)],
        ]
        let description = APIDescription("Web/reference/admin/openapi.json", in: web)
        router = Router(routes, behind: middleware, describedBy: description, logger: services.logger)
        dashboard = .dashboard(web)
    }

    package func answer(_ call: HTTPCall) async -> HTTPAnswer {
        if let page = dashboard.answer(call) { return .reply(page) }
        return await router.answer(call)
    }
}

/// Decides who may use the admin port. Being on the node's machine proves nothing, because it has other users.
struct AdminMiddleware: Middleware {
    let node: any NodeService
    let tokens: AdminTokens
    /// Whether the port listens only on loopback. A port that other machines reach serves nobody without a token.
    let isOnLoopback: Bool
    let pages: PageGuard
    let audit: AuditLog

    func handle(_ request: Request, next: @escaping Handler) async throws -> Response {
        let isLocal = request.address.isLoopback && !request.head.isForwarded
        let name: String? = try await audit.admitting(request) {
            try pages.check(request.head)
            guard let token = request.bearerToken else {
                if request.access == .observer, isLocal, isOnLoopback { return nil }
                throw Self.refusal("the admin token is needed", isLocal: isLocal)
            }
            if let name = await node.operatorName(of: token) { return name }
            if let name = tokens.name(of: token, isLocal: isLocal) { return name }
            throw Self.refusal("the admin token is wrong", isLocal: isLocal)
        }
        guard let name else { return try await next(request) }
        request.credential.set(true)
        return try await audit.run(request, by: name, next)
    }

    private static func refusal(_ reason: String, isLocal: Bool) -> Problem {
        let advice =
            isLocal
            ? "send the one in the file admin-token in this node's data directory"
            : "from another machine or through a proxy, send security.admin_token of cluster.json"
        return .unauthorized("\(reason): \(advice)")
    }
}

/// The bearer tokens of the admin port, each with the name that the audit log gives to its holder.
struct AdminTokens: Sendable {
    private let digests: [(name: String, digest: [UInt8])]
    private let ownDigest: [UInt8]?

    init(_ configured: [(name: String, token: String)], own: String?) {
        digests = configured.map { ($0.name, ConstantTime.digest($0.token)) }
        ownDigest = own.map { ConstantTime.digest($0) }
    }

    /// Returns the name of the token's holder, or nil if access is denied. Runs in constant time.
    /// - Parameter isLocal: the request comes straight from loopback, where alone the node's own token is valid.
    func name(of given: String, isLocal: Bool) -> String? {
        let digest = ConstantTime.digest(given)
        var found: String?
        if isLocal, let ownDigest, ConstantTime.equal(digest, ownDigest) { found = "loopback" }
        for (name, expected) in digests where ConstantTime.equal(digest, expected) { found = name }
        return found
    }
}

extension HTTPRequestHead {
    /// Whether there is any sign that a proxy has passed the request on. Left to itself, nginx gives none but HTTP/1.0.
    fileprivate var isForwarded: Bool {
        let isLocal = headers.first(name: "host").flatMap { HostName(header: $0) }?.isLoopback ?? false
        return !isLocal || version == .http1_0
            || headers.contains { name, _ in
                let name = name.lowercased()
                return name.hasPrefix("x-forwarded-") || ["forwarded", "via", "x-real-ip"].contains(name)
            }
    }
}
