internal import Logging
internal import NIOConcurrencyHelpers
internal import NIOHTTP1
internal import RoostChat
internal import RoostHTTPServer
internal import RoostModel
internal import RoostNode
internal import RoostProtocol

/// Logs a call that has a `traceparent`, and passes that on to the messages it sends. Comes after authentication.
struct TraceMiddleware: Middleware {
    let node: any NodeService
    let budget = NIOLockedValueBox(TraceBudget())

    func handle(_ request: Request, next: @escaping Handler) async throws -> Response {
        guard let parent = request.head.headers.first(name: "traceparent").flatMap({ TraceParent($0) }),
            let caller = request.authenticated?.user ?? request.key.map({ UserID($0.id) }),
            budget.withLockedValue({ $0.admits(caller, now: node.now()) })
        else { return try await next(request) }
        let began = node.now()
        return try await observing {
            try await TraceParent.$current.withValue(parent) { try await next(request) }
        } tell: { status in
            let details: Logger.Metadata = [
                "method": "\(request.method.rawValue)", "status": "\(status.code)",
                "path": "\(String(decoding: request.loggedPath.utf8.prefix(200), as: UTF8.self))",
                "ms": "\((node.now() - began) / 1_000_000)",
            ]
            parent.log("answered", details, to: request.logger)
        }
    }
}
