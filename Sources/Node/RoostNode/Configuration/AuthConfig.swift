package import RoostChat

/// `auth` in `cluster.json`: the ways to sign in.
package struct AuthConfig: Sendable, Equatable {
    /// An identity provider whose tokens are accepted like the cluster's own.
    package struct Issuer: Sendable, Equatable {
        package enum Keys: Sendable, Equatable {
            case jwks(url: String)
            /// More than one while a secret is being rotated.
            case secrets([String])
            /// At the `jwks_uri` of the discovery document.
            case discovered
        }

        /// Part of its users' ids, so it never changes.
        package var name: String
        /// The `iss` of its tokens.
        package var issuer: String
        package var audiences: [String]
        package var keys: Keys
        package var algorithms: [String]
        package var userClaim = "sub"
        package var nameClaim = "name"
        package var login: Login?

        package init(name: String, issuer: String, audiences: [String], keys: Keys, algorithms: [String]) {
            self.name = name
            self.issuer = issuer
            self.audiences = audiences
            self.keys = keys
            self.algorithms = algorithms
        }
    }

    /// How the built-in chat and the dashboard sign in at an issuer, as its OpenID Connect client.
    package struct Login: Sendable, Equatable {
        /// The provider's name on the button.
        package var label: String
        package var clientID: String
        /// Nil for a public client.
        package var clientSecret: String?
        package var scopes: [String] = ["openid", "profile", "email"]
        /// For each claim of the ID token, the values that make somebody an operator.
        package var operators: [String: [String]] = [:]
        /// How long a sign-in lasts. Nil stands for a day, or for the lifetime of other tokens if that is shorter.
        package var lifetimeSeconds: Int?
        /// Whether everybody whom the provider knows gets an account, even while registration is closed.
        package var admitsEverybody: Bool = false

        package init(label: String, clientID: String) {
            self.label = label
            self.clientID = clientID
        }
    }

    package var allowsPasswords = true
    package var isRegistrationOpen = true
    /// Whether registration stays closed while there is no team. A team's admins can then open it.
    package var registrationNeedsTeam: Bool = true
    /// Whether users may list everybody whom they could find by name.
    package var listsPeople: Bool = false
    /// Whether customers may find everybody, as other users can.
    package var findsStrangers: Bool = false
    package var issuers: [Issuer] = []

    package init() {}

    /// Returns whether anybody may register without an invite.
    package func isRegistrationOpen(with team: Team?) -> Bool {
        isRegistrationOpen && (team?.isRegistrationOpen ?? !registrationNeedsTeam)
    }

    /// Returns whether a user of this issuer needs an invite to get an account. An issuer without a login is the
    /// product's own back end, which decides by itself who gets in.
    package func needsInvite(from issuer: Issuer, with team: Team?) -> Bool {
        if team?.signOnNeedsInvite == true { return true }
        return issuer.login?.admitsEverybody == false && !isRegistrationOpen(with: team)
    }
}
