internal import Logging
internal import RoostNode

/// Fetches and caches the OpenID Connect discovery document of one identity provider.
package actor ProviderDiscovery {
    /// How long the outcome of a fetch is reused, in nanoseconds. Anybody can begin a login, and must not be able to
    /// flood the provider that way.
    private static let pause: UInt64 = 1_000_000_000
    /// The age in nanoseconds at which `recent` fetches the document again.
    private static let maxAge: UInt64 = 300_000_000_000

    private typealias Outcome = Result<ProviderMetadata, LoginFailure>

    private let issuer: AuthConfig.Issuer
    private let node: any NodeService
    private let outbound: any OutboundHTTP
    private let logger: Logger
    private var last: (outcome: Outcome, at: UInt64)?
    private var fetching: Task<Outcome, Never>?

    init(_ issuer: AuthConfig.Issuer, node: any NodeService, outbound: any OutboundHTTP, logger: Logger) {
        self.issuer = issuer
        self.node = node
        self.outbound = outbound
        self.logger = logger
    }

    /// Fetches the document unless that was done within the last second, so that no browser is sent to a provider that
    /// is down.
    package func current() async throws(LoginFailure) -> ProviderMetadata {
        if let last, node.now() < last.at + Self.pause { return try last.outcome.get() }
        let task: Task<Outcome, Never> = fetching ?? Task { await fetch() }
        fetching = task
        return try await task.value.get()
    }

    package func recent() async throws(LoginFailure) -> ProviderMetadata {
        if case (.success(let metadata), let at)? = last, node.now() < at + Self.maxAge { return metadata }
        return try await current()
    }

    private func fetch() async -> Outcome {
        let timeout = node.configuration.providerTimeoutMilliseconds
        let outcome: Outcome
        do {
            outcome = .success(
                try await ProviderMetadata.fetch(of: issuer.issuer, by: outbound, timeoutMilliseconds: timeout))
        } catch {
            outcome = .failure(error)
            if outcome != last?.outcome { error.log(of: issuer, to: logger) }
        }
        last = (outcome, node.now())
        fetching = nil
        return outcome
    }
}

extension ClusterConfig {
    /// The timeout of one request to an identity provider. It is half of the node's own HTTP timeout, which leaves time
    /// to tell the client what went wrong.
    package var providerTimeoutMilliseconds: Int { timing.httpTimeoutMilliseconds / 2 }
}
