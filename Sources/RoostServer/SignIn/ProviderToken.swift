internal import Foundation
internal import RoostChat
internal import RoostModel
internal import RoostNode

/// A JWT of an identity provider, taken apart. Nothing in it is true until a `ProviderKey` has verified it.
struct ProviderToken: Sendable {
    /// Seconds by which the provider's clock may be ahead.
    private static let maxAhead = 60.0
    /// Keeps the timers of sessions within their range.
    private static let maxLifetime = 10 * 365 * 86_400.0
    /// Other types, such as `logout+jwt`, are signed by the same keys for other purposes (RFC 8725, section 3.11).
    private static let types = ["jwt", "at+jwt", "application/jwt", "application/at+jwt"]

    private let header: ConfigValue
    private let claims: ConfigValue
    let signed: [UInt8]
    let signature: Data

    var issuer: String? { claims["iss"]?.text }
    var algorithm: String? { header["alg"]?.text }
    /// Only ever compared with the ids in the configured key set. `jku`, `jwk`, `x5u` and `x5c` are never read.
    var keyID: String? { header["kid"]?.text }

    /// Nil for anything but three parts of canonical Base64, the first two strict JSON without duplicate fields.
    init?(_ text: String) {
        guard text.utf8.count <= TokenAuthority.maxTokenLength else { return nil }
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

    private static func json(_ part: ArraySlice<UInt8>) -> ConfigValue? {
        Base64URL.decode(part).flatMap { try? ConfigJSONParser.parse(Array($0)) }
    }

    struct Identity {
        var caller: Caller
        var username: String
        var name: String?
    }

    /// Checks everything but the signature.
    /// - Parameter now: UNIX seconds.
    func identity(by issuer: AuthConfig.Issuer, now: Double) throws(Problem) -> Identity {
        guard let algorithm, issuer.algorithms.contains(algorithm) else {
            throw .unauthorized("the token's alg is not among the algorithms of its issuer")
        }
        guard Self.types.contains(header["typ"]?.text?.lowercased() ?? "jwt"), header["crit"] == nil,
            claims["events"] == nil
        else { throw .unauthorized("this kind of token does not sign anybody in") }
        guard claims["aud"]?.texts?.contains(where: issuer.audiences.contains) == true else {
            throw .unauthorized("the token's aud is missing, or is not the audience configured for its issuer")
        }
        guard let expires = try time("exp") else { throw .unauthorized("the token has no exp") }
        guard expires > now else { throw .unauthorized("the token has expired") }
        let (issued, notBefore) = (try time("iat") ?? now, try time("nbf") ?? now)
        guard max(issued, notBefore) <= now + Self.maxAhead else { throw .unauthorized("the token is not valid yet") }

        let username = "\(issuer.name):\(subject(in: issuer.userClaim) ?? "")"
        guard let user = UsernameRules.userID(of: username) else {
            throw .unauthorized("the token's \(issuer.userClaim) must be a whole number or a short, printable string")
        }
        // Without iat it may be of any age, so it counts as older than every revocation.
        let generation = claims["iat"] == nil ? 0 : UInt64(max(0, issued) * 1e6)
        // The id leaves out the signature: anybody can turn an ECDSA signature into another valid one.
        let stamp = TokenStamp(
            id: .version5(namespace: user.uuid, name: signed), generation: generation,
            expires: Int64(min(expires, now + Self.maxLifetime).rounded(.up)))
        return Identity(
            caller: Caller(user: user, role: .user, device: nil, token: stamp, issued: issued, credential: .provider),
            username: username, name: claims[issuer.nameClaim]?.text.flatMap(DisplayName.cleaned(_:)))
    }

    private func subject(in claim: String) -> String? {
        if case .integer(let number) = claims[claim] { String(number) } else { claims[claim]?.text }
    }

    /// The bound catches milliseconds, which would make a token last for ever.
    private func time(_ claim: String) throws(Problem) -> Double? {
        switch claims[claim] {
        case nil: return nil
        case .integer(let seconds) where Double(seconds) < 1e12: return Double(seconds)
        case .number(let seconds) where abs(seconds) < 1e12: return seconds
        default: throw .unauthorized("the token's \(claim) must be a time in UNIX seconds")
        }
    }
}

extension ConfigValue {
    fileprivate subscript(key: String) -> ConfigValue? {
        if case .object(let members) = self { members.first { $0.key == key }?.value } else { nil }
    }

    fileprivate var text: String? { if case .string(let text) = self { text } else { nil } }

    /// One string, or an array of strings.
    var texts: [String]? {
        guard case .array(let values) = self else { return text.map { [$0] } }
        let texts = values.compactMap(\.text)
        return texts.count == values.count ? texts : nil
    }
}
