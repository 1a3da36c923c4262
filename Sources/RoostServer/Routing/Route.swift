internal import NIOHTTP1

package typealias Handler = @Sendable (Request) async throws -> Response

/// One HTTP call, as its feature declares it. Its port, its checks and its line in the audit log follow from that, and
/// `RouteReferenceTests` compares it with the OpenAPI documents.
package struct Route: Sendable {
    /// Who may call it.
    package enum Access: Sendable {
        /// On the client port, without a credential.
        case anybody
        /// By a token, or by an API key and `Roost-As`. Guests are refused.
        case user
        /// Like `user`, and open to guests.
        case userOrGuest
        /// Like `userOrGuest`, and open to a token that is good only for enrolling a second factor.
        case enrolling
        /// An application's back end. The handler says which scope it needs, by `Request.apiKey`.
        case apiKey
        /// On the admin port, without a token.
        case probe
        /// On the admin port, without a token, but not from another site's page: the dashboard's sign-in.
        case visitor
        /// An operator.
        case admin
    }

    package enum Kind: Sendable, Equatable {
        /// For operators and API keys it is audited, unless it is a GET.
        case plain
        /// A frequent read that is less work than waking another thread, and so runs on the event loop. Its handler
        /// passes whatever can be large to `Response.json(about:_:)` or `offLoop`.
        case light
        /// It reads messages or password hashes, and is audited whatever its method.
        case revealing
        /// The handler reads the body itself, and bounds its own memory and time.
        case streaming
        /// It may wait so many seconds, on top of the time that every call has.
        case waiting(seconds: Int)
    }

    let method: HTTPMethod
    /// A component such as `:id` is a parameter.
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
