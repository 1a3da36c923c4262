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
    /// They cannot sign in. It is not set for a deleted account.
    package var isDisabled: Bool = false
    package var isGuest: Bool = false
    /// It rises with each change of the other fields.
    package var revision: UInt64 = 0
    package init(user: UserID, username: String, name: String? = nil, avatar: String? = nil, isDeleted: Bool = false) {
        self.user = user
        self.username = username
        self.name = name
        self.avatar = avatar
        self.isDeleted = isDeleted
    }

    /// Leaves out a status that has ended. That does not raise the revision.
    package func current(at time: Int64) -> Person {
        var person: Person = self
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
        json.field("status", ifPresent: status)
        if isDisabled { json.field("disabled", true) }
        if isDeleted { json.field("deleted", true) }
    }
}
