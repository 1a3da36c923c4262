internal import NIOConcurrencyHelpers
internal import NIOCore
internal import NIOHTTP1
package import RoostChat
package import RoostHTTPServer
internal import RoostModel
internal import RoostNode
internal import RoostSystem

/// The cluster's API keys as partition 0 had them less than a second ago. Without an answer, keys do not work.
package actor APIKeyCache {
    /// Nanoseconds.
    private static let lifetime: UInt64 = 800_000_000

    private let node: any NodeService
    private var keys: [APIKey] = []
    private var staleAt: UInt64 = 0
    /// Whether all nodes run Roost 2.0. Until then, a rotation cannot keep a key's tokens, so they do not name the key.
    private var isUpgraded: Bool = false
    /// Whether the keys were read during a rehearsal. They are not cached then, because a key that is revoked just
    /// before the take-over must never work.
    private var isRehearsal: Bool = false
    /// The origins that the keys are known to back, and until when. Requests read this without entering the actor.
    private let backed = NIOLockedValueBox<(origins: Set<TokenOrigin>, until: UInt64)>(([], 0))
    /// One at a time, however many callers guess.
    private var reading: Task<Bool, Never>?

    init(node: any NodeService) { self.node = node }

    /// - Throws: 401, 403 during a rehearsal, or 503.
    func key(_ secret: String) async throws(Problem) -> APIKey {
        let hash = ConstantTime.digest(secret)
        let found = try await lookUp { keys, time in
            keys.first { ConstantTime.equal($0.hash.readableBytesView, hash) && $0.isValid(at: time) }
        }
        guard let found else { throw .unauthorized("the API key is unknown, revoked or expired") }
        if isRehearsal { throw .rehearsal(refusing: "API keys") }
        return found
    }

    /// Returns the tag by which a new token names the key.
    package func tag(of key: APIKey) -> UInt64? { isUpgraded ? key.tag : nil }

    /// Returns false if a token of this origin has ended with its API key.
    /// - Throws: 503.
    package nonisolated func backs(_ origin: TokenOrigin) async throws(Problem) -> Bool {
        guard origin.key != nil else { return true }
        let now = node.now()
        if backed.withLockedValue({ now < $0.until && $0.origins.contains(origin) }) { return true }
        return try await confirm(origin)
    }

    private func confirm(_ origin: TokenOrigin) async throws(Problem) -> Bool {
        guard try await lookUp({ origin.isBacked(by: $0, at: $1) ? true : nil }) == true else { return false }
        backed.withLockedValue { _ = $0.origins.insert(origin) }
        return true
    }

    private func lookUp<Found>(_ find: ([APIKey], _ time: Int64) -> Found?) async throws(Problem) -> Found? {
        let asked = node.now()
        if asked < staleAt, let found = find(keys, node.wall()) { return found }
        // A read that began before this call may miss a key that was just created, so it cannot refuse one.
        if await reading?.value == true, asked < staleAt, let found = find(keys, node.wall()) { return found }
        let read = reading ?? Task { await refresh() }
        reading = read
        guard await read.value else { throw .unavailable("the API keys cannot be read right now") }
        return find(keys, node.wall())
    }

    private func refresh() async -> Bool {
        defer { reading = nil }
        let began = node.now()
        let wasRehearsal = await node.isRehearsal()
        guard let found = try? await node.ask(APIKeysRead()) else { return false }
        if !isUpgraded { isUpgraded = await node.isUpgraded() }
        keys = found
        isRehearsal = wasRehearsal
        staleAt = wasRehearsal ? 0 : began + Self.lifetime
        backed.withLockedValue { [staleAt] in $0 = ([], staleAt) }
        return true
    }
}

extension APIKey {
    package static let prefix = "rk_"

    /// Who the audit log says made a call.
    package var auditName: String { "apikey:\(name)/\(id)" }

    package func require(_ needed: Scope) throws(Problem) {
        guard scope < needed else { return }
        throw Problem(
            .forbidden, "insufficient_scope", "this call needs an API key of scope \(needed.name), not \(scope.name)")
    }
}

/// Lets only calls with an API key through. Their routes say which scope they need, by `Request.apiKey`.
struct APIKeyMiddleware: Middleware {
    let node: any NodeService
    let keys: APIKeyCache
    let audit: AuditLog

    func handle(_ request: Request, next: @escaping Handler) async throws -> Response {
        let key = try await audit.admitting(request) {
            guard let secret = request.bearerToken, secret.hasPrefix(APIKey.prefix) else {
                throw Problem.unauthorized("an API key is needed: create one with `roost apikeys create`")
            }
            return try await node.withinHTTPTimeout { try await keys.key(secret) }
        }
        request.credential.set(true)
        var request = request
        request.key = key
        return try await audit.run(request, by: key.auditName, next)
    }
}

extension Request {
    /// - Throws: 403 if the key of the call has a lower scope.
    @discardableResult
    package func apiKey(_ scope: APIKey.Scope) throws(Problem) -> APIKey {
        guard let key else { throw .unauthorized("an API key is needed") }
        try key.require(scope)
        return key
    }
}
