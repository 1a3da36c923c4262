package import Logging
internal import NIOHTTP1
package import RoostHTTPServer
package import RoostNode

/// The reason why a login at an identity provider has failed. Anybody may see its text, so the text must contain no
/// secret.
package enum LoginFailure: Error, Equatable, CustomStringConvertible {
    case expired
    case wrongState
    case wrongReturnAddress(String)
    /// The provider sent the browser back with an error instead of an authorization code.
    case refused(String)
    case codeRefused
    case invalidToken(String)
    case unreachable(String)
    case misconfigured(String)

    package var description: String {
        switch self {
        case .expired: "the login has expired, or was not begun here: begin again"
        case .wrongState: "the state is not that of this login: begin again"
        case .codeRefused: "the provider refuses the code, which may be used or expired: begin again"
        case .wrongReturnAddress(let detail), .invalidToken(let detail), .misconfigured(let detail): detail
        case .refused(let reason): "the provider says: \(reason)"
        case .unreachable(let reason): "the provider cannot be reached: \(reason)"
        }
    }

    /// The HTTP error for this failure. A fault of the provider is a 424 rather than a 5xx, because clients retry a 5xx
    /// at other nodes and proxies replace its body.
    package var problem: Problem {
        switch self {
        case .expired: Problem(.badRequest, "login_expired", description)
        case .wrongState: Problem(.badRequest, "wrong_state", description)
        case .wrongReturnAddress: Problem(.badRequest, "wrong_return_address", description)
        case .refused: Problem(.forbidden, "login_refused", description)
        case .codeRefused: Problem(.forbidden, "code_refused", description)
        case .invalidToken: Problem(.forbidden, "invalid_id_token", description)
        case .unreachable: Problem(.failedDependency, "provider_unreachable", description)
        case .misconfigured: Problem(.failedDependency, "provider_misconfigured", description)
        }
    }

    /// Logs the failure if it is one that an operator has to fix.
    package func log(of issuer: AuthConfig.Issuer, to logger: Logger) {
        switch self {
        case .invalidToken, .unreachable, .misconfigured:
            logger.warning("a login with the issuer \(issuer.name) failed: \(description)")
        case .expired, .wrongState, .wrongReturnAddress, .refused, .codeRefused: break
        }
    }
}
