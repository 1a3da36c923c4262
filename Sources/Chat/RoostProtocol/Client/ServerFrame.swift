package import NIOCore
package import RoostModel

/// A frame between a client and a node, in either direction: a JSON object that begins with `op`.
package protocol TextFrame {
    var op: String { get }
    func writeFields(to json: inout JSONText)
}

extension TextFrame {
    package var text: ByteBuffer {
        var json = JSONText()
        json.bytes.writeStaticString(#"{"op":"#)
        json.value(op)
        writeFields(to: &json)
        json.bytes.writeStaticString("}")
        return json.bytes
    }
}

/// A frame from the server, as a client reads it.
package enum ServerFrame: Sendable, Equatable {
    case welcome(WelcomeFrame)
    case caughtUp(incomplete: Bool)
    /// `message` and `changed`: then its `change` is set. The content is byte for byte as the sender wrote it.
    case message(n: UInt64, Message)
    case accepted(AcceptedFrame)
    case error(ServerError)
    case skipped(SkippedFrame)
    case presence(PresenceFrame)
    case subscribed(SubscribedFrame)
    case tokenExpiring(TokenExpiringFrame)
    case tokenAccepted(TokenAcceptedFrame)
    case signal(ServerSignal)
    /// The JSON as over HTTP; nil if the user has left it.
    case conversation(ConversationID, ByteBuffer?)
    /// A frame of a newer server: to be ignored.
    case unknown(op: String)

    /// How many levels deeper a node's frame may hold a message's content than the frame that sent it. The deepest
    /// place is the `last_message` of a conversation in an overview's list.
    static let extraDepth = 4

    /// Parses a frame. Unknown fields are ignored.
    package init(parsing text: ByteBuffer) throws(FrameError) {
        self = try JSONObject.read(text, extraDepth: Self.extraDepth, Self.read)
    }

    private static func read(_ json: JSONObject) throws(FrameError) -> Self {
        switch try json.required("op") as String {
        case "message": return try .message(n: json.required("n"), Message(json))
        case "changed": return try .message(n: json.required("n"), Message(change: json))
        case "caught_up": return .caughtUp(incomplete: try json.optional("incomplete") ?? false)
        case "accepted": return .accepted(try .init(json))
        case "error": return .error(try .init(json))
        case "welcome": return .welcome(try .init(json))
        case "skipped": return .skipped(try .init(json))
        case "subscribed": return .subscribed(try .init(json))
        case "presence": return .presence(try .init(json))
        case "token_expiring": return .tokenExpiring(try .init(json))
        case "token_accepted": return .tokenAccepted(try .init(json))
        case "conversation":
            let frame = try ConversationFrame(json)
            return .conversation(frame.conversation, frame.description)
        case let op: return try ServerSignal(op: op, json).map(Self.signal) ?? .unknown(op: op)
        }
    }
}
