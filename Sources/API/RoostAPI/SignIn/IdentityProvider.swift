internal import Foundation
internal import Logging
internal import NIOCore
internal import NIOHTTP1
internal import RoostCore
package import RoostHTTPServer
package import RoostNode

/// The keys of one issuer: fetched when they are first needed, kept fresh, and used on while the provider is down.
package actor IdentityProvider {
    /// Nanoseconds until a key that the provider has withdrawn stops working.
    private static let maxAge: UInt64 = 300_000_000_000
    /// Anybody can send tokens with unknown keys, and must not make us flood the provider.
    private static let fetchRate = RateLimit(1, perSeconds: 5, atOnce: 3)

    package nonisolated let issuer: AuthConfig.Issuer
    package nonisolated let discovery: ProviderDiscovery
    private let node: any NodeService
    private let outbound: any OutboundHTTP
    private let logger: Logger
    private var keys: [ProviderKey] = []
    private var staleAt: UInt64 = 0
    private var isDown = false
    private var fetches = TokenBucket()
    private var fetching: Task<Void, Never>?
    private var secretMethod: TokenExchange.Method?

    init(_ issuer: AuthConfig.Issuer, node: any NodeService, outbound: any OutboundHTTP, logger: Logger) {
        self.issuer = issuer
        self.node = node
        self.outbound = outbound
        self.logger = logger
        discovery = ProviderDiscovery(issuer, node: node, outbound: outbound, logger: logger)
    }

    /// Remembers how the provider takes the client's secret, so that later logins need one attempt.
    package func redeem(_ code: String, of ticket: LoginTicket, by exchange: TokenExchange) async throws(LoginFailure)
        -> TokenExchange.Tokens
    {
        let (tokens, method) = try await exchange.redeem(code, of: ticket, trying: secretMethod)
        secretMethod = method
        return tokens
    }

    /// - Throws: 401; 503 if the token may be signed with a key that cannot be fetched now.
    package func verifySignature(of token: ProviderToken) async throws(Problem) {
        let isKnown = keys.contains { $0.verifies(token) }
        if isKnown, node.now() < staleAt { return }
        // One call waits for a routine refresh, and none for a provider that is known to be down.
        let mayGoOn = isKnown && (isDown || fetching != nil)
        startFetching()
        if mayGoOn { return }
        await fetching?.value
        if keys.contains(where: { $0.verifies(token) }) { return }
        if isDown, !keys.contains(where: { $0.id == token.keyID }) {
            throw .unavailable("the keys of the issuer \(issuer.name) cannot be fetched")
        }
        throw .unauthorized("the token is not signed by a key of its issuer")
    }

    private func startFetching() {
        guard fetching == nil, let rate = Self.fetchRate, fetches.take(rate, now: node.now()) == nil else { return }
        fetching = Task {
            defer { fetching = nil }
            do {
                keys = try await fetch()
                staleAt = node.now() + Self.maxAge
                if isDown { logger.notice("the keys of the issuer \(issuer.name) can be fetched again") }
                isDown = false
            } catch {
                if !isDown { logger.warning("the keys of the issuer \(issuer.name) cannot be fetched: \(error)") }
                isDown = true
            }
        }
    }

    private func fetch() async throws -> [ProviderKey] {
        let timeout: Int = node.configuration.providerTimeoutMilliseconds
        return try await Self.keys(of: issuer, by: outbound, timeoutMilliseconds: timeout) { [discovery] in
            try await discovery.recent()
        }
    }

    package static func keys(
        of issuer: AuthConfig.Issuer, by outbound: any OutboundHTTP, timeoutMilliseconds: Int,
        metadata: @Sendable () async throws -> ProviderMetadata
    ) async throws -> [ProviderKey] {
        let url: String?
        switch issuer.keys {
        case .secrets(let secrets): return try await ProviderKey.keys(secrets: secrets)
        case .jwks(let configured): url = configured
        case .discovered: url = try await metadata().keysURL
        }
        guard let url else { throw OutboundError.failed("the discovery document has no jwks_uri") }
        // The operator chose the address, and providers often live in the same private network.
        let response = try await outbound.send(
            OutboundRequest(
                method: .GET, url: url, timeoutMilliseconds: timeoutMilliseconds, maxResponseBytes: 262_144,
                allowPrivate: true, acceptsPartialBody: true))
        guard response.isSuccess else { throw OutboundError.failed("jwks_url answers \(response.status)") }
        guard response.headers[canonicalForm: "content-encoding"].allSatisfy({ $0.lowercased() == "identity" }) else {
            throw OutboundError.failed("the answer of jwks_url is compressed despite Accept-Encoding: identity")
        }
        let json = Data(response.body.readableBytesView)
        guard let keys = try? await ProviderKey.keys(set: json, algorithms: issuer.algorithms) else {
            throw OutboundError.failed("the answer of jwks_url is not a JWK Set")
        }
        return keys
    }
}
