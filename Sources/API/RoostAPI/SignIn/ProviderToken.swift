internal import Foundation
internal import NIOCore
internal import RoostChat
internal import RoostHTTPServer
internal import RoostModel
internal import RoostNode
package import RoostProtocol
internal import RoostSystem

/// A JWT of an identity provider, taken apart. Nothing in it is true until a `ProviderKey` has verified it.
package struct ProviderToken: Sendable {
    /// Seconds by which the provider's clock may be ahead.
    private static let maxAhead = 60.0
    /// Keeps the timers of sessions within their range.
    private static let maxLifetime = 10 * 365 * 86_400.0
    /// Other types, such as `logout+jwt`, are signed by the same keys for other purposes (RFC 8725, section 3.11).
    private static let types = ["jwt", "at+jwt", "application/jwt", "application/at+jwt"]

    static let expired: Problem = .unauthorized("the token has expired")
    static let notValidYet: Problem = .unauthorized("the token is not valid yet")

    private let header: JSONBody
    private let claims: JSONBody
    let signed: [UInt8]
    let signature: Data

    var issuer: String? { claims["iss"] }
    var algorithm: String? { header["alg"] }
    /// Only ever compared with the ids in the configured key set. `jku`, `jwk`, `x5u` and `x5c` are never read.
    var keyID: String? { header["kid"] }
    /// What the provider's UserInfo endpoint says. It fills in the user's claims, but none about the token itself.
    package var userInfo = JSONBody()

    /// Nil if the provider does not say. Some write it as a string.
    var isEmailVerified: Bool? {
        [claims, userInfo].filter { Self.values(of: "email", in: $0) == values(of: "email") }
            .compactMap { Bool(Self.values(of: "email_verified", in: $0).joined()) }.first
    }

    /// Whether Entra ID has left the groups out, because there are too many.
    package var hasTooManyGroups: Bool {
        !values(of: "_claim_names.groups").isEmpty || values(of: "hasgroups") == ["true"]
    }

    /// The strings or the boolean of a claim about the user. Dots in its name may lead into objects.
    package func values(of claim: String) -> [String] {
        let own: [String] = Self.values(of: claim, in: claims)
        return own.isEmpty ? Self.values(of: claim, in: userInfo) : own
    }

    private static func values(of claim: String, in object: JSONBody) -> [String] {
        if let texts: [String] = object[claim] { return texts }
        if let text = object[claim] as String? ?? (object[claim] as Bool?)?.description { return [text] }
        // A name may have dots itself, as an address or a client's id does.
        return claim.indices.filter { claim[$0] == "." }.flatMap { dot in
            (object[String(claim[..<dot])] as JSONBody?).map { values(of: String(claim[dot...].dropFirst()), in: $0) }
                ?? []
        }
    }

    package func has(_ claim: String) -> Bool { claims.has(claim) }

    /// The value of a claim that is a string or an array of strings. Empty for any other.
    package func texts(of claim: String) -> [String] {
        claims[claim] as [String]? ?? (claims[claim] as String?).map { [$0] } ?? []
    }

    /// Nil for anything but three parts of canonical Base64, the first two strict JSON without duplicate fields.
    init?(_ text: String, maxBytes: Int = TokenAuthority.maxTokenLength) {
        guard text.utf8.count <= maxBytes else { return nil }
        let bytes = Array(text.utf8)
        let parts = bytes.split(separator: UInt8(ascii: "."), omittingEmptySubsequences: false)
        guard parts.count == 3, let header = Self.json(parts[0]), let claims = Self.json(parts[1]),
            let signature = Base64URL.decode(parts[2])
        else { return nil }
        self.header = header
        self.claims = claims
        self.signature = signature
        signed = Array(bytes[..<parts[1].endIndex])
    }

    private static func json(_ part: ArraySlice<UInt8>) -> JSONBody? {
        guard let text = Base64URL.decode(part),
            text.withUnsafeBytes({ (try? JSONNode.unambiguousRoot(of: $0)) != nil })
        else { return nil }
        return (try? JSONBody(ByteBuffer(bytes: text))) ?? JSONBody()
    }

    package struct Identity {
        package var caller: Caller
        package var username: String
        package var name: String?
        /// Where users are named by their e-mail address, this is the provider's own id of the person.
        package var subject: String?
        var isAddressVerified: Bool
        /// What they sign in with at the provider, unless their username says that already.
        var loginName: String?
    }

    /// Checks everything but the signature.
    /// - Parameter now: UNIX seconds.
    func identity(by issuer: AuthConfig.Issuer, now: Double) throws(Problem) -> Identity {
        guard let algorithm, issuer.algorithms.contains(algorithm) else {
            throw .unauthorized("the token's alg is not among the algorithms of its issuer")
        }
        guard Self.types.contains((header["typ"] ?? "jwt").lowercased()), !header.has("crit"), !claims.has("events")
        else { throw .unauthorized("this kind of token does not sign anybody in") }
        guard texts(of: "aud").contains(where: issuer.audiences.contains) else {
            throw .unauthorized("the token's aud is missing, or is not the audience configured for its issuer")
        }
        guard let expires = try time("exp") else { throw .unauthorized("the token has no exp") }
        guard expires > now else { throw Self.expired }
        let (issued, notBefore) = (try time("iat") ?? now, try time("nbf") ?? now)
        guard max(issued, notBefore) <= now + Self.maxAhead else { throw Self.notValidYet }

        let subject: String? = integer(issuer.userClaim).map { String($0) } ?? text(issuer.userClaim)
        let username = "\(issuer.name):\(subject ?? "")"
        guard let user = UsernameRules.userID(of: username) else {
            throw .unauthorized("the token's \(issuer.userClaim) must be a whole number or a short, printable string")
        }
        // Without iat it may be of any age, so it counts as older than every revocation.
        let generation = claims.has("iat") ? UInt64(max(0, issued) * 1e6) : 0
        // The id leaves out the signature: anybody can turn an ECDSA signature into another valid one.
        let stamp = TokenStamp(
            id: .version5(namespace: user.uuid, name: signed), generation: generation,
            expires: Int64(min(expires, now + Self.maxLifetime).rounded(.up)))
        return Identity(
            caller: Caller(user: user, role: .user, device: nil, token: stamp, issued: issued, credential: .provider),
            username: username, name: text(issuer.nameClaim).flatMap(DisplayName.cleaned(_:)),
            // Entra ID's `sub` differs between applications, and its `oid` does not.
            subject: issuer.userClaim == "email" ? (text("oid") ?? text("sub"))?.cut(to: 255) : nil,
            isAddressVerified: isEmailVerified == true)
    }

    private func text(_ claim: String) -> String? { claims[claim] ?? userInfo[claim] }

    /// Nil for a number with a fraction or an exponent.
    private func integer(_ claim: String) -> Int? { claims[claim].flatMap { Int(String(buffer: $0)) } }

    /// The bound catches milliseconds, which would make a token last for ever.
    private func time(_ claim: String) throws(Problem) -> Double? {
        guard claims.has(claim) else { return nil }
        guard let seconds: Double = claims[claim], (integer(claim) == nil ? abs(seconds) : seconds) < 1e12 else {
            throw .unauthorized("the token's \(claim) must be a time in UNIX seconds")
        }
        return seconds
    }
}
