internal import NIOHTTP1
internal import RoostModel
internal import RoostNode

/// The admin port: health, metrics, what an operator asks when something is wrong, and the dashboard that shows it.
package struct AdminAPI: HTTPService {
    let router: Router
    private let dashboard: WebPages

    package init(_ routes: [Route], _ services: Services, web: WebSource) {
        let (node, security) = (services.node, services.node.configuration.security)
        let isOpen = ConfigFile.isLoopback(security.adminHost)
        let tokens =
            security.adminTokens.map { ($0.name, $0.token) } + (security.adminToken.map { [("admin", $0)] } ?? [])
        let pages = PageGuard(node.configuration, isOpen: isOpen)
        let admission = AdminMiddleware(
            node: node, tokens: AdminTokens(tokens, isOpen: isOpen, hasOperators: node.configuration.auth.hasOperators),
            pages: pages, audit: AuditLog(node: node))
        let memory = MemoryMiddleware(node: node, maxBytes: node.configuration.limits.maxHTTPBody)
        let middleware: [Route.Access: [any Middleware]] = [
            .probe: [], .visitor: [pages, MemoryMiddleware(node: node, maxBytes: 8_192)],
            .admin: [admission, memory, UserNameMiddleware(node: node)],
        ]
        router = Router(routes, behind: middleware, logger: services.logger)
        dashboard = .dashboard(web)
    }

    package func answer(_ call: HTTPCall) async -> HTTPAnswer {
        if let page = dashboard.answer(call) { return .reply(page) }
        return await router.answer(call)
    }
}

/// Who may use the admin port.
struct AdminMiddleware: Middleware {
    let node: any NodeService
    let tokens: AdminTokens
    let pages: PageGuard
    let audit: AuditLog

    func handle(_ request: Request, next: @escaping Handler) async throws -> Response {
        let name = try await audit.admitting(request) {
            try pages.check(request.head)
            if let name = await node.operatorName(of: request.bearerToken) { return name }
            guard let name = tokens.name(of: request.bearerToken, isForwarded: request.head.isForwarded) else {
                throw Problem.unauthorized(
                    request.bearerToken == nil ? "the admin token is needed" : "the admin token is wrong")
            }
            return name
        }
        request.credential.set(true)
        return try await audit.run(request, by: name, next)
    }
}

/// The bearer tokens of the admin port, each with the name of who has it.
struct AdminTokens: Sendable {
    private let digests: [(name: String, digest: [UInt8])]
    /// The port is on loopback, where programs of this machine need none.
    private let isOpen: Bool
    /// Operators sign in at an identity provider, which closes the port as a token does.
    private let hasOperators: Bool

    init(_ tokens: [(name: String, token: String)], isOpen: Bool, hasOperators: Bool = false) {
        digests = tokens.map { ($0.name, ConstantTime.digest($0.token)) }
        self.isOpen = isOpen
        self.hasOperators = hasOperators
    }

    /// The token owner's name, or nil if access is denied. Runs in constant time.
    func name(of given: String?, isForwarded: Bool = false) -> String? {
        let digest = ConstantTime.digest(given ?? "")
        var found: String?
        for (name, expected) in digests where ConstantTime.equal(digest, expected) { found = name }
        let needsNone = isOpen && (digests.isEmpty && !hasOperators || given == nil && !isForwarded)
        return found ?? (needsNone ? "loopback" : nil)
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
