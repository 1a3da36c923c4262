internal import NIOCore
public import RoostModel

/// What a client is doing right now. It is never stored or answered, and is dropped first under load.
package struct ClientSignal: ClientOperation, Sendable, Equatable {
    package enum Kind: Sendable, Equatable {
        case typing(Bool)
        /// More of a streamed message of this user. Only a refusal is answered.
        case append(TextPiece)
        /// Asks the sender of a streamed message to end it.
        case stop(seq: UInt64)
        /// Asks for the text of a streamed message again, from so many bytes on.
        case resend(seq: UInt64, offset: UInt32)
    }

    package var kind: Kind
    package var conversation: ConversationID
    package init(_ kind: Kind, in conversation: ConversationID) {
        self.kind = kind
        self.conversation = conversation
    }

    package var op: String {
        switch kind {
        case .typing: "typing"
        case .append: "append"
        case .stop: "stop"
        case .resend: "resend"
        }
    }

    static var ops: [String] { ["typing", "append", "stop", "resend"] }
    var frame: ClientFrame { .signal(self) }

    init(_ json: JSONObject, _ input: ClientInput) throws(FrameError) {
        conversation = try json.required("conversation_id")
        switch input.op {
        case "append": kind = .append(try TextPiece(json))
        case "stop": kind = .stop(seq: try json.seq("seq"))
        case "resend": kind = try .resend(seq: json.seq("seq"), offset: json.required("offset"))
        default: kind = .typing(try json.optional("on") ?? true)
        }
    }

    package func writeFields(to json: inout JSONText) {
        json.field("conversation_id", conversation)
        switch kind {
        case .typing(let isTyping): json.field("on", isTyping)
        case .append(let piece): piece.writeFields(to: &json)
        case .stop(let seq): json.field("seq", seq)
        case .resend(let seq, let offset):
            json.field("seq", seq)
            json.field("offset", offset)
        }
    }

}

/// What others are doing, as a client reads it.
public enum ServerSignal: Sendable, Equatable {
    /// Everybody else who is typing there now. Forget it after 8 s without news.
    case typing(TypingFrame)
    /// How far members have received and read a conversation by now.
    case receipts(ReceiptsFrame)
    /// The user, or somebody with whom they share a conversation, has another name or avatar.
    case user(UserFrame)
    /// These three are about streamed messages, and only for sessions that ask for those.
    case append(PieceFrame)
    case resend(ResendFrame)
    case stop(StopFrame)

    init?(op: String, _ json: JSONObject) throws(FrameError) {
        switch op {
        case "typing": self = .typing(try .init(json))
        case "receipts": self = .receipts(try .init(json))
        case "user": self = .user(try .init(json))
        case "append": self = .append(try .init(json))
        case "resend": self = .resend(try .init(json))
        case "stop": self = .stop(try .init(json))
        default: return nil
        }
    }
}

/// Who is typing, for one session. Its own user is omitted.
public struct TypingFrame: TextFrame, Sendable, Equatable {
    /// The most ids in one frame. `count` has the total.
    public static let maxUsers = 10

    public var conversation: ConversationID
    public var users: [UserID]
    public var count: Int
    public init(conversation: ConversationID, users: [UserID], count: Int? = nil) {
        self.conversation = conversation
        self.users = Array(users.prefix(Self.maxUsers))
        self.count = count ?? users.count
    }

    package var op: String { "typing" }

    init(_ json: JSONObject) throws(FrameError) {
        conversation = try json.required("conversation_id")
        users = try json.required("user_ids")
        count = try json.required("count")
    }

    package func writeFields(to json: inout JSONText) {
        json.field("conversation_id", conversation)
        json.field("user_ids", users)
        json.field("count", count)
    }
}

/// A user's profile as it is now.
public struct UserFrame: TextFrame, Sendable, Equatable {
    private var person: Person
    package init(_ person: Person) { self.person = person }

    public var user: UserID { person.user }
    public var username: String { person.username }
    public var name: String? { person.name }
    public var avatar: String? { person.avatar }
    public var about: String? { person.about }
    public var isBot: Bool { person.isBot }
    public var isDeleted: Bool { person.isDeleted }
    public var isDisabled: Bool { person.isDisabled }
    public var status: UserStatus? { person.status }
    /// Of two profiles of a user, the one with the higher revision is newer.
    public var revision: UInt64 { person.revision }

    package var op: String { "user" }

    init(_ json: JSONObject) throws(FrameError) {
        let fields = try json.required("user", "an object", \.object)
        person = try Person(
            user: fields.required("user_id"), username: fields.required("username"), name: fields["name"]?.string,
            avatar: fields["avatar"]?.string, isDeleted: fields.optional("deleted") ?? false)
        person.about = fields["about"]?.string
        person.isBot = try fields.optional("bot") ?? false
        person.isDisabled = try fields.optional("disabled") ?? false
        person.status = try (fields.optional("status") as JSONBody?).map {
            UserStatus(emoji: $0["emoji"], text: $0["text"], until: $0["until"])
        }
        person.revision = try fields.optional("revision") ?? 0
    }

    package func writeFields(to json: inout JSONText) { json.field("user", person) }
}
