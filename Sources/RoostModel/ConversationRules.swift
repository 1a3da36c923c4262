/// Who may come into a group or channel, what newcomers can read, and how often members may write.
public struct ConversationRules: Sendable, Equatable {
    public enum Visibility: UInt8, Sendable, NamedCase {
        case `private` = 0
        /// It is in the directory, and anybody may join it.
        case open = 1

        public var name: String {
            switch self {
            case .private: "private"
            case .open: "open"
            }
        }
    }

    public enum History: UInt8, Sendable, NamedCase {
        /// Members read what was sent while they were members.
        case joined = 0
        case all = 1

        public var name: String {
            switch self {
            case .joined: "joined"
            case .all: "all"
            }
        }
    }

    /// A day.
    public static let maxSlowSeconds: UInt32 = 86_400

    public var visibility: Visibility
    public var history: History
    /// How long a plain member must wait between two messages. 0 turns slow mode off.
    public var slowSeconds: UInt32
    /// Whether every member may add people and make invite links.
    public var membersAdd: Bool = false

    public init(visibility: Visibility = .private, history: History = .joined, slowSeconds: UInt32 = 0) {
        self.visibility = visibility
        self.history = history
        self.slowSeconds = slowSeconds
    }

    public init(
        visibility: Visibility = .private, history: History = .joined, slowSeconds: UInt32 = 0, membersAdd: Bool
    ) {
        self.init(visibility: visibility, history: history, slowSeconds: slowSeconds)
        self.membersAdd = membersAdd
    }
}

/// What a change of the conversation itself says besides name and avatar.
public struct ConversationUpdate: Sendable, Equatable {
    /// The order is stored on disk: add new ones at the end.
    public enum Field: String, Sendable, CaseIterable {
        case name, avatar, ttl, visibility, history
        case slowSeconds = "slow_seconds"
    }

    /// In the order of `Field.allCases`.
    public var changed: [Field]
    /// The lifetime of messages in seconds, or 0. Like `rules`, it is the value from now on.
    public var ttl: UInt32
    public var rules: ConversationRules
    /// A later change has replaced name or avatar, so this one has neither. Only its `changed` values count.
    public var isReplaced: Bool

    public init(changed: [Field], ttl: UInt32 = 0, rules: ConversationRules = .init(), isReplaced: Bool = false) {
        self.changed = changed
        self.ttl = ttl
        self.rules = rules
        self.isReplaced = isReplaced
    }
}

/// What the owner and admins can do about a user who misbehaves.
public enum Restriction: UInt8, Sendable, NamedCase {
    /// Removes them, and keeps them out.
    case ban = 1
    /// Lifts a ban and a silence.
    case unban = 2
    /// They can read, but not write.
    case silence = 3
}
