/// Whether a user is online, on whatever device and node.
public enum PresenceStatus: Sendable, Hashable {
    case online
    /// `lastSeen` is in microseconds since 1970, or nil if unknown or hidden.
    case offline(lastSeen: Int64?)

    public var isOnline: Bool { self == .online }
}
