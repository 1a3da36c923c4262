import NIOConcurrencyHelpers

@testable import RoostAPI

/// The world outside the cluster, as a test scripts it.
final class FakeOutbound: OutboundHTTP {
    private let answer: @Sendable (OutboundRequest) async throws -> OutboundResponse
    private let seen = NIOLockedValueBox<[OutboundRequest]>([])

    init(_ answer: @escaping @Sendable (OutboundRequest) async throws -> OutboundResponse) { self.answer = answer }

    var requests: [OutboundRequest] { seen.withLockedValue { $0 } }

    func send(_ request: OutboundRequest) async throws(OutboundError) -> OutboundResponse {
        seen.withLockedValue { $0.append(request) }
        do { return try await answer(request) } catch { throw error as? OutboundError ?? .failed("\(error)") }
    }
}
