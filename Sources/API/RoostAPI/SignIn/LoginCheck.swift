package import RoostNode

/// Checks that each identity provider with a login responds, has signing keys that Roost can use, and accepts the
/// client secret. The check signs nobody in.
package struct LoginCheck: Sendable {
    package var finding: String
    /// What the operator should do about the finding. It is nil if all is well.
    package var remedy: String?

    package static func run(
        _ config: ClusterConfig, by outbound: any OutboundHTTP = OutboundClient()
    ) async -> [LoginCheck] {
        var checks: [LoginCheck] = []
        for issuer in config.auth.issuers where issuer.login != nil {
            do {
                try await check(issuer, in: config, by: outbound)
                let urls = LoginPage.chatAddresses(in: config).joined(separator: ", ")
                checks.append(LoginCheck(finding: "\(issuer.name): the provider answers. It must allow \(urls)"))
            } catch {
                let remedy = "Nobody can sign in with it. Check the provider, and this issuer in auth.issuers."
                checks.append(LoginCheck(finding: "\(issuer.name): \(error)", remedy: remedy))
            }
        }
        return checks
    }

    private static func check(
        _ issuer: AuthConfig.Issuer, in config: ClusterConfig, by outbound: any OutboundHTTP
    ) async throws {
        let timeout = config.providerTimeoutMilliseconds
        let metadata = try await ProviderMetadata.fetch(of: issuer.issuer, by: outbound, timeoutMilliseconds: timeout)
        let keys = try await IdentityProvider.keys(of: issuer, by: outbound, timeoutMilliseconds: timeout) { metadata }
        guard !keys.isEmpty else {
            throw LoginFailure.misconfigured("the provider has no key for \(issuer.algorithms.joined(separator: ", "))")
        }
        guard let login = issuer.login, let url = LoginPage.chatAddresses(in: config).first else { return }
        var generator = SystemRandomNumberGenerator()
        let ticket = LoginTicket(issuer: issuer.name, returnAddress: url, now: 0, using: &generator)
        let exchange = TokenExchange(login: login, provider: metadata, outbound: outbound, timeoutMilliseconds: timeout)
        // A provider authenticates the client before it checks the authorization code, so redeeming a made-up code
        // shows whether it accepts the client secret.
        do throws(LoginFailure) { _ = try await exchange.redeem(ticket.state, of: ticket) } catch {
            if error == TokenExchange.clientRefused { throw error }
        }
    }
}
