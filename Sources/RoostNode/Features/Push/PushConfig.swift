/// The section `push` of `cluster.json`.
package struct PushConfig: Sendable, Equatable {
    /// How much a push tells.
    package enum Content: String, Sendable {
        case text
        /// Who has written, and where.
        case names
        case ids
    }

    package struct APNs: Sendable, Equatable {
        package var keyFile: String
        package var keyID: String
        package var teamID: String
        /// The app's bundle id.
        package var topic: String
        /// In place of both of Apple's addresses.
        package var url: String?
        package init(keyFile: String, keyID: String, teamID: String, topic: String, url: String?) {
            self.keyFile = keyFile
            self.keyID = keyID
            self.teamID = teamID
            self.topic = topic
            self.url = url
        }
    }

    package struct FCM: Sendable, Equatable {
        package var accountFile: String
        package var url: String?
        package init(accountFile: String, url: String?) {
            self.accountFile = accountFile
            self.url = url
        }
    }

    /// How push services can reach the operator (RFC 8292, section 2.1). Some refuse a push without it.
    package var contact = "mailto:postmaster@example.com"
    /// Whether Web Push endpoints may be on private networks, and without TLS.
    package var allowsPrivate = false
    /// The same for these hosts alone.
    package var allowedHosts: AllowedHosts = AllowedHosts()
    package var content = Content.text
    package var apns: APNs?
    package var fcm: FCM?
    package init() {}
}
