package import RoostCore
internal import RoostModel

/// What an account remembers of its user's identity provider. See docs/internals/decisions/0060-linked-accounts.md.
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

    package init(linkedTo: String? = nil, subject: String? = nil, name: String? = nil, isReplaced: Bool = false) {
        self.linkedTo = linkedTo
        self.subject = subject
        self.name = name
        self.isReplaced = isReplaced
    }

    package static var fields: some WireFields<Self> {
        FieldList({ ($0.linkedTo, $0.subject, $0.name, WidenedFlag($0.isReplaced, $0.wasGuest, unless: false)) }) {
            var signOn = Self(linkedTo: $0, subject: $1, name: $2, isReplaced: $3.first)
            signOn.wasGuest = $3.second == true
            return signOn
        }
    }
}

extension AccountRecord {
    /// The provider's user who signs in to this account, as `issuer:subject`, or nil if there is none.
    package var identity: String? { signOn.linkedTo ?? (Self.isExternal(username) ? username : nil) }
}

/// Decides whose push notifications stop when their sign-in expires. That applies to users who cannot sign in again
/// without the consent of an identity provider.
package struct SignInPolicy: Sendable {
    private let issuersWithLogin: [String]
    private let allowsPasswords: Bool

    package init(issuersWithLogin: [String] = [], allowsPasswords: Bool = true) {
        self.issuersWithLogin = issuersWithLogin
        self.allowsPasswords = allowsPasswords
    }

    /// Returns whether the device's sign-in has expired, and only an identity provider can renew it.
    /// - Parameter time: the current time, in microseconds since 1970.
    func hasEnded(on device: DeviceRecord, of account: AccountRecord, at time: Int64) -> Bool {
        // A provider's token that the application presents directly does not count (`isDerived`). Such tokens last only
        // for minutes, and the application does not renew them while it is closed.
        guard let last = device.tokens.recent.max(by: { $0.expires < $1.expires }), !last.isDerived,
            last.expires <= time / 1_000_000
        else { return false }
        return !allowsPasswords && !account.passwordHash.isEmpty
            || issuersWithLogin.contains { account.identity?.utf8.starts(with: "\($0):".utf8) == true }
    }
}

extension TokenStamp {
    /// Whether this stamp stands for a provider's token or an API key, whose ids are UUIDs of version 5.
    fileprivate var isDerived: Bool { id.high >> 12 & 0xf == 5 }
}
