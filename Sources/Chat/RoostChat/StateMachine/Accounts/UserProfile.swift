package import RoostCore
package import RoostModel
internal import RoostProtocol

/// The details that users choose for themselves.
package struct UserProfile: Sendable, Equatable, WireRecord {
    /// The name that is shown instead of the username.
    package var name: String?
    /// The user's picture, in whatever form clients agree on, such as a URL or the id of a file.
    package var avatar: String?
    /// One JSON value for the user's own clients, kept exactly as it was written.
    package var meta: String?
    /// A few words about the user, which everybody can read.
    package var about: String?
    /// Whether a program uses the account. Only an operator or a request with an API key may set this.
    package var isBot: Bool
    package var status: UserStatus?
    /// A counter that rises with each change that other users can see.
    package var revision: UInt64 = 0
    package init(
        name: String? = nil, avatar: String? = nil, meta: String? = nil, about: String? = nil, isBot: Bool = false
    ) {
        self.name = name
        self.avatar = avatar
        self.meta = meta
        self.about = about
        self.isBot = isBot
    }

    private var botAndStatus: WidenedFlag<UserStatus>? { isBot || status != nil ? WidenedFlag(isBot, status) : nil }

    package func changed(by change: ProfileChange) -> Self {
        var changed = Self(
            name: change.name ?? name, avatar: change.avatar ?? avatar, meta: change.meta ?? meta,
            about: change.about ?? about, isBot: change.isBot ?? isBot)
        changed.revision = revision
        changed.status = change.status ?? status
        return changed
    }

    package static var fields: some WireFields<Self> {
        FieldList({
            (
                Widened($0.name, $0.about), Widened($0.avatar, $0.botAndStatus),
                Widened($0.meta, $0.revision > 0 ? $0.revision : nil)
            )
        }) {
            var profile = Self(
                name: $0.first, avatar: $1.first, meta: $2.first, about: $0.second, isBot: $1.second?.first == true)
            profile.revision = $2.second ?? 0
            profile.status = $1.second?.second
            return profile
        }
    }
}

/// A change of a profile. A field that is nil keeps its value, and one that is `.some(nil)` removes the value.
package struct ProfileChange: Sendable, Equatable, WireRecord {
    package var name: String??
    package var avatar: String??
    package var meta: String??
    package var about: String??
    package var isBot: Bool?
    package var status: UserStatus??
    package init(
        name: String?? = nil, avatar: String?? = nil, meta: String?? = nil, about: String?? = nil, isBot: Bool? = nil
    ) {
        self.name = name
        self.avatar = avatar
        self.meta = meta
        self.about = about
        self.isBot = isBot
    }

    /// Whether the change affects what other users see.
    var isPublic: Bool { name != nil || avatar != nil || about != nil || isBot != nil || status != nil }

    package static var fields: some WireFields<Self> {
        FieldList({
            (
                Widened<String?, String?>($0.name, $0.about), Widened<String?, Bool>($0.avatar, $0.isBot),
                Widened<String?, UserStatus?>($0.meta, $0.status)
            )
        }) {
            var change = Self(name: $0.first, avatar: $1.first, meta: $2.first, about: $0.second, isBot: $1.second)
            change.status = $2.second
            return change
        }
    }
}
