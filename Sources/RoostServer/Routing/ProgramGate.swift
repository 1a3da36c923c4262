internal import NIOConcurrencyHelpers
package import NIOCore
package import RoostCore
internal import RoostNode

/// Admits the calls of programs whose route checks their credential itself. Each credential has the limits of one user.
package struct ProgramGate: Sendable {
    /// This many bytes of a body, or of an answer, count as one more call. Reading a body costs far more.
    private static let bytesOfACall: (body: Int, answer: Int) = (512, 4_096)

    let services: Services
    private let turns = CallGate(atOnce: 2, share: 64)

    package init(_ services: Services) { self.services = services }

    /// The body is read only once `verify` has accepted the credential.
    package func run<Holder: Sendable>(
        _ request: Request, of credential: UUID128, verify: () async throws -> Holder,
        _ handle: (Holder, ByteBuffer) async throws -> Response
    ) async throws -> Response {
        let node: any NodeService = services.node
        let payer = UserID(credential)
        try await services.limits.admitCall(of: payer)
        return try await turns.run(for: payer) {
            let holder: Holder = try await node.withinHTTPTimeout(verify)
            request.credential.set(true)
            let body: ByteBuffer = try await request.stream.read(atMost: node.configuration.limits.maxHTTPBody)
            services.limits.charge(payer, calls: body.readableBytes / Self.bytesOfACall.body)
            let response: Response = try await node.withinHTTPTimeout { try await handle(holder, body) }
            services.limits.charge(payer, calls: response.body.readableBytes / Self.bytesOfACall.answer)
            return response
        }
    }
}
