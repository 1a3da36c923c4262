package import Logging
package import NIOCore
package import NIOHTTP1
package import RoostNode

/// The client port: the HTTP API, the WebSocket and the web client.
package struct ClientAPI: HTTPService {
    private let node: any NodeService
    private let routes: RoutedService
    private let admission: WebSocketAdmission
    private let chat: WebPages
    /// The path of `client_url`. A proxy may pass it on or take it off.
    private let base: Substring

    /// The memory budget for all bodies and responses, as a multiple of the largest body.
    private static let largestAtOnce = 256

    package init(
        node: any NodeService, tokens: TokenAuthority, passwords: PasswordHasher, core: any EventLoop,
        files: FileStore, web: WebSource = .program, outbound: any OutboundHTTP = OutboundClient(), logger: Logger
    ) {
        self.node = node
        let table = RouteTable()
        let maxBody = node.configuration.limits.maxHTTPBody
        let limits = CallLimits(node: node)
        let accounts = AccountGate(node: node)
        let authenticator = Authenticator(
            node: node, tokens: tokens, accounts: accounts, outbound: outbound, logger: logger)
        let apiKeys = APIKeyMiddleware(node: node, keys: authenticator.apiKeys, audit: AuditLog(node: node))
        let tracing = TraceMiddleware(node: node)
        TransferRoutes(node: node, store: files, limits: limits).add(to: table)
        table.seal()
        AccountRoutes(node: node, tokens: tokens, passwords: passwords, limits: limits, accounts: accounts)
            .add(to: table)
        UserRoutes(node: node).add(to: table)
        ProfileRoutes(node: node).add(to: table)
        PasswordRoutes(node: node, tokens: tokens, passwords: passwords, limits: limits, accounts: accounts)
            .add(to: table)
        ConversationRoutes(node: node).add(to: table)
        ConversationSettingsRoutes(node: node).add(to: table)
        BlockRoutes(node: node).add(to: table)
        ReportRoutes(node: node).add(to: table)
        HistoryRoutes(node: node).add(to: table)
        SearchRoutes(node: node).add(to: table)
        FileRoutes(node: node).add(to: table)
        SyncRoutes(node: node).add(to: table)
        PresenceRoutes(node: node).add(to: table)
        PushRoutes(node: node).add(to: table)
        SettingsRoutes(node: node).add(to: table)
        DeviceRoutes(node: node, accounts: accounts).add(to: table)
        table.seal(behind: [
            AuthMiddleware(node: node, authenticator: authenticator, apiKeys: apiKeys, limits: limits),
            tracing,
            MemoryMiddleware(node: node, maxBytes: maxBody, memory: CallMemory(Self.largestAtOnce * maxBody)),
            TurnMiddleware(accounts: accounts, limits: limits),
        ])
        ServerUserRoutes(node: node, tokens: tokens, passwords: passwords, gate: accounts).add(to: table)
        ServerMessageRoutes(node: node, authenticator: authenticator).add(to: table)
        EventRoutes(node: node).add(to: table)
        table.seal(behind: [apiKeys, tracing, MemoryMiddleware(node: node, maxBytes: maxBody)])
        routes = table.service(logger)
        admission = WebSocketAdmission(node: node, authenticator: authenticator, core: core, logger: logger)
        chat = .chat(web)
        base = node.configuration.node(node.nodeID)?.clientPath ?? ""
    }

    package func waitMilliseconds(for head: HTTPRequestHead) -> Int {
        target(head.uri).hasPrefix("/api/events?") ? Int(EventRoutes.maxWaitSeconds) * 1_000 : 0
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
        guard call.path.hasPrefix(WebSocketAdmission.path) else { return await routes.answer(call) }
        return await node.withinHTTPTimeout { await admission.answer(call) }
    }
}
