internal import Crypto
internal import Foundation
internal import NIOConcurrencyHelpers
internal import NIOCore
package import RoostChat
package import RoostHTTPServer
package import RoostModel
internal import RoostNode
internal import RoostProtocol
internal import RoostSystem

/// Signs and verifies access tokens: JWTs following RFC 8725, HS256 only, with the cluster's signing keys.
///
/// It is no actor, so that a call's token is verified on whichever thread the call runs.
///
/// Tokens are read with Roost's JSON scanner and checked with swift-crypto's HMAC. They have one algorithm and a fixed
/// set of claims, for which a JWT library is several times slower. Every request verifies its token anew, so no cache
/// has to follow keys or time.
package final class TokenAuthority: Sendable {
    static let issuer = "roost"
    /// Bytes.
    static let maxTokenLength = ClientToken.maxLength
    /// Partition 0 is asked for an unknown key at most once in this time, microseconds.
    private static let refreshInterval: Int64 = 1_000_000
    /// How often keys are copied from the node, in microseconds.
    private static let syncInterval: Int64 = 250_000
    /// Seconds by which the clock of the node that issued a token may be ahead.
    private static let maxAhead: Int64 = 300

    package struct Issued: Sendable {
        package var token: String
        package var stamp: TokenStamp
        package var expiresIn: Int
        package var mustEnrol: Bool = false
    }

    private struct Keys {
        var known: [SigningKey] = []
        /// An HMAC for each key in `known`, which is copied for every token so that the key is prepared only once.
        var authenticators: [HMAC<SHA256>] = []
        var lastRefresh: Int64?
        var lastSync: Int64?
    }

    private let node: any NodeService
    private let audience: String
    private let lifetimeSeconds: Int
    private let keys: NIOLockedValueBox<Keys> = NIOLockedValueBox(Keys())

    init(node: any NodeService) {
        self.node = node
        audience = node.configuration.cluster
        lifetimeSeconds = node.configuration.security.tokenLifetimeSeconds
    }

    /// - Parameters:
    ///   - account: read from the leader, so that its generation is current.
    ///   - origin: the credential with which the token ends.
    ///   - renewed: the token whose id the new one shares, so that revoking either ends both.
    ///   - device: restricts the token to one device.
    ///   - isRenewable: false if an identity provider must vouch for the user again when the token expires.
    ///   - expires: when the token expires, in UNIX seconds. It takes the place of a lifetime.
    package func issue(
        to account: AccountRecord, role: AccountRole, origin: TokenOrigin, renewing renewed: TokenStamp? = nil,
        device: DeviceID? = nil, isRenewable: Bool = true, lifetimeSeconds: Int? = nil, expires: Int64? = nil,
        mustEnrol: Bool = false
    ) async throws -> Issued {
        await sync(always: true)
        if signingKeyID == nil { _ = await refresh() }
        guard let kid = signingKeyID, let authenticator = authenticator(kid) else {
            throw Problem.unavailable("the cluster has no signing key yet")
        }
        let now = Int(node.wall() / 1_000_000)
        let usualLifetime =
            origin == .signOn ? min(self.lifetimeSeconds, Int(SignOn.pauseSeconds)) : self.lifetimeSeconds
        let lifetimeSeconds = expires.map { Int($0) - now } ?? lifetimeSeconds ?? usualLifetime
        let id = origin.id(from: await node.makeUUID())
        let claims = TokenClaims(
            iss: Self.issuer, aud: audience, sub: account.user.description, iat: now, exp: now + lifetimeSeconds,
            jti: id.description, gen: account.revocations.generation, role: role.name,
            device: device?.text, isRenewable: isRenewable, mustEnrol: mustEnrol, sid: renewed?.id.description)
        let signed: String = [TokenHeader.text(kid: kid), claims.text]
            .map { Base64URL.encode(Array($0.bytes.readableBytesView)) }.joined(separator: ".")
        let signature: [UInt8] = Array(signed.utf8).withUnsafeBytes { Array(authenticator.code(for: $0)) }
        let token: String = signed + "." + Base64URL.encode(signature)
        let stamp = TokenStamp(id: renewed?.id ?? id, generation: claims.gen, expires: Int64(claims.exp))
        return Issued(token: token, stamp: stamp, expiresIn: lifetimeSeconds, mustEnrol: mustEnrol)
    }

    /// Whether a token names this issuer. That proves nothing, but says who has to verify it.
    static func isNamed(in token: String) -> Bool {
        guard token.utf8.count <= maxTokenLength else { return false }
        let parts: [ArraySlice<UInt8>] = parts(of: Array(token.utf8))
        return parts.count == 3 && Base64URL.buffer(parts[1]).flatMap(TokenClaims.init)?.iss == issuer
    }

    private static func parts(of token: [UInt8]) -> [ArraySlice<UInt8>] {
        token.split(separator: UInt8(ascii: "."), maxSplits: 3, omittingEmptySubsequences: false)
    }

    /// Checks signature and claims. `AccountGate` and the user's partition check for revocation.
    /// - Parameter evenExpired: accepts an expired token, as proof of an earlier login.
    /// - Throws: 401, or 503 if the keys are unavailable.
    package func verify(_ token: String, evenExpired: Bool = false) async throws(Problem) -> Caller {
        let bytes = Array(token.utf8)
        guard bytes.count <= Self.maxTokenLength else {
            throw .unauthorized("the token is too long: it may have \(Self.maxTokenLength) bytes")
        }
        let parts: [ArraySlice<UInt8>] = Self.parts(of: bytes)
        // Decode the signature strictly too, or one token would have several spellings.
        guard parts.count == 3, let header = Base64URL.buffer(parts[0]).flatMap(TokenHeader.init),
            let signature = Base64URL.buffer(parts[2])
        else { throw .unauthorized("this is not a token") }
        guard header.isOurs else { throw .unauthorized("the token is not signed the way this cluster signs tokens") }
        let authenticator: HMAC<SHA256> = try await require(header.kid)
        let isSigned: Bool = bytes[..<parts[1].endIndex].withUnsafeBytes { signed in
            authenticator.code(for: signed).withUnsafeBytes { expected in
                signature.withUnsafeReadableBytes { ConstantTime.equal($0, expected) }
            }
        }
        guard isSigned else { throw .unauthorized("the token's signature is not valid") }
        guard let claims = Base64URL.buffer(parts[1]).flatMap(TokenClaims.init) else {
            throw .unauthorized("the token's claims are malformed")
        }
        var caller = try check(claims, evenExpired: evenExpired)
        caller.signingKey = header.kid
        return caller
    }

    private func check(_ claims: TokenClaims, evenExpired: Bool) throws(Problem) -> Caller {
        guard claims.iss == Self.issuer, claims.aud == audience else {
            throw .unauthorized("the token was issued for another cluster or service")
        }
        let now = node.wall() / 1_000_000
        guard evenExpired || Int64(claims.exp) > now else { throw ProviderToken.expired }
        guard Int64(claims.iat) <= now + Self.maxAhead, claims.iat < claims.exp else {
            throw .unauthorized("the token is not valid yet")
        }
        let device = claims.device.flatMap { DeviceID($0) }
        guard let user = UserID(claims.sub), let role = AccountRole(name: claims.role),
            let id = UUID128(claims.sid ?? claims.jti),
            device != nil || claims.device == nil
        else { throw .unauthorized("the token's claims are malformed") }
        return Caller(
            user: user, role: role, device: device,
            token: TokenStamp(id: id, generation: claims.gen, expires: Int64(claims.exp)), issued: Double(claims.iat),
            isRenewable: claims.isRenewable, mustEnrol: claims.mustEnrol)
    }

    // MARK: Keys

    /// The one that became active last, else the oldest.
    private var signingKeyID: String? {
        let known: [SigningKey] = keys.withLockedValue { $0.known }
        return (SigningKey.signing(among: known) ?? known.min { ($0.createdAt, $0.id) < ($1.createdAt, $1.id) })?.id
    }

    /// Asks partition 0 for an unknown key before refusing the token.
    private func require(_ kid: String) async throws(Problem) -> HMAC<SHA256> {
        await sync(always: false)
        if let found = authenticator(kid) { return found }
        await sync(always: true)
        if let found = authenticator(kid) { return found }
        guard await refresh() else { throw .unavailable("the signing keys cannot be read") }
        guard let found = authenticator(kid) else { throw .unauthorized("the token's key is unknown: log in again") }
        return found
    }

    private func authenticator(_ kid: String) -> HMAC<SHA256>? {
        keys.withLockedValue { keys in keys.known.firstIndex { $0.id == kid }.map { keys.authenticators[$0] } }
    }

    /// Copies the node's keys. The node learns of a new key before it is used.
    private func sync(always: Bool) async {
        let now = node.wall()
        let isDue: Bool = keys.withLockedValue { keys in
            if !always, let last = keys.lastSync, abs(now - last) < Self.syncInterval { return false }
            keys.lastSync = now
            return true
        }
        if isDue { take(await node.signingKeys()) }
    }

    /// False if nobody could be asked.
    private func refresh() async -> Bool {
        let now = node.wall()
        let last: Int64? = keys.withLockedValue { $0.known.isEmpty ? nil : $0.lastRefresh }
        if let last, abs(now - last) < Self.refreshInterval { return true }
        guard let found = await node.refreshSigningKeys() else { return false }
        take(found)
        return keys.withLockedValue { keys in
            keys.lastRefresh = now
            return !keys.known.isEmpty
        }
    }

    private func take(_ found: [SigningKey]) {
        keys.withLockedValue { keys in
            // Ignore an empty answer: existing tokens must stay valid.
            guard !found.isEmpty, found != keys.known else { return }
            keys.known = found
            keys.authenticators = found.map { key in
                key.secret.withUnsafeReadableBytes { HMAC(key: SymmetricKey(data: $0)) }
            }
        }
    }
}

extension HMAC<SHA256> {
    fileprivate func code(for bytes: UnsafeRawBufferPointer) -> MAC {
        var copy: Self = self
        copy.update(data: bytes)
        return copy.finalize()
    }
}
