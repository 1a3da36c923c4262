/// The section `push` of `cluster.json`.
package struct PushConfig: Sendable, Equatable {
    /// How much of a message a push notification contains.
    package enum Content: String, Sendable {
        case text
        /// The notification says who has written and in which conversation, but has no text.
        case names
        case ids
    }

    package struct APNs: Sendable, Equatable {
        package var keyFile: String
        package var keyID: String
        package var teamID: String
        /// The app's bundle id.
        package var topic: String
        /// A URL that replaces both Apple's production URL and its sandbox URL.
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

    /// The contact at which push services can reach the operator (RFC 8292, section 2.1). Some services refuse a push
    /// without it.
    package var contact = "mailto:postmaster@example.com"
    /// Whether Web Push endpoints may be on private networks, and without TLS.
    package var allowsPrivate = false
    /// The hosts whose Web Push endpoints may be private and without TLS even if `allowsPrivate` is false.
    package var allowedHosts: AllowedHosts = AllowedHosts()
    package var content = Content.text
    package var apns: APNs?
    package var fcm: FCM?
    package init() {}
}
