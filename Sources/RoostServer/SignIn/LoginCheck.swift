package import RoostNode

/// Whether the provider of a login answers, and has keys that Roost can use. Nobody is signed in.
package struct LoginCheck: Sendable {
    package var finding: String
    /// Nil if all is well.
    package var remedy: String?

    package static func run(
        _ config: ClusterConfig, by outbound: any OutboundHTTP = OutboundClient()
    ) async -> [LoginCheck] {
        var checks: [LoginCheck] = []
        for issuer in config.auth.issuers where issuer.login != nil {
            do {
                try await check(issuer, by: outbound, timeoutMilliseconds: config.providerTimeoutMilliseconds)
                let addresses: String = LoginPage.chatAddresses(in: config).joined(separator: ", ")
                checks.append(LoginCheck(finding: "\(issuer.name): the provider answers. It must allow \(addresses)"))
            } catch {
                let remedy = "Nobody can sign in with it. Check the provider, and this issuer in auth.issuers."
                checks.append(LoginCheck(finding: "\(issuer.name): \(error)", remedy: remedy))
            }
        }
        return checks
    }

    private static func check(
        _ issuer: AuthConfig.Issuer, by outbound: any OutboundHTTP, timeoutMilliseconds timeout: Int
    ) async throws {
        let metadata = try await ProviderMetadata.fetch(of: issuer.issuer, by: outbound, timeoutMilliseconds: timeout)
        let keys = try await IdentityProvider.keys(of: issuer, by: outbound, timeoutMilliseconds: timeout) { metadata }
        guard !keys.isEmpty else {
            throw LoginFailure.misconfigured("the provider has no key for \(issuer.algorithms.joined(separator: ", "))")
        }
    }
}
