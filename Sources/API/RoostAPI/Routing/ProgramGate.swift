internal import NIOConcurrencyHelpers
package import NIOCore
package import RoostCore
package import RoostHTTPServer
internal import RoostNode
internal import RoostSystem

/// Applies rate and concurrency limits to the requests of programs, such as incoming hooks and agents, whose routes
/// check the credential themselves. Each credential has the same limits as one user.
package struct ProgramGate: Sendable {
    /// This many bytes of a request's body, or of a response, count as one more request against the rate limit. Reading
    /// a request's body costs far more per byte.
    private static let bytesPerRequest: (body: Int, response: Int) = (512, 4_096)

    let services: Services
    private let turns = CallGate(atOnce: 2, share: 64)

    package init(_ services: Services) { self.services = services }

    /// Runs `handle` under the credential's limits. The request's body is read only once `verify` has accepted the
    /// credential.
    /// - Parameter owner: returns the user who has created the credential. All of a user's programs share that user's
    ///   threads.
    package func run<Holder: Sendable>(
        _ request: Request, of credential: UUID128, verify: () async throws -> Holder, owner: (Holder) -> UserID,
        _ handle: (Holder, ByteBuffer) async throws -> Response
    ) async throws -> Response {
        let node = services.node
        let payer = UserID(credential)
        try await services.limits.admitCall(of: payer)
        return try await turns.run(for: payer) {
            let holder: Holder = try await node.withinHTTPTimeout(verify)
            request.credential.set(true)
            let body: ByteBuffer = try await request.stream.read(atMost: node.configuration.limits.maxHTTPBody)
            services.limits.charge(payer, calls: body.readableBytes / Self.bytesPerRequest.body)
            let response: Response = try await node.withinHTTPTimeout {
                try await services.threads.run(for: owner(holder).uuid) { try await handle(holder, body) }
            }
            services.limits.charge(payer, calls: response.body.readableBytes / Self.bytesPerRequest.response)
            return response
        }
    }
}
