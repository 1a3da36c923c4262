/// The section `calls` of `cluster.json`, which configures voice and video calls.
package struct VoiceCallConfig: Sendable, Equatable {
    /// A TURN server, which relays the media of devices that cannot reach each other directly.
    package struct Relay: Sendable, Equatable {
        package var urls: [String] = []
        /// The secret from which clients' credentials are derived. It is shared with the TURN server, and must never be
        /// shown.
        package var secret: String = ""
        /// How long the credentials that clients get are valid.
        package var ttlSeconds: Int = 14_400

        package init() {}
    }

    package var stun: [String] = []
    package var turn: Relay?
    /// Whether clients are told to send all media through the relay, which hides their IP addresses from each other.
    package var isRelayOnly: Bool = false
    /// The URL of a room on the operator's meeting server, with `{room}` in place of the room's name.
    package var groupURL: String?

    package init() {}
}
