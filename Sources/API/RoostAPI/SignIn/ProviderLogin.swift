internal import Logging
internal import NIOHTTP1
internal import RoostHTTPServer
internal import RoostNode
internal import RoostProtocol

/// Begins and finishes OpenID Connect logins at identity providers, for either the chat or the dashboard. `LoginTicket`
/// holds the state between the two steps, and checks what the provider returns.
struct ProviderLogin: Sendable {
    /// The result of a successful login: the user whom the provider has authenticated, and the ID token that proves it.
    struct Outcome {
        let issuer: AuthConfig.Issuer
        let token: ProviderToken
        let identity: ProviderToken.Identity
    }

    let page: LoginPage
    let services: Services

    private var node: any NodeService { services.node }

    func begin(_ request: Request) async throws -> Response {
        let body = try request.json()
        let (provider, login) = try provider(named: body.required("issuer"))
        var generator = SystemRandomNumberGenerator()
        let ticket = LoginTicket(
            issuer: provider.issuer.name, returnAddress: try body.required("redirect_uri"),
            now: node.wall() / 1_000_000, using: &generator)
        let prompt: String? = try body.optional("prompt")
        guard [nil, "none", "login", "select_account"].contains(prompt) else {
            throw Problem.invalid("prompt must be none, login or select_account")
        }
        let url: String
        do throws(LoginFailure) {
            try page.check(returnAddress: ticket.returnAddress, in: node.configuration)
            url = ticket.authorizationURL(for: login, at: try await provider.discovery.current(), prompt: prompt)
        } catch {
            throw error.problem
        }
        let sealed = try await node.seal(ticket, for: page.ticketPurpose)
        return .object {
            $0.field("url", url)
            $0.field("ticket", sealed)
        }
    }

    func finish(_ request: Request) async throws -> Outcome {
        try services.limits.admitLogin(from: request.address)
        let body = try request.json()
        let sealed: String = try body.required("ticket")
        let url: String = try body.required("url")
        guard let ticket: LoginTicket = await node.unseal(sealed, for: page.ticketPurpose),
            node.wall() / 1_000_000 < ticket.expires
        else { throw LoginFailure.expired.problem }
        let (provider, login) = try provider(named: ticket.issuer)
        let metadata: ProviderMetadata
        // This failure is not logged here, because `ProviderDiscovery` has logged it already.
        do { metadata = try await provider.discovery.recent() } catch { throw error.problem }
        do throws(LoginFailure) {
            let code = try ticket.code(in: url, from: provider.issuer.issuer, metadata)
            let exchange = TokenExchange(
                login: login, provider: metadata, outbound: services.outbound,
                timeoutMilliseconds: node.configuration.providerTimeoutMilliseconds)
            let tokens: TokenExchange.Tokens = try await provider.redeem(code, of: ticket, by: exchange)
            let token = try await completed(tokens, of: provider.issuer, by: exchange)
            let identity = try ticket.identity(in: token, by: provider.issuer, login, now: Double(node.wall()) / 1e6)
            try await verifySignature(of: token, by: provider)
            return Outcome(issuer: provider.issuer, token: token, identity: identity)
        } catch {
            error.log(of: provider.issuer, to: services.logger)
            throw error.problem
        }
    }

    /// Returns the ID token, and adds the claims from the provider's UserInfo endpoint if the token lacks any that are
    /// needed. Some providers put only `sub` into the ID token.
    private func completed(
        _ tokens: TokenExchange.Tokens, of issuer: AuthConfig.Issuer, by exchange: TokenExchange
    ) async throws(LoginFailure) -> ProviderToken {
        var token = tokens.identity
        let wanted: [String] = page == .chat ? [issuer.nameClaim] : Array(exchange.login.operators.keys)
        guard (wanted + [issuer.userClaim]).contains(where: { token.values(of: $0).isEmpty }) else { return token }
        do {
            token.userInfo = try await exchange.userInfo(for: tokens) ?? JSONBody()
        } catch {
            guard token.has(issuer.userClaim) else { throw error }
            services.logger.warning("a login with the issuer \(issuer.name) has only its ID token's claims: \(error)")
        }
        return token
    }

    private func verifySignature(of token: ProviderToken, by provider: IdentityProvider) async throws(LoginFailure) {
        do { try await provider.verifySignature(of: token) } catch {
            throw error.status.code == 401 ? .invalidToken(error.detail) : .unreachable(error.detail)
        }
    }

    private func provider(named name: String) throws(Problem) -> (IdentityProvider, AuthConfig.Login) {
        guard let provider = services.authenticator.providers.first(where: { $0.issuer.name == name }),
            let login = provider.issuer.login
        else { throw Problem(.notFound, "unknown_issuer", "no issuer of this name has a login in auth.issuers") }
        return (provider, login)
    }
}
