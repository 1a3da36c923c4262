internal import NIOCore
internal import RoostProtocol

/// What a token says (RFC 7519).
struct TokenClaims: Equatable {
    var iss: String
    /// The cluster's name.
    var aud: String
    /// The user id.
    var sub: String
    /// UNIX seconds.
    var iat: Int
    /// UNIX seconds.
    var exp: Int
    /// A UUID.
    var jti: String
    /// The account's revocation generation when the token was issued.
    var gen: UInt64
    var role: String
    /// If set, the token is valid only for this device.
    var device: String?
    var isRenewable: Bool = true
    var mustEnrol: Bool = false
    /// For a renewed token, the `jti` of the sign-in's first token. All tokens of a sign-in are revoked by that id.
    var sid: String?
}

extension TokenClaims {
    /// Nil if a claim is missing, is of another type or stands twice.
    init?(_ text: ByteBuffer) {
        let claims: TokenClaims? = try? JSONObject.read(text) { json throws(FrameError) in
            try TokenClaims(
                iss: json.required("iss"), aud: json.required("aud"), sub: json.required("sub"),
                iat: json.required("iat"), exp: json.required("exp"), jti: json.required("jti"),
                gen: json.required("gen"), role: json.required("role"), device: json.optional("device_id"),
                isRenewable: json.optional("renewable") ?? true, mustEnrol: json.optional("totp_required") ?? false,
                sid: json.optional("sid"))
        }
        guard let claims else { return nil }
        self = claims
    }

    var text: JSONText {
        .object {
            $0.field("iss", iss)
            $0.field("aud", aud)
            $0.field("sub", sub)
            $0.field("iat", iat)
            $0.field("exp", exp)
            $0.field("jti", jti)
            $0.field("gen", gen)
            $0.field("role", role)
            $0.field("device_id", ifPresent: device)
            if !isRenewable { $0.field("renewable", false) }
            if mustEnrol { $0.field("totp_required", true) }
            $0.field("sid", ifPresent: sid)
        }
    }
}

/// The part of a token's header that is looked at before any key is chosen.
struct TokenHeader {
    static let algorithm: String = "HS256"
    /// Explicit, so that nothing else that these keys may come to sign is taken for an access token (RFC 8725, 3.11).
    static let type = "at+jwt"

    let kid: String
    /// Whether it names this algorithm and type, and no extension that must be understood (RFC 7515, section 4.1.11).
    let isOurs: Bool

    /// Nil if a field is missing, is of another type or stands twice.
    init?(_ text: ByteBuffer) {
        let found: (String, Bool)? = try? JSONObject.read(text) { json throws(FrameError) in
            let (alg, typ): (String, String) = try (json.required("alg"), json.required("typ"))
            let isOurs: Bool = alg == Self.algorithm && typ.lowercased() == Self.type && json["crit"] == nil
            return (try json.required("kid"), isOurs)
        }
        guard let found else { return nil }
        (kid, isOurs) = found
    }

    static func text(kid: String) -> JSONText {
        .object {
            $0.field("alg", algorithm)
            $0.field("typ", type)
            $0.field("kid", kid)
        }
    }
}
