internal import Logging
package import RoostChat
package import RoostHTTPServer
internal import RoostModel
internal import RoostNode
internal import RoostProtocol

/// Finds out whom a bearer token speaks for: one of the cluster's own, one of an identity provider, or an API key.
/// Whether the account still accepts the token is for `AccountGate` and the user's partition to say.
package struct Authenticator: Sendable {
    /// A session that an API key has opened must show it again after so long, so that it ends if its user has become
    /// an admin, for whom the key may not act.
    private static let keySessionSeconds: Int64 = 3_600

    package let apiKeys: APIKeyCache
    package let providers: [IdentityProvider]
    private let node: any NodeService
    private let tokens: TokenAuthority
    private let accounts: AccountGate

    init(
        node: any NodeService, tokens: TokenAuthority, accounts: AccountGate, outbound: any OutboundHTTP, logger: Logger
    ) {
        self.node = node
        self.tokens = tokens
        self.accounts = accounts
        apiKeys = APIKeyCache(node: node)
        providers = node.configuration.auth.issuers.map {
            IdentityProvider($0, node: node, outbound: outbound, logger: logger)
        }
    }

    /// - Parameters:
    ///   - user: the header `Roost-As`.
    ///   - scope: what an API key needs for the call. `.read` only for a call that changes nothing.
    func caller(_ token: String, as user: String?, needing scope: APIKey.Scope, toEnrol: Bool = false)
        async throws(Problem) -> Caller
    {
        if token.hasPrefix(APIKey.prefix) { return try await caller(apiKeys.key(token), as: user, needing: scope) }
        let caller = try await verify(token, onlyReading: scope == .read)
        try await requireKey(of: caller.token)
        guard toEnrol || !caller.mustEnrol else { throw .factorRequired }
        guard user == nil else { throw .forbidden("Roost-As needs an API key") }
        return caller
    }

    /// - Throws: 401 if the token has ended with the API key that made it, or 503.
    package func requireKey(of token: TokenStamp) async throws(Problem) {
        guard token.origin.key != nil, try await !apiKeys.backs(token.origin) else { return }
        throw .signedOut(.revoked, "the API key that made this token is revoked")
    }

    func caller(_ key: APIKey, as name: String?, needing scope: APIKey.Scope) async throws(Problem) -> Caller {
        try key.require(scope)
        guard let name else { throw .missing("the header Roost-As") }
        guard let named = UsernameRules.userID(named: name),
            let (user, account) = try await accounts.account(behind: named, onlyReading: scope == .read)
        else { throw Problem(.unknownUser) }
        if account.role == .admin { try key.require(.admin) }
        guard !account.disabled else { throw .forbidden("the account is disabled") }
        let now = node.wall() / 1_000_000
        var generator = SystemRandomNumberGenerator()
        let id = TokenOrigin.apiKey(await apiKeys.tag(of: key)).id(from: .version4(using: &generator))
        let stamp = TokenStamp(
            id: id, generation: account.revocations.generation, expires: now + Self.keySessionSeconds)
        return Caller(
            user: user, role: account.role, device: nil, token: stamp, issued: Double(now),
            credential: .apiKey(key))
    }

    private func verify(_ text: String, onlyReading: Bool) async throws(Problem) -> Caller {
        if providers.isEmpty || TokenAuthority.isNamed(in: text) { return try await verifyOwn(text) }
        // A provider's signature takes too long to check on the event loop.
        return try await offLoop { () throws(Problem) in try await verifyByProvider(text, onlyReading: onlyReading) }
    }

    private func verifyOwn(_ text: String) async throws(Problem) -> Caller {
        do {
            return try await tokens.verify(text)
        } catch {
            guard error == ProviderToken.expired else { throw error }
            // A device that was signed out must learn that, even if it comes back after its token has expired.
            let caller = try await tokens.verify(text, evenExpired: true)
            do throws(Problem) {
                _ = try await accounts.check(caller, onlyReading: true)
                try await requireKey(of: caller.token)
            } catch {
                if error.reason != nil { throw error }
            }
            throw ProviderToken.expired
        }
    }

    private func verifyByProvider(_ text: String, onlyReading: Bool) async throws(Problem) -> Caller {
        guard let token = ProviderToken(text), token.issuer != TokenAuthority.issuer else {
            return try await tokens.verify(text)
        }
        guard let provider = providers.first(where: { $0.issuer.issuer == token.issuer }) else {
            throw .unauthorized("the token's iss is not among auth.issuers")
        }
        let identity = try token.identity(by: provider.issuer, now: Double(node.wall()) / 1e6)
        try await provider.verifySignature(of: token)
        var caller: Caller = identity.caller
        let found = try await accounts.account(behind: caller.user, onlyReading: onlyReading)
        if found == nil { try await node.createAccount(for: identity, of: provider.issuer, offering: nil) }
        caller.user = found?.user ?? caller.user
        if found?.1.disabled != true {
            try await node.requireOwner(identity, of: caller.user, found?.1.signOn ?? SignOn())
        }
        return caller
    }
}
