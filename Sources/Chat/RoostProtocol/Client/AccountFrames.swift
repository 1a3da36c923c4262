/// Tells a session that the team's settings have changed.
package struct TeamFrame: TextFrame, Sendable {
    package init() {}

    package var op: String { "team" }
    package func writeFields(to json: inout JSONText) {}
}

/// Why a token has ended before its expiry. The device then removes what it has stored.
package enum SignOutReason: String, Sendable {
    /// The account is disabled or deleted.
    case disabled
    /// The device has been removed.
    case removed
    /// The token has been ended in another way. The device keeps its unsent messages.
    case revoked
}

/// Tells a session why it ends. The server gives the same reason when it refuses a request or a new session.
package struct SignedOutFrame: TextFrame, Sendable {
    private let reason: SignOutReason

    package init(_ reason: SignOutReason) { self.reason = reason }

    package var op: String { "signed_out" }
    package func writeFields(to json: inout JSONText) { json.field("reason", reason.rawValue) }
}
