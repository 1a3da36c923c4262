/// `auth` in `cluster.json`: the ways to sign in.
package struct AuthConfig: Sendable, Equatable {
    /// An identity provider whose tokens are accepted like the cluster's own.
    package struct Issuer: Sendable, Equatable {
        package enum Keys: Sendable, Equatable {
            case jwks(url: String)
            /// More than one while a secret is being rotated.
            case secrets([String])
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

        package init(name: String, issuer: String, audiences: [String], keys: Keys, algorithms: [String]) {
            self.name = name
            self.issuer = issuer
            self.audiences = audiences
            self.keys = keys
            self.algorithms = algorithms
        }
    }

    package var allowsPasswords = true
    package var isRegistrationOpen = true
    /// Whether users may list everybody whom they could find by name.
    package var listsPeople: Bool = false
    package var issuers: [Issuer] = []

    package init() {}
}
