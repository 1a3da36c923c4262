public import RoostModel

/// What `timeline` gives.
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

/// A change of a conversation or of its members, as history gives it.
public struct StoredEvent: Sendable, Equatable, Codable {
    public let id: MessageID
    public let seq: UInt64
    /// All zeros for an operator. Those who join by themselves are the sender.
    public let sender: UserID
    /// UNIX seconds.
    public let sentAt: Double
    /// `members` or `conversation`.
    public let kind: String

    @OrEmpty public var added: [UserID]
    @OrEmpty public var removed: [UserID]
    /// The roles that changed, by user id.
    @OrEmpty public var roles: [String: String]

    /// Which of `name`, `avatar`, `ttl`, `visibility`, `history` and `slow_seconds` changed. Empty if 1.0 stored it.
    @OrEmpty public var changed: [String]
    public let name: String?
    public let avatar: String?
    public let ttl: UInt32?
    public let visibility: String?
    public let history: String?
    public let slowSeconds: UInt32?
    /// `name` and `avatar` were replaced since, and are unknown.
    @OrEmpty public var isReplaced: Bool

    /// The members whom it is about.
    var subjects: [UserID] { added + removed + roles.keys.compactMap { UserID($0) } }

    /// Whether it takes the name and the avatar out of all earlier changes of the conversation.
    var replacesNames: Bool {
        kind == "conversation" && (changed.isEmpty || changed.contains("name") || changed.contains("avatar"))
    }

    /// This change of the conversation as history gives it once a later one has replaced its name and avatar.
    var replaced: StoredEvent {
        func ifChanged<Value>(_ field: String, _ value: Value?) -> Value? { changed.contains(field) ? value : nil }
        return StoredEvent(
            id: id, seq: seq, sender: sender, sentAt: sentAt, kind: kind, added: [], removed: [], roles: [:],
            changed: changed, name: nil, avatar: nil, ttl: ifChanged("ttl", ttl),
            visibility: ifChanged("visibility", visibility), history: ifChanged("history", history),
            slowSeconds: ifChanged("slow_seconds", slowSeconds), isReplaced: true)
    }

    private enum CodingKeys: String, CodingKey {
        case id, seq, kind, added, removed, roles, changed, name, avatar, ttl, visibility, history
        case sender = "sender_id", sentAt = "sent_at", slowSeconds = "slow_seconds", isReplaced = "replaced"
    }
}
