internal import Foundation
internal import JWTKit
internal import NIOCore
internal import RoostChat
internal import RoostModel
internal import RoostNode
internal import RoostProtocol

/// Signs and verifies access tokens: JWTs following RFC 8725, HS256 only, with the cluster's signing keys.
actor TokenAuthority {
    static let issuer = "roost"
    /// Bytes.
    static let maxTokenLength = ClientToken.maxLength
    /// Partition 0 is asked for an unknown key at most once in this time, microseconds.
    private static let refreshInterval: Int64 = 1_000_000
    /// How often keys are copied from the node, in microseconds.
    private static let syncInterval: Int64 = 250_000
    /// Seconds by which the clock of the node that issued a token may be ahead.
    private static let maxAhead: Int64 = 300

    struct Issued: Sendable {
        var token: String
        var expiresIn: Int
    }

    private let node: any NodeService
    private let audience: String
    private let lifetimeSeconds: Int
    private var keys = JWTKeyCollection()
    private var known: [SigningKey] = []
    private var lastRefresh: Int64?
    private var lastSync: Int64?

    init(node: any NodeService) {
        self.node = node
        audience = node.configuration.cluster
        lifetimeSeconds = node.configuration.security.tokenLifetimeSeconds
    }

    /// - Parameters:
    ///   - account: read from the leader, so that its generation is current.
    ///   - device: restricts the token to one device.
    func issue(to account: AccountRecord, role: AccountRole, device: DeviceID? = nil) async throws -> Issued {
        await sync(always: true)
        if known.isEmpty { _ = await refresh() }
        guard let key = signingKey() else { throw Problem.unavailable("the cluster has no signing key yet") }
        let now = Int(node.wall() / 1_000_000)
        let claims = TokenClaims(
            iss: Self.issuer, aud: audience, sub: account.user.description, iat: now, exp: now + lifetimeSeconds,
            jti: await node.makeUUID().description, gen: account.revocations.generation, role: role.name,
            device: device?.text)
        var header = JWTHeader()
        header.typ = TokenHeader.type
        return Issued(
            token: try await keys.sign(claims, kid: JWKIdentifier(string: key.id), header: header),
            expiresIn: lifetimeSeconds)
    }

    /// Checks signature and claims. `AccountGate` and the user's partition check for revocation.
    /// - Parameter evenExpired: accepts an expired token, as proof of an earlier login.
    /// - Throws: 401, or 503 if the keys are unavailable.
    func verify(_ token: String, evenExpired: Bool = false) async throws(Problem) -> Caller {
        let bytes = Array(token.utf8)
        guard bytes.count <= Self.maxTokenLength else {
            throw .unauthorized("the token is too long: it may have \(Self.maxTokenLength) bytes")
        }
        let parts = bytes.split(separator: UInt8(ascii: "."), omittingEmptySubsequences: false)
        // Decode the signature strictly too, or one token would have several spellings.
        guard parts.count == 3, let header = Self.header(parts[0]), Base64URL.decode(parts[2]) != nil else {
            throw .unauthorized("this is not a token")
        }
        guard header.alg == "HS256", header.typ.lowercased() == TokenHeader.type, header.crit == nil else {
            throw .unauthorized("the token is not signed the way this cluster signs tokens")
        }
        try await require(header.kid)
        let claims: TokenClaims
        do {
            claims = try await keys.verify(bytes, as: TokenClaims.self)
        } catch {
            throw .unauthorized("the token's signature is not valid")
        }
        return try check(claims, evenExpired: evenExpired)
    }

    private func check(_ claims: TokenClaims, evenExpired: Bool) throws(Problem) -> Caller {
        guard claims.iss == Self.issuer, claims.aud == audience else {
            throw .unauthorized("the token was issued for another cluster or service")
        }
        let now = node.wall() / 1_000_000
        guard evenExpired || Int64(claims.exp) > now else { throw .unauthorized("the token has expired") }
        guard Int64(claims.iat) <= now + Self.maxAhead, claims.iat < claims.exp else {
            throw .unauthorized("the token is not valid yet")
        }
        let device = claims.device.flatMap { DeviceID($0) }
        guard let user = UserID(claims.sub), let role = AccountRole(name: claims.role), let id = UUID128(claims.jti),
            device != nil || claims.device == nil
        else { throw .unauthorized("the token's claims are malformed") }
        return Caller(
            user: user, role: role, device: device,
            token: TokenStamp(id: id, generation: claims.gen, expires: Int64(claims.exp)), issued: Double(claims.iat))
    }

    // MARK: Keys

    /// The one that became active last, else the oldest.
    private func signingKey() -> SigningKey? {
        SigningKey.signing(among: known) ?? known.min { ($0.createdAt, $0.id) < ($1.createdAt, $1.id) }
    }

    /// Asks partition 0 for an unknown key before refusing the token.
    private func require(_ kid: String) async throws(Problem) {
        await sync(always: false)
        if isKnown(kid) { return }
        await sync(always: true)
        if isKnown(kid) { return }
        guard await refresh() else { throw .unavailable("the signing keys cannot be read") }
        guard isKnown(kid) else { throw .unauthorized("the token's key is unknown") }
    }

    private func isKnown(_ kid: String) -> Bool { known.contains { $0.id == kid } }

    /// Copies the node's keys. The node learns of a new key before it is used.
    private func sync(always: Bool) async {
        let now = node.wall()
        if !always, let lastSync, abs(now - lastSync) < Self.syncInterval { return }
        lastSync = now
        await take(await node.signingKeys())
    }

    /// False if nobody could be asked.
    private func refresh() async -> Bool {
        let now = node.wall()
        if let lastRefresh, !known.isEmpty, abs(now - lastRefresh) < Self.refreshInterval { return true }
        guard let found = await node.refreshSigningKeys() else { return false }
        lastRefresh = now
        await take(found)
        return !known.isEmpty
    }

    private func take(_ found: [SigningKey]) async {
        // Ignore an empty answer: existing tokens must stay valid.
        guard !found.isEmpty, found != known else { return }
        let fresh = JWTKeyCollection()
        for key in found {
            await fresh.add(
                hmac: HMACKey(from: Data(key.secret.readableBytesView)), digestAlgorithm: .sha256,
                kid: JWKIdentifier(string: key.id))
        }
        keys = fresh
        known = found
    }

    private static func header(_ part: ArraySlice<UInt8>) -> TokenHeader? {
        guard let json = Base64URL.decode(part) else { return nil }
        return try? JSONDecoder().decode(TokenHeader.self, from: json)
    }
}
