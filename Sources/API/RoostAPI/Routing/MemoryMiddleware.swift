internal import NIOConcurrencyHelpers
internal import NIOCore
package import RoostCore
package import RoostHTTPServer
internal import RoostNode
internal import RoostSystem

/// Reads the body once earlier middleware has accepted the head, and limits the memory of each user's bodies and
/// responses.
struct MemoryMiddleware: Middleware {
    let node: any NodeService
    /// The largest body.
    let maxBytes: Int
    /// Nil if the other limits already bound the memory.
    var memory: CallMemory?
    /// The paths that take larger bodies, by their beginning.
    var larger: (prefix: String, maxBytes: Int)?

    func handle(_ request: Request, next: @escaping Handler) async throws -> Response {
        guard request.kind != .streaming else { return try await next(request) }
        var request = request
        let isRead = request.isRead
        if !isRead {
            let maxBytes = larger.flatMap { request.path.hasPrefix($0.prefix) ? $0.maxBytes : nil } ?? maxBytes
            try hold(min(request.stream.length ?? maxBytes, maxBytes), request)
            request.body = try await request.stream.read(atMost: maxBytes)
        }
        let response = try await node.withinHTTPTimeout { [request] in try await next(request) }
        // Never refuse the response to a change that has already been made.
        if isRead { try hold(response.body.readableBytes, request) }
        return response
    }

    /// Replaces the call's previous reservation.
    private func hold(_ bytes: Int, _ request: Request) throws(Problem) {
        guard let memory, let user = request.authenticated?.user else { return }
        request.held.set(nil)
        request.held.set(try memory.take(bytes, for: user))
    }
}

/// The memory budget for all bodies and responses at this node.
package final class CallMemory: Sendable {
    /// Up to this size is not counted: it is part of a connection's basic cost.
    private static let free = 8_192

    private let budget: NIOLockedValueBox<SharedBudget<UserID>>

    package init(_ total: Int, maxShare: Int = .max) {
        budget = NIOLockedValueBox(SharedBudget(total, maxShare: maxShare))
    }

    /// A reservation, released on deinit.
    package final class Share: Sendable {
        private let memory: CallMemory
        private let bytes: Int
        private let user: UserID

        fileprivate init(_ memory: CallMemory, _ bytes: Int, _ user: UserID) {
            (self.memory, self.bytes, self.user) = (memory, bytes, user)
        }

        deinit { memory.budget.withLockedValue { $0.giveBack(bytes, of: user) } }
    }

    /// - Throws: 429 where the user has their share already.
    package func take(_ bytes: Int, for user: UserID) throws(Problem) -> Share? {
        guard bytes > Self.free else { return nil }
        guard budget.withLockedValue({ $0.take(bytes, for: user) }) else {
            throw .rateLimited("too much at once: read the answers to other calls first")
        }
        return Share(self, bytes, user)
    }
}
