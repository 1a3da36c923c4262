package import Logging
internal import NIOCore
internal import NIOHTTP1
package import RoostNode

/// The admin port: health, metrics, what an operator asks when something is wrong, and the dashboard that shows it.
package struct AdminAPI: HTTPService {
    private let routes: RoutedService
    private let dashboard: WebPages

    /// - Parameters:
    ///   - tokens: required for everything but the health checks.
    ///   - pages: keeps other sites' web pages out.
    package init(
        node: any NodeService, passwords: PasswordHasher, tokens: AdminTokens, pages: PageGuard, loop: LoopMonitor,
        files: FileStore? = nil, certificates: NodeCertificates? = nil, web: WebSource = .program, log: RecentLog,
        logger: Logger
    ) {
        let table = RouteTable()
        HealthRoutes(node: node).add(to: table)
        table.seal()
        MetricsRoutes(node: node, loop: loop, certificates: certificates).add(to: table)
        ClusterRoutes(node: node, certificates: certificates).add(to: table)
        let status = NodeStatus(node: node, loop: loop, certificates: certificates)
        OverviewRoutes(node: node, own: status).add(to: table)
        log.add(to: table)
        AdminUserRoutes(node: node, passwords: passwords).add(to: table)
        AdminKeyRoutes(node: node).add(to: table)
        AdminAPIKeyRoutes(node: node).add(to: table)
        AdminConversationRoutes(node: node).add(to: table)
        AdminMessageRoutes(node: node).add(to: table)
        AdminReportRoutes(node: node).add(to: table)
        AdminHookRoutes(node: node).add(to: table)
        let data = files.map { DataRoutes(node: node, files: $0) }
        data?.add(to: table)
        let admission = AdminMiddleware(tokens: tokens, pages: pages, audit: AuditLog(node: node))
        table.seal(behind: [admission, MemoryMiddleware(node: node, maxBytes: node.configuration.limits.maxHTTPBody)])
        data?.addUpload(to: table)
        table.seal(behind: [admission])
        routes = table.service(logger)
        dashboard = .dashboard(web)
    }

    package func answer(_ call: HTTPCall) async -> HTTPAnswer {
        if let page = dashboard.answer(call) { return .reply(page) }
        return await routes.answer(call)
    }
}
