public import RoostModel

/// An item that `RoostClient.timeline` returns: a message, or an event such as somebody joining.
public enum TimelineEntry: Sendable, Equatable, Decodable {
    case message(StoredMessage)
    case event(StoredEvent)

    public var seq: UInt64 {
        switch self {
        case .message(let message): message.seq
        case .event(let event): event.seq
        }
    }

    private enum Keys: CodingKey { case kind }
    public init(from decoder: any Decoder) throws {
        let isEvent = try decoder.container(keyedBy: Keys.self).contains(.kind)
        self = try isEvent ? .event(StoredEvent(from: decoder)) : .message(StoredMessage(from: decoder))
    }
}

/// A change of a conversation's settings or members, as the conversation's history returns it.
public struct StoredEvent: Sendable, Equatable, Codable {
    public let id: MessageID
    public let seq: UInt64
    /// The user who made the change, or an id of all zeros for an operator. A user who joins by themselves is the
    /// sender.
    public let sender: UserID
    /// When the change was made, in UNIX seconds.
    public let sentAt: Double
    /// The kind of change: `members`, or `conversation` for a change of settings.
    public let kind: String

    @OrEmpty public var added: [UserID]
    @OrEmpty public var removed: [UserID]
    /// The roles that changed, by user id.
    @OrEmpty public var roles: [String: String]

    /// Which of `name`, `avatar`, `ttl`, `visibility`, `history`, `slow_seconds` and `closed` changed. The list is
    /// empty if a node of version 1.0 stored the event.
    @OrEmpty public var changed: [String]
    public let name: String?
    public let avatar: String?
    public let ttl: UInt32?
    public let visibility: String?
    public let history: String?
    public let slowSeconds: UInt32?
    public let isClosed: Bool?
    /// Whether a later event has replaced `name` and `avatar`, so that their values in this event are no longer known.
    @OrEmpty public var isReplaced: Bool

    /// The members whom the event is about.
    var subjects: [UserID] { added + removed + roles.keys.compactMap { UserID($0) } }

    /// Whether this event removes the name and the avatar from all earlier events of the conversation.
    var replacesNames: Bool {
        kind == "conversation" && (changed.isEmpty || changed.contains("name") || changed.contains("avatar"))
    }

    /// This event as the history returns it once a later event has replaced its name and avatar.
    var replaced: StoredEvent {
        func ifChanged<Value>(_ field: String, _ value: Value?) -> Value? { changed.contains(field) ? value : nil }
        return StoredEvent(
            id: id, seq: seq, sender: sender, sentAt: sentAt, kind: kind, added: [], removed: [], roles: [:],
            changed: changed, name: nil, avatar: nil, ttl: ifChanged("ttl", ttl),
            visibility: ifChanged("visibility", visibility), history: ifChanged("history", history),
            slowSeconds: ifChanged("slow_seconds", slowSeconds), isClosed: ifChanged("closed", isClosed),
            isReplaced: true)
    }

    private enum CodingKeys: String, CodingKey {
        case id, seq, kind, added, removed, roles, changed, name, avatar, ttl, visibility, history, isClosed = "closed"
        case sender = "sender_id", sentAt = "sent_at", slowSeconds = "slow_seconds", isReplaced = "replaced"
    }
}
