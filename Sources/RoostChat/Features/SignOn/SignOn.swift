package import RoostCore
internal import RoostModel

/// What an account remembers of its user's identity provider. See docs/internals/decisions/0060-linked-accounts.md.
package struct SignOn: Sendable, Equatable, WireRecord {
    /// The `issuer:subject` who signs in to this account, if an operator has linked one to it.
    package var linkedTo: String?
    /// The provider's own id of the person, where users are named by their e-mail address.
    package var subject: String?
    /// The display name that the provider gave last. The profile follows only when that changes.
    package var name: String?
    /// Whether the account was disabled because its user signs in to another one. Nobody can write to it directly.
    package var isReplaced: Bool
    /// Whether a deleted account was a guest's, so that a readmission makes a guest again.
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
    /// The `issuer:subject` who signs in to this account, if anybody does.
    package var identity: String? { signOn.linkedTo ?? (Self.isExternal(username) ? username : nil) }
}

/// Says whose pushes end with their sign-in: those of users who cannot renew it without a provider's consent.
package struct SignInPolicy: Sendable {
    private let issuersWithLogin: [String]
    private let allowsPasswords: Bool

    package init(issuersWithLogin: [String] = [], allowsPasswords: Bool = true) {
        self.issuersWithLogin = issuersWithLogin
        self.allowsPasswords = allowsPasswords
    }

    /// - Parameter time: microseconds since 1970.
    func hasEnded(on device: DeviceRecord, of account: AccountRecord, at time: Int64) -> Bool {
        // An application's own tokens last for minutes, and it does not renew them while it is closed.
        guard let last = device.tokens.recent.max(by: { $0.expires < $1.expires }), !last.isDerived,
            last.expires <= time / 1_000_000
        else { return false }
        return !allowsPasswords && !account.passwordHash.isEmpty
            || issuersWithLogin.contains { account.identity?.utf8.starts(with: "\($0):".utf8) == true }
    }
}

extension TokenStamp {
    /// Whether it stands for a provider's token or an API key. Their ids are UUIDs of version 5.
    fileprivate var isDerived: Bool { id.high >> 12 & 0xf == 5 }
}
