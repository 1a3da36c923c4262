public import RoostModel

/// The user's own profile.
public struct Profile: Sendable, Equatable, Decodable {
    public let user: User
    public let meta: JSONValue?
    public let role: String
    public let hidesReceipts: Bool
    public let isQuiet: Bool
    /// The end of a pause, in UNIX seconds.
    public let quietUntil: Double?
    public let quietHours: QuietHours?
    /// It applies to conversations without a level of their own.
    public let notify: NotifyLevel
    /// It is nil without a second factor.
    public let recoveryCodesLeft: Int?

    public var hasSecondFactor: Bool { recoveryCodesLeft != nil }

    private enum Keys: String, CodingKey {
        case meta, role, hidesReceipts = "hide_receipts", quiet, quietUntil = "quiet_until", quietHours = "quiet_hours"
        case recoveryCodesLeft = "recovery_codes_left", notify
    }
    public init(from decoder: any Decoder) throws {
        let values = try decoder.container(keyedBy: Keys.self)
        user = try User(from: decoder)
        meta = try values.decodeIfPresent(JSONValue.self, forKey: .meta)
        role = try values.decode(String.self, forKey: .role)
        hidesReceipts = try values.decode(Bool.self, forKey: .hidesReceipts)
        isQuiet = try values.decodeIfPresent(Bool.self, forKey: .quiet) ?? false
        quietUntil = try values.decodeIfPresent(Double.self, forKey: .quietUntil)
        quietHours = try values.decodeIfPresent(QuietHours.self, forKey: .quietHours)
        notify = try NotifyLevel(name: values.decodeIfPresent(String.self, forKey: .notify) ?? "") ?? .all
        recoveryCodesLeft = try values.decodeIfPresent(Int.self, forKey: .recoveryCodesLeft)
    }
}

/// A part of the list of people.
public struct PeoplePage: Sendable, Equatable, Decodable {
    public let users: [User]
    /// Nil on the last page.
    public let nextCursor: String?
    /// Some people could not be read just now.
    @OrEmpty public var isIncomplete: Bool

    private enum CodingKeys: String, CodingKey { case users, nextCursor = "next_cursor", isIncomplete = "incomplete" }
}

/// One user's reactions to a message.
public struct Reaction: Sendable, Equatable, Decodable {
    public let user: User
    public let emoji: [String]

    private enum Keys: CodingKey { case emoji }
    public init(from decoder: any Decoder) throws {
        user = try User(from: decoder)
        emoji = try decoder.container(keyedBy: Keys.self).decode([String].self, forKey: .emoji)
    }
}

/// A member who has received a message.
public struct Receipt: Sendable, Equatable, Decodable {
    public let user: User
    public let hasRead: Bool

    private enum Keys: CodingKey { case read }
    public init(from decoder: any Decoder) throws {
        user = try User(from: decoder)
        hasRead = try decoder.container(keyedBy: Keys.self).decode(Bool.self, forKey: .read)
    }
}

/// `nextCursor` asks for the next page, and is nil at the end.
public struct ReceiptPage: Sendable, Equatable, Decodable {
    public let receipts: [Receipt]
    public let nextCursor: String?

    private enum CodingKeys: String, CodingKey { case receipts, nextCursor = "next_cursor" }
}

/// Newest first. `nextCursor` asks for older messages, and is nil at the end.
public struct SearchResults: Sendable, Equatable, Decodable {
    public let messages: [StoredMessage]
    public let nextCursor: String?
    private let incomplete: Bool?

    /// Some conversations could not be searched just now.
    public var isIncomplete: Bool { incomplete == true }

    private enum CodingKeys: String, CodingKey { case messages, incomplete, nextCursor = "next_cursor" }
}
