internal import NIOHTTP1
package import RoostHTTPServer

package typealias Handler = @Sendable (Request) async throws -> Response

/// One HTTP route, as its feature declares it. The declaration determines the route's port, its access checks and
/// whether it appears in the audit log. `RouteReferenceTests` compares all routes with the OpenAPI documents.
package struct Route: Sendable {
    /// Who may use a route.
    package enum Access: Sendable {
        /// Anybody may use the route on the client port, without a credential.
        case anybody
        /// The route needs a user's token, or an API key with the header `Roost-As`, which names a user. Guests are
        /// refused.
        case user
        /// The route needs the same credentials as `user`, but guests may use it too.
        case userOrGuest
        /// The route is like `userOrGuest`, but also accepts a token that only allows enrolling a second factor.
        case enrolling
        /// The route needs the API key of an application's back end. The handler checks the key's scope with
        /// `Request.apiKey`.
        case apiKey
        /// Anybody may use the route on the admin port, without a token, as health probes do.
        case probe
        /// The route is on the admin port and needs no token, but pages of other sites are refused. The dashboard's
        /// sign-in uses such routes.
        case visitor
        /// The route is like `admin`, but needs no token on an admin port that only this machine reaches. Without a
        /// token, which `Request.hasCredential` shows, it must change nothing and name no user.
        case observer
        /// Only an operator may use the route, on the admin port.
        case admin
    }

    /// How a route's requests are run and audited.
    package enum Kind: Sendable, Equatable {
        /// An ordinary route. Requests by operators and API keys are audited, except for GET requests.
        case plain
        /// A frequent read that is less work than waking another thread, and so runs on the event loop. Its handler
        /// must move any work that can be large off the loop, with `Response.json(about:_:)` or `offLoop`.
        case light
        /// The route reveals messages or password hashes, so its requests are audited whatever their method.
        case revealing
        /// The handler reads the request's body itself, and limits its own memory and time.
        case streaming
        /// The route is a long poll. It may wait this many seconds in addition to the timeout that every request has.
        case waiting(seconds: Int)
    }

    let method: HTTPMethod
    /// The route's path, in which a component such as `:id` is a parameter.
    let path: String
    let access: Access
    let kind: Kind
    let handler: Handler
}

/// Collects the routes of all features.
package final class RouteTable {
    package private(set) var routes: [Route] = []

    package init(_ parts: [any FeaturePart]) { for part in parts { part.add(to: self) } }

    package func get(_ path: String, _ access: Route.Access, _ kind: Route.Kind = .plain, _ handler: @escaping Handler)
    {
        routes.append(Route(method: .GET, path: path, access: access, kind: kind, handler: handler))
    }

    package func put(_ path: String, _ access: Route.Access, _ kind: Route.Kind = .plain, _ handler: @escaping Handler)
    {
        routes.append(Route(method: .PUT, path: path, access: access, kind: kind, handler: handler))
    }

    package func post(_ path: String, _ access: Route.Access, _ kind: Route.Kind = .plain, _ handler: @escaping Handler)
    {
        routes.append(Route(method: .POST, path: path, access: access, kind: kind, handler: handler))
    }

    package func delete(
        _ path: String, _ access: Route.Access, _ kind: Route.Kind = .plain, _ handler: @escaping Handler
    ) {
        routes.append(Route(method: .DELETE, path: path, access: access, kind: kind, handler: handler))
    }
}
