package import NIOHTTP1
internal import RoostConfig
package import RoostHTTPServer
internal import RoostNode

/// The client port: the HTTP API, the WebSocket and the web client.
package struct ClientAPI: HTTPService {
    let router: Router
    private let node: any NodeService
    private let admission: WebSocketAdmission
    private let proxyWatch: ProxyWatch
    private let chat: WebPages
    /// The path of `client_url`. A proxy may pass it on or take it off.
    private let base: Substring

    /// The memory budget for all bodies and responses, as a multiple of the largest body. One caller can take at most
    /// half of what the others leave free, and gets 429 beyond that.
    private static let largestAtOnce = 256

    package init(_ routes: [Route], _ services: Services, web: WebSource) {
        let (node, limits, authenticator) = (services.node, services.limits, services.authenticator)
        let maxBody = node.configuration.limits.maxHTTPBody
        let apiKeys = APIKeyMiddleware(node: node, keys: authenticator.apiKeys, audit: AuditLog(node: node))
        let tracing = TraceMiddleware(node: node)
        let threads = ThreadMiddleware(threads: services.threads)
        let forUsers: [any Middleware] = [
            AuthMiddleware(node: node, authenticator: authenticator, apiKeys: apiKeys, limits: limits),
            tracing,
            MemoryMiddleware(node: node, maxBytes: maxBody, memory: CallMemory(Self.largestAtOnce * maxBody)),
            TurnMiddleware(node: node, accounts: services.gate, limits: limits),
            threads,
            UserNameMiddleware(node: node),
        ]
        let middleware: [Route.Access: [any Middleware]] = [
            // Anybody can call these, so the body is limited to what a long name and password need.
            .anybody: [MemoryMiddleware(node: node, maxBytes: min(8_192, maxBody))],
            .user: forUsers, .userOrGuest: forUsers, .enrolling: forUsers,
            .apiKey: [
                apiKeys, tracing, MemoryMiddleware(node: node, maxBytes: maxBody), threads,
                UserNameMiddleware(node: node),
            ],
        ]
        self.node = node
        let description = APIDescription("Web/reference/openapi.json", in: web)
        router = Router(routes, behind: middleware, describedBy: description, logger: services.logger)
        admission = WebSocketAdmission(services)
        proxyWatch = services.proxyWatch
        chat = .chat(web)
        base = node.configuration.node(node.nodeID)?.clientPath ?? ""
    }

    package func waitMilliseconds(for head: HTTPRequestHead) -> Int {
        router.waitMilliseconds(for: withinBase(head))
    }

    package func isLight(_ head: HTTPRequestHead) -> Bool {
        let head: HTTPRequestHead = withinBase(head)
        return head.uri[...].begins(with: WebSocketAdmission.path) || router.isLight(head)
    }

    package func answer(_ call: HTTPCall) async -> HTTPAnswer {
        proxyWatch.noteRequest(call)
        if !base.isEmpty, call.path == base {
            let location = "\(base)/\(call.head.uri.dropFirst(base.count))"
            return .reply(Response(status: .temporaryRedirect, headers: ["location": location]))
        }
        var call: HTTPCall = call
        call.head = withinBase(call.head)
        return await route(call)
    }

    /// Without `base`. The web client has folders of its own, and one of them may have the same name.
    private func withinBase(_ head: HTTPRequestHead) -> HTTPRequestHead {
        guard !base.isEmpty, head.uri.hasPrefix(base + "/"), chat.file(at: head.path) == nil else { return head }
        var head: HTTPRequestHead = head
        head.uri = String(head.uri.dropFirst(base.count))
        return head
    }

    private func route(_ call: HTTPCall) async -> HTTPAnswer {
        let target: Substring = call.head.uri[...]
        if !target.begins(with: "/api/"), let page = chat.answer(call) { return .reply(page) }
        // The web client's service worker normally takes what a phone's Share menu posts. Until somebody has signed in,
        // there is no worker, so the node leads to the page, which asks the user to share again.
        if call.head.method == .POST, call.path == "/share" {
            return .reply(Response(status: .seeOther, headers: ["location": "./#share-again"]))
        }
        guard target.begins(with: WebSocketAdmission.path) else {
            let answer: HTTPAnswer = await router.answer(call)
            guard case .reply(let response) = answer, target.begins(with: "/api/") else { return answer }
            return .reply(await response.compressed(for: call.head))
        }
        proxyWatch.noteHandshake(call)
        return await node.withinHTTPTimeout { await admission.answer(call) }
    }
}
