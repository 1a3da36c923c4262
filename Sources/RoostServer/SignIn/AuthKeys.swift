internal import RoostNode

/// The keys of `auth`.
enum AuthKeys {
    /// RFC 7518, section 3.2. A short secret can be guessed offline from any token.
    private static let minSecretBytes = 32

    static func read(_ value: ConfigValue) throws(ConfigError) -> AuthConfig {
        var section = try ConfigSection(value, path: "auth")
        var auth = AuthConfig()
        let passwords = try section.optionalBool("passwords") ?? true
        auth.allowsPasswords = passwords
        switch try section.optionalString("registration") {
        case nil, "open": auth.isRegistrationOpen = passwords
        case "closed": auth.isRegistrationOpen = false
        default: throw section.failure("registration", "must be \"open\" or \"closed\"")
        }
        guard case .array(let issuers) = section.take("issuers") ?? .array([]) else {
            throw section.failure("issuers", "must be an array")
        }
        for (index, value) in issuers.enumerated() {
            var section = try ConfigSection(value, path: "auth.issuers[\(index)]")
            auth.issuers.append(try issuer(&section, besides: auth.issuers))
        }
        try section.finish()
        return auth
    }

    private static func issuer(
        _ section: inout ConfigSection, besides others: [AuthConfig.Issuer]
    ) throws(ConfigError) -> AuthConfig.Issuer {
        let name = try section.string("name")
        guard ConfigFile.isName(name) else { throw section.failure("name", ConfigFile.nameRule) }
        if others.contains(where: { $0.name == name }) { throw section.failure("name", "another issuer has this name") }
        let iss = try section.string("issuer")
        guard !iss.isEmpty, iss != TokenAuthority.issuer, !others.contains(where: { $0.issuer == iss }) else {
            throw section.failure("issuer", "must be the iss of its tokens: not \"roost\", nor that of another issuer")
        }
        guard let audiences = try list("audience", &section) else { throw section.failure("audience", "is missing") }
        let keys = try keys(&section)
        var algorithms = try list("algorithms", &section) ?? ["RS256", "ES256", "EdDSA"]
        let hasSecret = if case .secrets = keys { true } else { false }
        let possible = hasSecret ? [ProviderKey.secretAlgorithm] : ProviderKey.publicAlgorithms
        guard algorithms.allSatisfy((possible + ProviderKey.publicAlgorithms).contains) else {
            throw section.failure("algorithms", "this kind of key works with \(possible.joined(separator: ", ")) only")
        }
        if hasSecret { algorithms = possible }
        var issuer = AuthConfig.Issuer(
            name: name, issuer: iss, audiences: audiences, keys: keys, algorithms: algorithms)
        issuer.userClaim = try section.optionalString("user_claim") ?? issuer.userClaim
        issuer.nameClaim = try section.optionalString("name_claim") ?? issuer.nameClaim
        try section.finish()
        return issuer
    }

    private static func keys(_ section: inout ConfigSection) throws(ConfigError) -> AuthConfig.Issuer.Keys {
        switch (try section.optionalString("jwks_url"), try list("secret", &section)) {
        case (let url?, nil):
            do { try OutboundClient.check(url, allowPrivate: true) } catch {
                throw section.failure("jwks_url", error.description)
            }
            return .jwks(url: url)
        case (nil, let secrets?):
            guard secrets.allSatisfy({ $0.utf8.count >= minSecretBytes }) else {
                throw section.failure(
                    "secret", "must have at least \(minSecretBytes) bytes: make one with `openssl rand -hex 32`")
            }
            // Anybody could sign with a public key that is used as a secret.
            guard !secrets.contains(where: { $0.contains("-----BEGIN") }) else {
                throw section.failure("secret", "must be a shared secret, not a PEM key: use jwks_url for public keys")
            }
            return .secrets(secrets)
        default: throw ConfigError(path: section.path, reason: "needs either jwks_url or secret")
        }
    }

    private static func list(_ key: String, _ section: inout ConfigSection) throws(ConfigError) -> [String]? {
        guard let value = section.take(key) else { return nil }
        guard let texts = value.texts, !texts.isEmpty, !texts.contains("") else {
            throw section.failure(key, "must be a string or an array of strings, and not empty")
        }
        return texts
    }
}
