internal import Foundation
package import Logging
package import NIOConcurrencyHelpers
internal import NIOCore
package import NIOHTTP1
package import RoostChat
package import RoostHTTPServer
package import RoostModel
package import RoostNode

/// A call as its middleware and its route see it.
package struct Request: Sendable {
    package let head: HTTPRequestHead
    /// Up to the question mark.
    let path: Substring
    let items: QueryItems
    package let address: ClientAddress
    package let logger: Logger
    /// The body as it arrives.
    package let stream: HTTPBody
    /// Empty until `MemoryMiddleware` has read it.
    var body = ByteBuffer()
    /// Of its route.
    var kind = Route.Kind.plain
    var access: Route.Access = .user
    /// Path parameters, such as `:id`.
    package var parameters: PathParameters = PathParameters()
    /// Set by `UserNameMiddleware`.
    var names: UserNames = UserNames()
    /// Set by `AuthMiddleware`.
    var authenticated: Caller?
    /// Set by `AuthMiddleware`.
    var limits: CallLimits?
    /// The caller's. Set by `TurnMiddleware` if their partition was asked for this very call.
    var home: CallerHome?
    /// Set by `APIKeyMiddleware`.
    var key: APIKey?
    package let credential: CredentialMark
    let timeOut: TimeOutMark
    /// Details that the route adds to its line in the audit log.
    package let audit = NIOLockedValueBox<String?>(nil)
    package let held = HeldMemory(nil)

    /// Whether a middleware has accepted a credential of this request.
    package var hasCredential: Bool { credential.withLockedValue { $0 } }

    init(_ call: HTTPCall, _ logger: Logger) {
        (head, path, items, stream) = (call.head, call.path, QueryItems(call.head.uri), call.body)
        (address, credential, self.logger) = (call.address, call.credential, logger)
        timeOut = call.timeOut
    }

    package var method: HTTPMethod { head.method }
    var isRead: Bool { method == .GET || method == .HEAD }

    /// Returns the caller, and charges this call as `calls` against their rate limit.
    /// - Throws: 401 on routes that are not for users.
    package func caller(calls: Int = 1) throws(Problem) -> Caller {
        guard let authenticated else { throw .unauthorized("a token is needed") }
        if calls > 1 { limits?.charge(authenticated.user, calls: calls - 1) }
        return authenticated
    }
}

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
    var issued: Double
    package var credential: Credential = .own
    /// False for the token that ends a login at an identity provider.
    package var isRenewable: Bool = true
    /// The token is good only for enrolling a second factor.
    package var mustEnrol: Bool = false
    /// `TurnMiddleware` sets this from the account.
    package var isGuest: Bool = false
    /// The id of the cluster's key that has signed the token.
    var signingKey: String?
    /// UNIX seconds.
    var expires: Double { Double(token.expires) }

    /// The caller as somebody who looks up or contacts others.
    package var viewer: Viewer { Viewer(user, isGuest: isGuest, hasBackEndToken: token.origin.isFromBackEnd) }
}

/// The query of a request target; of a name given twice the first counts.
struct QueryItems: Sendable {
    private let items: [(name: String, value: Substring)]

    init(_ uri: String) {
        items = uri[...].halves(at: "?").after.parts(between: "&").map { item in
            let (name, value): (Substring, Substring) = item.halves(at: "=")
            return (String(name), value)
        }
    }

    var names: [String] { items.map(\.name) }

    /// A plus is a space, as forms and browsers write it.
    subscript(name: String) -> String? {
        guard let item = items.first(where: { $0.name == name }) else { return nil }
        var text: String = String(item.value)
        if text.utf8.contains(UInt8(ascii: "+")) { text.replace("+", with: " ") }
        return (text.removingPercentEncoding ?? text).withBoundedMarks
    }
}
