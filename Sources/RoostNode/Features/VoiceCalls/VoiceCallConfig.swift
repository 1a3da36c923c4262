/// The section `calls` of `cluster.json`.
package struct VoiceCallConfig: Sendable, Equatable {
    package struct Relay: Sendable, Equatable {
        package var urls: [String] = []
        /// It is shared with the TURN server, and must never be shown.
        package var secret: String = ""
        /// How long the credentials that clients get are valid.
        package var ttlSeconds: Int = 14_400

        package init() {}
    }

    package var stun: [String] = []
    package var turn: Relay?
    /// Clients are told to send all media through the relay, which hides their addresses from each other.
    package var isRelayOnly: Bool = false
    /// The address of a room at the operator's meeting server, with `{room}` in place of its name.
    package var groupURL: String?

    package init() {}
}
