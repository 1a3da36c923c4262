/// The rules of a group or channel: who may join it, what newcomers can read, and how often members may write.
public struct ConversationRules: Sendable, Equatable {
    public enum Visibility: UInt8, Sendable, NamedCase {
        case `private` = 0
        /// The conversation is listed in the directory, and anybody may join it.
        case open = 1

        public var name: String {
            switch self {
            case .private: "private"
            case .open: "open"
            }
        }
    }

    public enum History: UInt8, Sendable, NamedCase {
        /// Members can read only what was sent while they were members.
        case joined = 0
        case all = 1

        public var name: String {
            switch self {
            case .joined: "joined"
            case .all: "all"
            }
        }
    }

    /// The longest wait that slow mode can require, which is one day.
    public static let maxSlowSeconds: UInt32 = 86_400

    public var visibility: Visibility
    public var history: History
    /// The seconds that an ordinary member must wait between two messages. 0 turns this slow mode off.
    public var slowSeconds: UInt32
    /// Whether every member may add people and make invite links.
    public var membersAdd: Bool
    /// Whether the group is finished. It then takes no message, change or new member, and can still be read.
    public var isClosed: Bool

    public init(
        visibility: Visibility = .private, history: History = .joined, slowSeconds: UInt32 = 0,
        membersAdd: Bool = false,
        isClosed: Bool = false
    ) {
        self.isClosed = isClosed
        self.visibility = visibility
        self.history = history
        self.slowSeconds = slowSeconds
        self.membersAdd = membersAdd
    }
}

/// The contents of an event that changes a conversation's settings, apart from the name and the avatar.
public struct ConversationUpdate: Sendable, Equatable {
    /// A setting that an update can change. The order of the cases is stored on disk, so add new cases at the end.
    public enum Field: String, Sendable, CaseIterable {
        case name, avatar, ttl, visibility, history
        case slowSeconds = "slow_seconds"
        case closed
    }

    /// The settings that the update has changed, in the order of `Field.allCases`.
    public var changed: [Field]
    /// The lifetime of messages in seconds, or 0 if they do not expire. Like `rules`, it is the value that applies
    /// after the update.
    public var ttl: UInt32
    public var rules: ConversationRules
    /// Whether a later update has replaced the name or the avatar, so that this event no longer carries either. Only
    /// the values that `changed` lists are then valid.
    public var isReplaced: Bool

    public init(changed: [Field], ttl: UInt32 = 0, rules: ConversationRules = .init(), isReplaced: Bool = false) {
        self.changed = changed
        self.ttl = ttl
        self.rules = rules
        self.isReplaced = isReplaced
    }
}

/// An action that a conversation's owner and admins can take against a user who misbehaves.
public enum Restriction: UInt8, Sendable, NamedCase {
    /// Removes the user from the conversation, and keeps them from joining again.
    case ban = 1
    /// Lifts both a ban and a silence.
    case unban = 2
    /// Lets the user read, but not write.
    case silence = 3
}
