internal import Logging
package import RoostChat
package import RoostModel

/// The identity that a token proves.
package struct Caller: Sendable, Equatable {
    package enum Credential: Sendable, Equatable {
        /// A token that the cluster issued.
        case own
        case provider
        case apiKey(APIKey)
    }

    package var user: UserID
    package var role: AccountRole
    /// Set if the token is restricted to one device.
    package var device: DeviceID?
    package var token: TokenStamp
    /// UNIX seconds.
    package var issued: Double
    package var credential: Credential = .own
    /// UNIX seconds.
    package var expires: Double { Double(token.expires) }
}

/// Per-request state that middleware passes to the route.
package struct APIContext: Sendable {
    let logger: Logger
    let address: ClientAddress
    /// `MemoryMiddleware` puts it into the request.
    let body: HTTPBody
    /// Path parameters, such as `:id`.
    var parameters: [Substring: Substring] = [:]
    /// Set by `AuthMiddleware`.
    package var authenticated: Caller?
    /// Set by `AuthMiddleware`.
    var limits: CallLimits?
    /// Set by `APIKeyMiddleware`.
    var key: APIKey?
    let credential: CredentialMark
    let audit = AuditNote()
    let held = HeldMemory()

    init(_ call: HTTPCall, _ logger: Logger) {
        self.logger = logger
        address = call.address
        body = call.body
        credential = call.credential
    }

    /// - Throws: 401 on routes without `AuthMiddleware`.
    package func caller() throws(Problem) -> Caller {
        guard let authenticated else { throw .unauthorized("a token is needed") }
        return authenticated
    }

    /// Returns the caller, and charges this call as `calls` against their rate limit.
    func caller(calls: Int) throws(Problem) -> Caller {
        let caller = try caller()
        limits?.charge(caller.user, calls: calls - 1)
        return caller
    }
}
