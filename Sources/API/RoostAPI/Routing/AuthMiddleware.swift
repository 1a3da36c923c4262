internal import NIOCore
internal import NIOHTTP1
internal import RoostChat
internal import RoostHTTPServer
internal import RoostNode
internal import RoostSystem

/// Lets only calls through that speak for a user: by a bearer token (RFC 6750), or by an API key and `Roost-As`.
struct AuthMiddleware: Middleware {
    let node: any NodeService
    let authenticator: Authenticator
    let apiKeys: APIKeyMiddleware
    let limits: CallLimits

    func handle(_ request: Request, next: @escaping Handler) async throws -> Response {
        guard let token = request.bearerToken else { throw Problem.unauthorized("a bearer token is needed") }
        guard token.hasPrefix(APIKey.prefix) else { return try await admit(token, request, next) }
        // That puts the call into the audit log, whatever becomes of it.
        return try await apiKeys.handle(request) { try await admit(token, $0, next) }
    }

    private func admit(_ token: String, _ request: Request, _ next: Handler) async throws -> Response {
        let caller = try await node.withinHTTPTimeout {
            try await authenticator.caller(
                token, as: request.head.actingAs, needing: request.isRead ? .read : .write,
                toEnrol: request.access == .enrolling)
        }
        try await limits.admitCall(of: caller.user)
        request.credential.set(true)
        var request = request
        request.authenticated = caller
        request.limits = limits
        return try await next(request)
    }
}

/// Limits how many of a user's calls run at once. Comes after authentication and after the body is read.
struct TurnMiddleware: Middleware {
    let node: any NodeService
    let accounts: AccountGate
    let limits: CallLimits
    let gate = CallGate()
    /// This many bytes of response count as one more call.
    private static let bytesOfACall = 16_384

    func handle(_ request: Request, next: @escaping Handler) async throws -> Response {
        let caller = try request.caller()
        return try await gate.run(for: caller.user) {
            var request = request
            let standing = try await accounts.check(caller, onlyReading: request.isRead)
            if standing.isGuest, request.access == .user { throw Problem.closedToGuests }
            if request.path != "/api/logout" {
                try standing.signOn.require(for: caller.token.origin, by: standing.revocations, at: node.wall())
            }
            request.home = standing.home
            request.authenticated?.isGuest = standing.isGuest
            try await limits.spaceCall(of: caller.user)
            let response = try await next(request)
            limits.charge(caller.user, calls: response.body.readableBytes / Self.bytesOfACall)
            return response
        }
    }
}

extension HTTPRequestHead {
    /// For whom an API key makes the call.
    var actingAs: String? { headers.whole("roost-as") }
}

extension Request {
    package var bearerToken: String? { head.headers.whole("authorization").flatMap { RoostAPI.bearerToken(in: $0) } }
}

/// The token of an `Authorization` header's value.
func bearerToken(in value: String) -> String? {
    func trimmed(_ text: Substring) -> Substring { Substring(text.utf8.drop { $0 == UInt8(ascii: " ") }) }
    let (scheme, rest): (Substring, Substring) = trimmed(value[...]).halves(at: " ")
    let token: Substring = trimmed(rest)
    return String(scheme).lowercased() == "bearer" && !token.isEmpty ? String(token) : nil
}
