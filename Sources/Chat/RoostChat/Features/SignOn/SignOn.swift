package import RoostCore
internal import RoostModel

/// What an account remembers of its user's identity provider.
package struct SignOn: Sendable, Equatable, WireRecord {
    /// The provider's user who signs in to this account, as `issuer:subject`, if an operator has linked one to it.
    package var linkedTo: String?
    /// The provider's own id for the person. It is set if the provider's users are named by their e-mail address.
    package var subject: String?
    /// The display name that the provider gave last. The profile's name is overwritten only when the provider gives a
    /// different one.
    package var name: String?
    /// Whether the account was disabled because its user now signs in to another account. Nobody can send direct
    /// messages to a replaced account.
    package var isReplaced: Bool
    /// Whether a deleted account was a guest's. If its user is admitted again, their new account is then a guest's too.
    package var wasGuest: Bool = false
    /// The tokens of the user's latest single sign-ons, sorted by their expiry.
    package private(set) var tokens: [TokenStamp] = []

    /// For how long linked devices, agents and pushes wait for the next sign-on, before they end: 30 days.
    package static let pauseSeconds: Int64 = 30 * 86_400
    private static let maxTokens: Int = 16

    /// When the last sign-on expires or has expired, in UNIX seconds.
    var lastExpiry: Int64? { tokens.last?.expires }

    /// Returns the valid sign-on that lasts longest.
    /// - Parameter time: the current time, in microseconds since 1970.
    package func validToken(by revocations: TokenRevocations, at time: Int64) -> TokenStamp? {
        tokens.last { $0.expires > time / 1_000_000 && revocations.permits($0, on: nil) }
    }

    mutating func add(_ token: TokenStamp) {
        tokens.insert(token, at: tokens.lowerBound { $0.expires <= token.expires })
        tokens = tokens.suffix(Self.maxTokens)
    }

    package init(linkedTo: String? = nil, subject: String? = nil, name: String? = nil, isReplaced: Bool = false) {
        self.linkedTo = linkedTo
        self.subject = subject
        self.name = name
        self.isReplaced = isReplaced
    }

    package static var fields: some WireFields<Self> {
        FieldList({
            (
                $0.linkedTo, $0.subject, Widened($0.name, $0.tokens.isEmpty ? nil : $0.tokens),
                WidenedFlag($0.isReplaced, $0.wasGuest, unless: false)
            )
        }) {
            var signOn = Self(linkedTo: $0, subject: $1, name: $2.first, isReplaced: $3.first)
            signOn.tokens = $2.second ?? []
            signOn.wasGuest = $3.second == true
            return signOn
        }
    }
}

extension AccountRecord {
    /// The provider's user who signs in to this account, as `issuer:subject`, or nil if there is none.
    package var identity: String? { signOn.linkedTo ?? (Self.isExternal(username) ? username : nil) }

    /// Returns the user's valid single sign-on that lasts longest, at a time in microseconds since 1970.
    package func validSignOn(at time: Int64) -> TokenStamp? { signOn.validToken(by: revocations, at: time) }
}

/// Decides whose push notifications say less, and then stop, when their sign-in expires. That applies to users who cannot sign in again
/// without the consent of an identity provider.
package struct SignInPolicy: Sendable {
    private let issuersWithLogin: [String]
    private let allowsPasswords: Bool

    package init(issuersWithLogin: [String] = [], allowsPasswords: Bool = true) {
        self.issuersWithLogin = issuersWithLogin
        self.allowsPasswords = allowsPasswords
    }

    enum Pushes {
        case whole
        /// Pushes name no sender and have no text.
        case anonymous
        case none
    }

    /// Returns what is pushed to a device.
    /// - Parameter time: the current time, in microseconds since 1970.
    func pushes(to device: DeviceRecord, of account: AccountRecord, at time: Int64) -> Pushes {
        guard let last = device.tokens.recent.max(by: { $0.expires < $1.expires }) else { return .whole }
        let now = time / 1_000_000
        let hasProvider = issuersWithLogin.contains { account.identity?.utf8.starts(with: "\($0):".utf8) == true }
        switch last.origin {
        // These tokens last only for minutes, and the application does not renew them while it is closed.
        case .issuer, .apiKey: return .whole
        case .signOn: if last.expires <= now { return .none }
        case .login, .minted:
            guard last.expires <= now, hasProvider || !allowsPasswords && !account.passwordHash.isEmpty else {
                return .whole
            }
            guard hasProvider, now < last.expires &+ SignOn.pauseSeconds else { return .none }
        }
        if account.validSignOn(at: time) != nil { return .whole }
        return account.signOn.lastExpiry.map { now < $0 &+ SignOn.pauseSeconds } == true ? .anonymous : .none
    }
}
