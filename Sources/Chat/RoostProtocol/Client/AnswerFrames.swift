public import RoostModel

/// Delivers the next piece of a streamed answer, which is a bot's message that arrives in pieces. Within one session,
/// the pieces of a message have no gaps.
public struct PieceFrame: TextFrame, Sendable, Equatable {
    public var conversation: ConversationID
    public var piece: TextPiece
    public init(conversation: ConversationID, piece: TextPiece) {
        self.conversation = conversation
        self.piece = piece
    }

    package var op: String { "append" }

    init(_ json: JSONObject) throws(FrameError) {
        try self.init(conversation: json.required("conversation_id"), piece: TextPiece(json))
    }

    package func writeFields(to json: inout JSONText) {
        json.field("conversation_id", conversation)
        piece.writeFields(to: &json)
    }
}

/// Asks the sender of a streamed answer to send its text again, from `offset` on.
public struct ResendFrame: TextFrame, Sendable, Equatable {
    public var conversation: ConversationID
    public var seq: UInt64
    public var offset: UInt32
    public init(conversation: ConversationID, seq: UInt64, offset: UInt32) {
        self.conversation = conversation
        self.seq = seq
        self.offset = offset
    }

    package var op: String { "resend" }

    init(_ json: JSONObject) throws(FrameError) {
        try self.init(
            conversation: json.required("conversation_id"), seq: json.seq("seq"), offset: json.required("offset"))
    }

    package func writeFields(to json: inout JSONText) {
        json.field("conversation_id", conversation)
        json.field("seq", seq)
        json.field("offset", offset)
    }
}

/// Tells the sender of a streamed answer that a reader wants it to stop.
public struct StopFrame: TextFrame, Sendable, Equatable {
    public var conversation: ConversationID
    public var seq: UInt64
    public var user: UserID
    public init(conversation: ConversationID, seq: UInt64, user: UserID) {
        self.conversation = conversation
        self.seq = seq
        self.user = user
    }

    package var op: String { "stop" }

    init(_ json: JSONObject) throws(FrameError) {
        try self.init(
            conversation: json.required("conversation_id"), seq: json.seq("seq"), user: json.required("user_id"))
    }

    package func writeFields(to json: inout JSONText) {
        json.field("conversation_id", conversation)
        json.field("seq", seq)
        json.field("user_id", user)
    }
}

extension TextPiece {
    init(_ json: JSONObject) throws(FrameError) {
        try self.init(seq: json.seq("seq"), offset: json.required("offset"), text: json.required("text"))
    }

    func writeFields(to json: inout JSONText) {
        json.field("seq", seq)
        json.field("offset", offset)
        json.field("text", text)
    }
}

extension StreamStage {
    /// Reads the stage from the JSON of a message or an edit. Returns nil if that is not part of a streamed answer.
    init?(_ json: JSONObject) throws(FrameError) {
        if try json.optional("interrupted") == true {
            self = .interrupted
        } else if try json.optional("done") == true {
            self = .done
        } else if try json.optional("streaming") == true {
            self = .open
        } else {
            return nil
        }
    }

    func writeFields(to json: inout JSONText) {
        json.field(self == .open ? "streaming" : "done", true)
        if self == .interrupted { json.field("interrupted", true) }
    }
}
