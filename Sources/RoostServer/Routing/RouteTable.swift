package import Logging
internal import NIOHTTP1
internal import RoostProtocol

/// The routes of one port. Every path answers 405 to the methods it does not have.
package final class RouteTable {
    /// A component such as `:id` is a parameter.
    private struct Path {
        var parts: [Substring]
        var methods: [(method: HTTPMethod, handler: Handler)] = []
    }

    private var sealed: [Route] = []
    private var open: [Path] = []

    package init() {}

    package func get(_ path: String, _ handler: @escaping Handler) { add(path, .GET, handler) }
    package func put(_ path: String, _ handler: @escaping Handler) { add(path, .PUT, handler) }
    package func delete(_ path: String, _ handler: @escaping Handler) { add(path, .DELETE, handler) }
    package func post(_ path: String, _ handler: @escaping Handler) { add(path, .POST, handler) }

    private func add(_ path: String, _ method: HTTPMethod, _ handler: @escaping Handler) {
        let parts = path.split(separator: "/")
        let index = open.firstIndex { $0.parts == parts } ?? open.endIndex
        if index == open.endIndex { open.append(Path(parts: parts)) }
        let checked: Handler = { request, context in
            do { return try await handler(request, context) } catch let error as FrameError { throw Problem(error) }
        }
        open[index].methods.append((method, checked))
    }

    /// Puts what was added behind `middleware`, the first outermost; what is added later is not.
    package func seal(behind middleware: [any Middleware] = []) {
        for path in open {
            let methods = path.methods.map { method, handler in
                (
                    method,
                    middleware.reversed().reduce(handler) { next, item in
                        { try await item.handle($0, context: $1, next: next) }
                    }
                )
            }
            sealed.append(Route(parts: path.parts, methods: methods))
        }
        open.removeAll()
    }

    /// Literal path components take precedence over parameters.
    package func service(_ logger: Logger) -> RoutedService {
        RoutedService(
            routes: sealed.sorted { a, b in
                let (a, b) = (a.parts.map { $0.hasPrefix(":") ? 1 : 0 }, b.parts.map { $0.hasPrefix(":") ? 1 : 0 })
                return a.lexicographicallyPrecedes(b)
            }, logger: logger)
    }
}

package typealias Handler = @Sendable (Request, APIContext) async throws -> Response

/// Runs before and after a route's handler.
package protocol Middleware: Sendable {
    func handle(_ request: Request, context: APIContext, next: @escaping Handler) async throws -> Response
}

struct Route: Sendable {
    let parts: [Substring]
    let methods: [(method: HTTPMethod, handler: Handler)]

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

/// Dispatches requests to routes. `HTTPExchangeHandler` handles connections and limits.
package struct RoutedService: HTTPService {
    let routes: [Route]
    let logger: Logger

    package func answer(_ call: HTTPCall) async -> HTTPAnswer {
        let context = APIContext(call, logger)
        do {
            var response = try await respond(to: call, context)
            response.held = context.held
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

    private func respond(to call: HTTPCall, _ context: APIContext) async throws -> Response {
        let path = call.path.split(separator: "/")
        for route in routes {
            guard let parameters = route.parameters(path) else { continue }
            // The answer to HEAD is that to GET; its body is left out when it is sent.
            let method = call.head.method == .HEAD ? .GET : call.head.method
            guard let handler = route.methods.first(where: { $0.method == method })?.handler else {
                let allowed = route.methods.map(\.method.rawValue).joined(separator: ", ")
                var problem = Problem(.methodNotAllowed, "method_not_allowed", "this path accepts \(allowed)")
                problem.headers = [("allow", allowed)]
                throw problem
            }
            var context = context
            context.parameters = parameters
            return try await handler(Request(call), context)
        }
        throw Problem(.notFound, "not_found", "there is nothing at this path")
    }
}
