/// Tells a session that the team's settings have changed.
package struct TeamFrame: TextFrame, Sendable {
    package init() {}

    package var op: String { "team" }
    package func writeFields(to json: inout JSONText) {}
}

/// Tells a session that its account is disabled or deleted, so that the device removes what it has stored.
package struct SignedOutFrame: TextFrame, Sendable {
    /// The value of the frame's `reason`. The server gives the same reason when it refuses a request or a new session
    /// of such an account.
    package static let reason: String = "disabled"

    package init() {}

    package var op: String { "signed_out" }
    package func writeFields(to json: inout JSONText) { json.field("reason", Self.reason) }
}
