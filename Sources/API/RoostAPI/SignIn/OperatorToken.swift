package import RoostNode

/// The token that gives an operator access to the admin port after a login at an identity provider. The operator holds
/// it in encrypted form. It needs no stored account, so it works even when the cluster has lost its majority.
///
/// A single token cannot be revoked, except by removing the entry of the configuration that admitted its operator.
package struct OperatorToken: Codable, Equatable, Sendable {
    /// How long a token is valid, in seconds.
    package static let lifetime: Int64 = 8 * 3_600

    /// The operator's name, for the audit log.
    let username: String
    private let issuer: String
    /// The claim of the ID token that matched the setting `login.operators`. `value` is the matching value.
    private let claim: String
    private let value: String
    /// When the token expires, in seconds since 1970.
    private let expires: Int64

    /// Creates a token from the provider's ID token. Returns nil if the ID token is not an operator's.
    package init?(_ username: String, holding token: ProviderToken, of issuer: AuthConfig.Issuer, now: Int64) {
        let operators: [String: [String]] = issuer.login?.operators ?? [:]
        // The `email` claim counts only if it is verified, because many providers let users enter any address.
        let claims: [String] = operators.keys.sorted().filter { $0 != "email" || token.isEmailVerified == true }
        let held: [(claim: String, value: String)] = claims.flatMap { claim in
            token.values(of: claim).map { (claim, $0) }
        }
        guard let match = held.first(where: { operators[$0.claim]?.contains($0.value) == true }) else { return nil }
        self.username = username
        self.issuer = issuer.name
        claim = match.claim
        value = match.value
        expires = now + Self.lifetime
    }

    /// Returns whether the token is still valid. A token ends early when its claim and value are removed from
    /// `login.operators`.
    func isValid(in auth: AuthConfig, now: Int64) -> Bool {
        now < expires && auth.issuers.first { $0.name == issuer }?.login?.operators[claim]?.contains(value) == true
    }
}

extension AuthConfig {
    var hasOperators: Bool { issuers.contains { $0.login?.operators.isEmpty == false } }
}

extension NodeService {
    /// Returns the name of the operator whose encrypted token is `text`, or nil if the text is not a valid token.
    func operatorName(of text: String?) async -> String? {
        guard configuration.auth.hasOperators, let text,
            let token: OperatorToken = await unseal(text, for: .operatorToken)
        else { return nil }
        return token.isValid(in: configuration.auth, now: wall() / 1_000_000) ? token.username : nil
    }
}
