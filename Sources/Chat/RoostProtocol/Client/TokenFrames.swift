package import RoostModel

/// A new token for a session whose own is about to expire; of the same user.
package struct ClientToken: ClientOperation, Sendable, Equatable {
    /// Bytes of a token. One of Entra ID with its 200 groups has 12 kB.
    package static let maxLength = 16_384

    /// Comes back in the answer.
    package var id: MessageID?
    package var token: String
    package init(id: MessageID? = nil, token: String) {
        self.id = id
        self.token = token
    }

    static var ops: [String] { ["token"] }
    var frame: ClientFrame { .token(self) }

    init(_ json: JSONObject, _ input: ClientInput) throws(FrameError) {
        id = json.readableID
        token = try json.required("token", "a string of at most \(Self.maxLength) bytes") {
            $0.string(upTo: Self.maxLength)
        }
    }

    package func writeFields(to json: inout JSONText) {
        json.field("id", ifPresent: id)
        json.field("token", token)
    }

}

/// The session ends with its token, at `expiresAt`, unless the client sends another.
package struct TokenExpiringFrame: TextFrame, Sendable, Equatable {
    /// UNIX seconds.
    package var expiresAt: Int64
    /// Milliseconds until then.
    package var expiresIn: UInt64
    package init(expiresAt: Int64, expiresIn: UInt64) {
        self.expiresAt = expiresAt
        self.expiresIn = expiresIn
    }

    package var op: String { "token_expiring" }

    init(_ json: JSONObject) throws(FrameError) {
        expiresAt = try json.required("expires_at")
        expiresIn = try json.required("expires_in_ms")
    }

    package func writeFields(to json: inout JSONText) {
        json.field("expires_at", expiresAt)
        json.field("expires_in_ms", expiresIn)
    }
}

/// The session continues with the new token.
package struct TokenAcceptedFrame: TextFrame, Sendable, Equatable {
    /// UNIX seconds.
    package var expiresAt: Int64
    package var id: MessageID?
    package init(expiresAt: Int64, id: MessageID? = nil) {
        self.expiresAt = expiresAt
        self.id = id
    }

    package var op: String { "token_accepted" }

    init(_ json: JSONObject) throws(FrameError) {
        expiresAt = try json.required("expires_at")
        id = try json.optional("id")
    }

    package func writeFields(to json: inout JSONText) {
        json.field("expires_at", expiresAt)
        json.field("id", ifPresent: id)
    }
}
