package import NIOHTTP1
internal import RoostNode

/// The client port: the HTTP API, the WebSocket and the web client.
package struct ClientAPI: HTTPService {
    let router: Router
    private let node: any NodeService
    private let admission: WebSocketAdmission
    private let chat: WebPages
    /// The path of `client_url`. A proxy may pass it on or take it off.
    private let base: Substring

    /// The memory budget for all bodies and responses, as a multiple of the largest body.
    private static let largestAtOnce = 256

    package init(_ routes: [Route], _ services: Services, web: WebSource) {
        let (node, limits, authenticator) = (services.node, services.limits, services.authenticator)
        let maxBody = node.configuration.limits.maxHTTPBody
        let apiKeys = APIKeyMiddleware(node: node, keys: authenticator.apiKeys, audit: AuditLog(node: node))
        let tracing = TraceMiddleware(node: node)
        let middleware: [Route.Access: [any Middleware]] = [
            // Anybody can call these, so the body is limited to what a long name and password need.
            .anybody: [MemoryMiddleware(node: node, maxBytes: min(8_192, maxBody))],
            .user: [
                AuthMiddleware(node: node, authenticator: authenticator, apiKeys: apiKeys, limits: limits),
                tracing,
                MemoryMiddleware(node: node, maxBytes: maxBody, memory: CallMemory(Self.largestAtOnce * maxBody)),
                TurnMiddleware(accounts: services.gate, limits: limits),
            ],
            .apiKey: [apiKeys, tracing, MemoryMiddleware(node: node, maxBytes: maxBody)],
        ]
        self.node = node
        router = Router(routes, behind: middleware, logger: services.logger)
        admission = WebSocketAdmission(services)
        chat = .chat(web)
        base = node.configuration.node(node.nodeID)?.clientPath ?? ""
    }

    package func waitMilliseconds(for head: HTTPRequestHead) -> Int {
        var head = head
        head.uri = target(head.uri)
        return router.waitMilliseconds(for: head)
    }

    /// The signatures of identity providers take too long to check.
    package func isLight(_ head: HTTPRequestHead) -> Bool {
        target(head.uri).utf8.starts(with: WebSocketAdmission.path.utf8) && node.configuration.auth.issuers.isEmpty
    }

    package func answer(_ call: HTTPCall) async -> HTTPAnswer {
        if !base.isEmpty, call.path == base {
            let location = "\(base)/\(call.head.uri.dropFirst(base.count))"
            return .reply(Response(status: .temporaryRedirect, headers: ["location": location]))
        }
        var withinBase = call
        withinBase.head.uri = target(call.head.uri)
        return await route(withinBase)
    }

    /// Without `base`. The web client has folders of its own, and one of them may have the same name.
    private func target(_ uri: String) -> String {
        guard !base.isEmpty, uri.hasPrefix(base + "/"), chat.file(at: uri.prefix { $0 != "?" }) == nil else {
            return uri
        }
        return String(uri.dropFirst(base.count))
    }

    private func route(_ call: HTTPCall) async -> HTTPAnswer {
        if !call.path.hasPrefix("/api/"), let page = chat.answer(call) { return .reply(page) }
        guard call.path.hasPrefix(WebSocketAdmission.path) else { return await router.answer(call) }
        return await node.withinHTTPTimeout { await admission.answer(call) }
    }
}
