package import RoostModel

/// Codes of `error` frames. Raw values are on the wire.
package enum ErrorCode: String, Sendable, Hashable, CaseIterable {
    case invalidJSON = "invalid_json"
    case missingField = "missing_field"
    case unknownOp = "unknown_op"
    case invalidField = "invalid_field"
    case unknownConversation = "unknown_conversation"
    case unknownUser = "unknown_user"
    case unknownFile = "unknown_file"
    case notMember = "not_member"
    case notAllowed = "not_allowed"
    case rejected = "rejected"
    case idReused = "id_reused"
    case tooLarge = "too_large"
    case unknownMessage = "unknown_message"
    case rateLimited = "rate_limited"
    case unavailable = "unavailable"

    /// The outcome is unknown, and sending again with the id is safe.
    package var retryable: Bool { self == .rateLimited || self == .unavailable }
}

/// Why a frame or other JSON object cannot be read. A session continues after it.
package struct FrameError: Error, Sendable, Equatable {
    package var code: ErrorCode
    /// Names the field that is wrong.
    package var detail: String
    /// The frame's own id, if it could be read.
    package var id: MessageID?

    static func missing(_ field: StaticString) -> Self { Self(code: .missingField, detail: "\(field) is missing") }
    static func duplicate(_ field: StaticString) -> Self {
        Self(code: .invalidField, detail: "duplicate field \(field)")
    }
    static func invalid(_ field: StaticString, _ expected: String) -> Self {
        Self(code: .invalidField, detail: "\(field) must be \(expected)")
    }
}

/// An `error` frame. A newer server may have codes that this library does not know.
package struct ServerError: TextFrame, Error, Sendable, Equatable {
    /// Nil for a code not known here; `codeText` has it as written.
    package var code: ErrorCode? { ErrorCode(rawValue: codeText) }
    package var codeText: String
    package var detail: String
    package var retryable: Bool
    /// How long to wait before retrying. The server varies it to spread out clients.
    package var retryAfterMilliseconds: UInt32?
    /// Nil: answers the oldest frame that had none, unless `seq` is set.
    package var id: MessageID?
    /// Set if a piece of this streamed message was dropped.
    package var conversation: ConversationID?
    package var seq: UInt64?
    /// It is set if a session is refused because its account is disabled.
    package var reason: String?
    package init(
        codeText: String, detail: String, retryable: Bool, retryAfterMilliseconds: UInt32? = nil, id: MessageID? = nil
    ) {
        self.codeText = codeText
        self.detail = detail
        self.retryable = retryable
        self.retryAfterMilliseconds = retryAfterMilliseconds
        self.id = id
    }

    package init(code: ErrorCode, detail: String, retryAfterMilliseconds: UInt32? = nil, id: MessageID? = nil) {
        self.init(
            codeText: code.rawValue, detail: detail, retryable: code.retryable,
            retryAfterMilliseconds: retryAfterMilliseconds, id: id)
    }

    package var op: String { "error" }

    init(_ json: JSONObject) throws(FrameError) {
        codeText = try json.required("code")
        detail = try json.optional("detail") ?? ""
        retryable = try json.optional("retryable") ?? false
        retryAfterMilliseconds = try json.optional("retry_after_ms")
        id = try json.optional("id")
        conversation = try json.optional("conversation_id")
        seq = try json.optional("seq")
        reason = try json.optional("reason")
    }

    package func writeFields(to json: inout JSONText) {
        json.field("code", codeText)
        json.field("detail", detail)
        json.field("retryable", retryable)
        json.field("retry_after_ms", ifPresent: retryAfterMilliseconds)
        json.field("id", ifPresent: id)
        json.field("conversation_id", ifPresent: conversation)
        json.field("seq", ifPresent: seq)
        json.field("reason", ifPresent: reason)
    }
}
