/// Says which messages of a group or channel notify a user and count in their unread badge. The messages of direct
/// chats always do.
public enum NotifyLevel: UInt8, Sendable, NamedCase {
    case all = 0
    /// Only mentions notify the user, and replies in the threads that the user follows.
    case mentions = 1

    public var name: String { self == .all ? "all" : "mentions" }
}

extension NotifyLevel: Codable {
    /// A level that this version does not know is read as `all`.
    public init(from decoder: any Decoder) throws { self = Self(name: try String(from: decoder)) ?? .all }

    public func encode(to encoder: any Encoder) throws { try name.encode(to: encoder) }
}
