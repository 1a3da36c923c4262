package import RoostChat
package import RoostCore
internal import RoostModel
internal import RoostProtocol

/// A user who looks up, adds or writes to other people.
///
/// Two kinds of users find only the people in their present conversations. One is a guest. The other is a *customer*:
/// somebody whose token comes from the product's back end, unless their account is a bot or the cluster has a team.
/// A customer also finds bots and public accounts.
package struct Viewer: Sendable, Equatable {
    package var user: UserID
    package var isGuest: Bool
    /// Whether the user's token comes from the product's back end. A request with an API key does not count.
    package var hasBackEndToken: Bool

    package init(_ user: UserID, isGuest: Bool = false, hasBackEndToken: Bool = false) {
        self.user = user
        self.isGuest = isGuest
        self.hasBackEndToken = hasBackEndToken
    }

    /// What the user may read of open groups that they have not joined.
    package var rights: OpenGroupRights { isGuest ? .membership : .browse }

    /// Returns whether the user is a guest or may be a customer. Nobody is hidden from other users.
    package func mayBeRestricted(by auth: AuthConfig) -> Bool {
        isGuest || hasBackEndToken && !auth.findsStrangers && !auth.listsPeople
    }

    /// Returns whether a restricted user finds the person without sharing a conversation with them.
    func alwaysFinds(_ person: Person) -> Bool {
        person.user == user || !isGuest && (person.isBot || person.isPublic)
    }
}
