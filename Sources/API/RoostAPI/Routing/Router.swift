internal import Logging
internal import NIOConcurrencyHelpers
internal import NIOHTTP1
internal import RoostHTTPServer
internal import RoostProtocol

/// Runs before and after a route's handler.
protocol Middleware: Sendable {
    func handle(_ request: Request, next: @escaping Handler) async throws -> Response
}

/// Dispatches the requests of one port to their routes. A known path responds with 405 to the methods that it does not
/// have.
struct Router: HTTPService {
    private struct Path {
        let pattern: PathPattern
        var methods: [(route: Route, guarded: Handler)] = []

        /// Returns the route for a method. HEAD uses the route of GET, and the response's body is left out when it is
        /// written.
        subscript(method: HTTPMethod) -> (route: Route, guarded: Handler)? {
            methods.first { $0.route.method == (method == .HEAD ? .GET : method) }
        }
    }

    /// The most light requests (cheap, frequent reads) that run on the event loop at once. Further ones run on the
    /// cooperative thread pool, so that they do not delay the loop's other work.
    static let maxLightCalls: Int = 32
    /// The longest target (path and query) of a light request, in bytes. A longer one takes too long to parse on the
    /// event loop.
    private static let maxLightTarget: Int = 4_096

    private let lightRequests: NIOLockedValueBox<Int> = NIOLockedValueBox(0)
    private var paths: [Path] = []
    private var longPolls: [(target: String, seconds: Int)] = []
    private let logger: Logger

    /// - Parameters:
    ///   - middleware: the middleware for each kind of access, the outermost first. Routes whose kind of access is not
    ///     listed are not served on this port.
    ///   - description: says which keys each changing route accepts.
    init(
        _ routes: [Route], behind middleware: [Route.Access: [any Middleware]],
        describedBy description: APIDescription = APIDescription(), logger: Logger
    ) {
        self.logger = logger
        for route in routes {
            guard let middleware = middleware[route.access] else { continue }
            let keys = description.keys(of: route)
            let checked: Handler = {
                try keys?.check($0)
                do { return try await route.handler($0) } catch let error as FrameError { throw Problem(error) }
            }
            let guarded = middleware.reversed().reduce(checked) { next, item in
                { try await item.handle($0, next: next) }
            }
            let pattern = PathPattern(route.path)
            let index = paths.firstIndex { $0.pattern == pattern } ?? paths.endIndex
            if index == paths.endIndex { paths.append(Path(pattern: pattern)) }
            paths[index].methods.append((route, guarded))
            if case .waiting(let seconds) = route.kind { longPolls.append((route.path + "?", seconds)) }
        }
        // Literal path components take precedence over parameters.
        paths.sort { $0.pattern.wildcards.lexicographicallyPrecedes($1.pattern.wildcards) }
    }

    var routes: [Route] { paths.flatMap { $0.methods.map(\.route) } }

    func waitMilliseconds(for head: HTTPRequestHead) -> Int {
        (longPolls.first { head.uri.hasPrefix($0.target) }?.seconds ?? 0) * 1_000
    }

    func isLight(_ head: HTTPRequestHead) -> Bool {
        head.uri.utf8.count <= Self.maxLightTarget && match(head.path)?.path[head.method]?.route.kind == .light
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
            // The client has disconnected, so nobody reads this response.
            return .reply(Problem.unavailable("the call was cancelled").reply)
        } catch {
            logger.error(
                "a call failed",
                metadata: ["path": "\(match(call.path)?.path.methods.first?.route.path ?? "")", "error": "\(error)"])
            return .reply(Problem(.internalServerError, "internal", "the server failed on this call").reply)
        }
    }

    private func match(_ target: Substring) -> (path: Path, parameters: PathParameters)? {
        let components = PathPattern.components(of: target)
        guard let path = paths.first(where: { $0.pattern.matches(components) }) else { return nil }
        return (path, PathParameters(pattern: path.pattern, components: components))
    }

    private func respond(to request: Request) async throws -> Response {
        guard let (path, parameters) = match(request.path) else {
            throw Problem(.notFound, "not_found", "there is nothing at this path")
        }
        guard let (route, handler) = path[request.method] else {
            let allowed = path.methods.map(\.route.method.rawValue).joined(separator: ", ")
            throw Problem(.methodNotAllowed, "method_not_allowed", "this path accepts \(allowed)")
                .adding(["allow": allowed])
        }
        var request = request
        request.kind = route.kind
        request.access = route.access
        request.parameters = parameters
        guard route.kind == .light else {
            return try await TimeOutMark.$current.withValue(request.timeOut) { try await handler(request) }
        }
        let running = countLightRequests(1)
        defer { countLightRequests(-1) }
        return try await offLoop(if: running > Self.maxLightCalls) { try await handler(request) }
    }

    @discardableResult
    private func countLightRequests(_ change: Int) -> Int {
        lightRequests.withLockedValue { count in
            count += change
            return count
        }
    }
}

/// Runs `next`, and passes the HTTP status of its response or of its error to `tell`.
func observing(_ next: () async throws -> Response, tell: (HTTPResponseStatus) -> Void) async throws -> Response {
    do {
        let response = try await next()
        tell(response.status)
        return response
    } catch {
        let problem = error as? Problem ?? (error as? FrameError).map(Problem.init)
        tell(problem?.status ?? .internalServerError)
        throw error
    }
}
