package import RoostConfig
internal import RoostHTTPClient
package import RoostNode
internal import RoostSystem

/// The keys of `auth`.
package enum AuthKeys {
    /// RFC 7518, section 3.2. A short secret can be guessed offline from any token.
    private static let minSecretBytes = 32

    package static func read(_ root: ConfigSection, into config: inout ClusterConfig) throws(ConfigError) {
        config.auth = try root.confidential("auth", auth) ?? config.auth
    }

    private static func auth(_ value: ConfigValue) throws(ConfigError) -> AuthConfig {
        let section = try value.section()
        var auth = AuthConfig()
        auth.allowsPasswords = try section.take("passwords")?.bool() ?? true
        let registration = try section.take("registration")?.string(
            #"must be "open", "team" or "closed""#, ["open", "team", "closed"].contains)
        auth.isRegistrationOpen = registration != "closed" && auth.allowsPasswords
        auth.registrationNeedsTeam = registration == nil || registration == "team"
        auth.listsPeople = try section.take("list_people")?.bool() ?? false
        auth.findsStrangers = try section.take("find_strangers")?.bool() ?? false
        if let issuers = section.take("issuers") {
            guard let values = issuers.elements else { throw issuers.failure("must be an array") }
            for value in values { auth.issuers.append(try issuer(value.section(), besides: auth.issuers)) }
        }
        try section.finish()
        return auth
    }

    private static func issuer(
        _ section: ConfigSection, besides others: [AuthConfig.Issuer]
    ) throws(ConfigError) -> AuthConfig.Issuer {
        let name = try section.require("name").name()
        if others.contains(where: { $0.name == name }) { throw section.failure("name", "another issuer has this name") }
        let iss = try section.require("issuer").string()
        guard !iss.isEmpty, iss != TokenAuthority.issuer, !others.contains(where: { $0.issuer == iss }) else {
            throw section.failure("issuer", "must be the iss of its tokens: not \"roost\", nor that of another issuer")
        }
        let login: AuthConfig.Login? = try section.take("login").map(Self.login)
        if login != nil, HTTPURL(iss) == nil || iss.contains("/.well-known/") {
            throw section.failure("issuer", "must be the provider's URL for a login, without /.well-known/…")
        }
        // Without an audience, the issuer's tokens count only at the end of a login.
        let audiences = try (login == nil ? section.require("audience") : section.take("audience"))?.list() ?? []
        let keys = try keys(section, canDiscover: login != nil)
        var algorithms = try section.take("algorithms")?.list() ?? ["RS256", "ES256", "EdDSA"]
        let hasSecret = if case .secrets = keys { true } else { false }
        let possible = hasSecret ? [ProviderKey.secretAlgorithm] : ProviderKey.publicAlgorithms
        guard algorithms.allSatisfy((possible + ProviderKey.publicAlgorithms).contains) else {
            throw section.failure("algorithms", "this kind of key works with \(possible.joined(separator: ", ")) only")
        }
        if hasSecret { algorithms = possible }
        var issuer = AuthConfig.Issuer(
            name: name, issuer: iss, audiences: audiences, keys: keys, algorithms: algorithms)
        issuer.userClaim = try section.take("user_claim")?.string() ?? issuer.userClaim
        issuer.nameClaim = try section.take("name_claim")?.string() ?? issuer.nameClaim
        issuer.login = login
        try section.finish()
        return issuer
    }

    private static func login(_ value: ConfigValue) throws(ConfigError) -> AuthConfig.Login {
        let section = try value.section()
        let notEmpty = "must not be empty"
        var login = AuthConfig.Login(
            label: try section.require("label").string("must be one line of 1 to 64 characters") {
                $0.count <= 64 && DisplayName.isAllowed($0)
            }, clientID: try section.require("client_id").string(notEmpty) { !$0.isEmpty })
        login.clientSecret = try section.take("client_secret")?.string(notEmpty, isSecret: true) { !$0.isEmpty }
        if let scopes = try section.take("scopes")?.list() {
            login.scopes = ["openid"] + scopes.filter { $0 != "openid" }
        }
        if let operators = try section.take("operators")?.section() {
            for claim in operators.keys {
                let value: ConfigValue = try operators.require(claim)
                let isTrue: Bool = (try? value.bool()) == true
                login.operators[claim] = isTrue ? ["true"] : try value.list()
            }
        }
        login.lifetimeSeconds = try section.take("lifetime_seconds")?.integer(in: 60...31_536_000)
        login.admitsEverybody = try section.take("admit_everybody")?.bool() ?? false
        try section.finish()
        return login
    }

    private static func keys(_ section: ConfigSection, canDiscover: Bool) throws(ConfigError) -> AuthConfig.Issuer.Keys
    {
        switch (section.take("jwks_url"), try section.take("secret")?.list(isSecret: true)) {
        case (let url?, nil): return .jwks(url: try url.url())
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
        case (nil, nil) where canDiscover: return .discovered
        default: throw ConfigError(path: section.path, reason: "needs either jwks_url or secret")
        }
    }
}

extension ConfigValue {
    fileprivate func list(isSecret: Bool = false) throws(ConfigError) -> [String] {
        guard let texts = try texts(isSecret: isSecret), !texts.isEmpty, !texts.contains("") else {
            throw failure("must be a string or an array of strings, and not empty")
        }
        return texts
    }
}
