package import NIOCore
package import RoostModel

/// Tells a client to load a conversation's messages again, because it was not sent some of their changes. Only sessions
/// that were opened with `features=state` get this frame.
package struct ReloadFrame: TextFrame, Sendable, Equatable {
    package var conversation: ConversationID
    /// The frame's delivery number, which the client must acknowledge. It is set only if the frame is sent in place of
    /// a backlog of deliveries.
    package var n: UInt64?
    package init(_ conversation: ConversationID, n: UInt64? = nil) {
        self.conversation = conversation
        self.n = n
    }

    package var op: String { "reload" }
    package func writeFields(to json: inout JSONText) {
        if let n { json.field("n", n) }
        json.field("conversation_id", conversation)
    }
}

/// The current state of a message as one user sees it. It is the content of an `updated` frame.
package enum MessageUpdate: Sendable, Equatable {
    case shown(Message)
    /// The user has deleted the message for themselves.
    case hidden(ConversationID, seq: UInt64, revision: UInt64)

    package var seq: UInt64 {
        switch self {
        case .shown(let message): message.seq
        case .hidden(_, let seq, _): seq
        }
    }

    /// The part of the frame's JSON that follows the delivery number. It is the same for all receivers, so they can
    /// share it.
    package var tail: ByteBuffer {
        var tail = JSONText()
        tail.bytes.writeStaticString(#""message":"#)
        tail.object { json in
            switch self {
            case .shown(let message): message.writeFields(to: &json)
            case .hidden(let conversation, let seq, let revision):
                json.field("conversation_id", conversation)
                json.field("seq", seq)
                json.field("revision", revision)
                json.field("hidden", true)
            }
        }
        tail.bytes.writeStaticString("}")
        return tail.bytes
    }

    fileprivate init(_ json: JSONObject) throws(FrameError) {
        guard try json.optional("hidden") == true else {
            self = .shown(try Message(json))
            return
        }
        self = try .hidden(
            json.required("conversation_id"), seq: json.required("seq"), revision: json.required("revision"))
    }
}

/// The frames that only sessions with `features=state` get, as a client parses them. `ServerFrame` treats them as
/// unknown frames.
package enum StateFrame: Sendable, Equatable {
    case updated(n: UInt64, MessageUpdate)
    case reload(ConversationID, n: UInt64?)

    /// The frame's delivery number, if the client must acknowledge the frame.
    package var n: UInt64? {
        switch self {
        case .updated(let n, _): n
        case .reload(_, let n): n
        }
    }

    /// Parses an `updated` or a `reload` frame. Returns nil for any other frame.
    package init?(parsing text: ByteBuffer) throws(FrameError) {
        guard let frame = try JSONObject.read(text, extraDepth: ServerFrame.extraDepth, Self.read) else { return nil }
        self = frame
    }

    private static func read(_ json: JSONObject) throws(FrameError) -> Self? {
        switch try json.required("op") as String {
        case "updated":
            try .updated(n: json.required("n"), MessageUpdate(json.required("message", "an object", \.object)))
        case "reload": try .reload(json.required("conversation_id"), n: json.optional("n"))
        default: nil
        }
    }
}
