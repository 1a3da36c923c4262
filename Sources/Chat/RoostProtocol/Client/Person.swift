package import RoostModel

/// A user as everybody sees them.
package struct Person: Sendable, Equatable {
    package var user: UserID
    package var username: String
    package var name: String?
    package var avatar: String?
    package var isDeleted: Bool
    package var about: String?
    package var isBot: Bool = false
    package var status: UserStatus?
    /// Whether the account is disabled, so that the user cannot sign in. It is false for a deleted account.
    package var isDisabled: Bool = false
    /// Whether the user was disabled by being removed from the team. It is false for a bot.
    package var isRemoved: Bool = false
    package var isGuest: Bool = false
    /// Whether an import has made the account for somebody who has not joined yet.
    package var isPlaceholder: Bool = false
    /// Whether customers may find the user. Only nodes need this, so it is not part of the JSON.
    package var isPublic: Bool = false
    /// A number that rises with each change of what clients are shown.
    package var revision: UInt64 = 0
    package init(user: UserID, username: String, name: String? = nil, avatar: String? = nil, isDeleted: Bool = false) {
        self.user = user
        self.username = username
        self.name = name
        self.avatar = avatar
        self.isDeleted = isDeleted
    }

    /// Returns the person without their status if that has expired at `time`. The revision stays the same.
    package func current(at time: Int64) -> Person {
        var person = self
        if status?.hasEnded(at: time) == true { person.status = nil }
        return person
    }
}

extension Person: JSONRecord {
    package func writeFields(to json: inout JSONText) {
        json.field("user_id", user)
        json.field("username", username)
        json.field("name", name)
        json.field("avatar", avatar)
        json.field("revision", revision)
        if let about { json.field("about", about) }
        if isBot { json.field("bot", true) }
        if isGuest { json.field("guest", true) }
        if isPlaceholder { json.field("joined", false) }
        json.field("status", ifPresent: status)
        if isDisabled { json.field("disabled", true) }
        if isRemoved { json.field("removed", true) }
        if isDeleted { json.field("deleted", true) }
    }
}
