internal import Logging
internal import NIOHTTP1
internal import RoostProtocol

/// Runs before and after a route's handler.
protocol Middleware: Sendable {
    func handle(_ request: Request, next: @escaping Handler) async throws -> Response
}

/// Dispatches the requests of one port. Every path answers 405 to the methods it does not have.
struct Router: HTTPService {
    private struct Path {
        let parts: [Substring]
        var methods: [(route: Route, guarded: Handler)] = []

        var wildcards: [Int] { parts.map { $0.hasPrefix(":") ? 1 : 0 } }

        /// The values of the path parameters, or nil if the path does not match.
        func parameters(_ path: [Substring]) -> [Substring: Substring]? {
            guard path.count == parts.count else { return nil }
            var found: [Substring: Substring] = [:]
            for (part, given) in zip(parts, path) {
                if part.hasPrefix(":") { found[part.dropFirst()] = given } else if part != given { return nil }
            }
            return found
        }
    }

    private var paths: [Path] = []
    private var longPolls: [(target: String, seconds: Int)] = []
    private let logger: Logger

    /// - Parameter middleware: by who may call a route, the first outermost. Other routes are not on this port.
    init(_ routes: [Route], behind middleware: [Route.Access: [any Middleware]], logger: Logger) {
        self.logger = logger
        for route in routes {
            guard let middleware = middleware[route.access] else { continue }
            let checked: Handler = {
                do { return try await route.handler($0) } catch let error as FrameError { throw Problem(error) }
            }
            let guarded = middleware.reversed().reduce(checked) { next, item in
                { try await item.handle($0, next: next) }
            }
            let parts = route.path.split(separator: "/")
            let index = paths.firstIndex { $0.parts == parts } ?? paths.endIndex
            if index == paths.endIndex { paths.append(Path(parts: parts)) }
            paths[index].methods.append((route, guarded))
            if case .waiting(let seconds) = route.kind { longPolls.append((route.path + "?", seconds)) }
        }
        // Literal path components take precedence over parameters.
        paths.sort { $0.wildcards.lexicographicallyPrecedes($1.wildcards) }
    }

    var routes: [Route] { paths.flatMap { $0.methods.map(\.route) } }

    func waitMilliseconds(for head: HTTPRequestHead) -> Int {
        (longPolls.first { head.uri.hasPrefix($0.target) }?.seconds ?? 0) * 1_000
    }

    func answer(_ call: HTTPCall) async -> HTTPAnswer {
        let request = Request(call, logger)
        do {
            var response = try await respond(to: request)
            response.held = request.held
            return .reply(response)
        } catch let problem as Problem {
            return .reply(problem.reply)
        } catch is CancellationError {
            // The client is gone: nobody reads this.
            return .reply(Problem.unavailable("the call was cancelled").reply)
        } catch {
            logger.error("a call failed", metadata: ["path": "\(call.path)", "error": "\(error)"])
            return .reply(Problem(.internalServerError, "internal", "the server failed on this call").reply)
        }
    }

    private func respond(to request: Request) async throws -> Response {
        let given = request.path.split(separator: "/")
        for path in paths {
            guard let parameters = path.parameters(given) else { continue }
            // The answer to HEAD is that to GET; its body is left out when it is sent.
            let method = request.method == .HEAD ? .GET : request.method
            guard let (route, handler) = path.methods.first(where: { $0.route.method == method }) else {
                let allowed = path.methods.map(\.route.method.rawValue).joined(separator: ", ")
                throw Problem(.methodNotAllowed, "method_not_allowed", "this path accepts \(allowed)")
                    .adding(["allow": allowed])
            }
            var request = request
            (request.kind, request.parameters) = (route.kind, parameters)
            return try await handler(request)
        }
        throw Problem(.notFound, "not_found", "there is nothing at this path")
    }
}

/// Runs `next`, and tells the status of its answer or of its failure.
func observing(_ next: () async throws -> Response, tell: (HTTPResponseStatus) -> Void) async throws -> Response {
    do {
        let response = try await next()
        tell(response.status)
        return response
    } catch {
        tell((error as? Problem)?.status ?? .internalServerError)
        throw error
    }
}
