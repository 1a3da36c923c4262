internal import AsyncHTTPClient
internal import Foundation
internal import NIOConcurrencyHelpers
internal import NIOCore
internal import NIOPosix

/// Connections to other servers. The library remembers each origin that it has ever called, and users choose some of
/// them, so its client is replaced once it has seen too many.
final class OutboundPool: Sendable {
    static let maxOrigins = 1_024

    /// Keeps a client running: one that was replaced ends with its last call.
    final class Lease: Sendable {
        let client: HTTPClient
        init(_ client: HTTPClient) { self.client = client }
        deinit { client.shutdown().whenComplete { _ in } }
    }

    private let group = MultiThreadedEventLoopGroup(numberOfThreads: 1)
    private let configuration: HTTPClient.Configuration
    private let state = NIOLockedValueBox<(lease: Lease?, origins: Set<String>)>((nil, []))

    init(allowPrivate: Bool) {
        var configuration = HTTPClient.Configuration()
        configuration.redirectConfiguration = .disallow
        configuration.connectionPool.retryConnectionEstablishment = false
        configuration.connectionPool.concurrentHTTP1ConnectionsPerHostSoftLimit = 256
        configuration.httpVersion = .http1Only
        if !allowPrivate {
            // Runs before a connection carries its first request. It judges the address that the socket really has, so
            // a name that resolves differently the second time (DNS rebinding) gains nothing.
            configuration.http1_1ConnectionDebugInitializer = { channel in
                let address = ClientAddress(channel.remoteAddress)
                if address.isPublic { return channel.eventLoop.makeSucceededVoidFuture() }
                channel.close(promise: nil)
                return channel.eventLoop.makeFailedFuture(OutboundError.privateAddress(address.text))
            }
        }
        self.configuration = configuration
    }

    func lease(for url: String) -> Lease {
        let parsed = URL(string: url)
        let origin = "\(parsed?.scheme ?? "") \(parsed?.host ?? "") \(parsed?.port ?? 0)"
        return state.withLockedValue { state in
            state.origins.insert(origin)
            if let lease = state.lease, state.origins.count <= Self.maxOrigins { return lease }
            let lease = Lease(HTTPClient(eventLoopGroup: group, configuration: configuration))
            state = (lease, [origin])
            return lease
        }
    }
}
