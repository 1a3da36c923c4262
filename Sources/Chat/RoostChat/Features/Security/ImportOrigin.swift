package import RoostCore
internal import RoostModel

/// Whom an account stands for, if an import from another product has made it. Until that person claims the account, it
/// is a *placeholder*, to which nobody can sign in.
package struct ImportOrigin: Sendable, Equatable, WireRecord {
    /// The product and its id for the person, as in `slack:U012AB3CD`.
    package var person: String
    package var isUnclaimed: Bool

    package init(person: String, isUnclaimed: Bool) {
        self.person = person
        self.isUnclaimed = isUnclaimed
    }

    package static var fields: some WireFields<Self> { FieldList({ ($0.person, $0.isUnclaimed) }, Self.init) }
}

extension AccountRecord {
    /// Whether the account has a password, or is linked to the user of an identity provider.
    package var hasLogin: Bool { !passwordHash.isEmpty || signOn.linkedTo != nil }

    /// Whether an import has made the account for somebody who has not claimed it yet.
    package var isPlaceholder: Bool {
        guard !isDeleted, !profile.isBot, !hasLogin else { return false }
        return security.origin?.isUnclaimed ?? (createdAt == 0 && hasGeneratedName)
    }

    /// Whether the username has one of the forms that imports make up. Accounts that were stored before version 2.0
    /// have no `ImportOrigin`, so only their names show where they come from.
    private var hasGeneratedName: Bool {
        let parts = username.split(separator: "-")
        guard parts.count > 1, let last = parts.last, !Self.isExternal(username) else { return false }
        return parts[0] == "slack" || parts[0] == "telegram" || last.count == 10 && last.allSatisfy(\.isHexDigit)
    }

    /// Ends the account's time as a placeholder for good, once somebody can sign in to it.
    mutating func noteClaim() { if hasLogin { security.origin?.isUnclaimed = false } }
}
