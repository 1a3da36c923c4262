internal import Foundation
internal import NIOCore
internal import NIOHTTP1
internal import RoostModel
internal import RoostNode
internal import RoostProtocol

/// One run of the authorization code flow (OpenID Connect Core 1.0, section 3.1) with PKCE (RFC 7636). The browser's
/// tab holds it, sealed, so any node can finish the login, and no other browser can.
struct LoginTicket: Codable, Equatable, Sendable {
    /// Seconds that a user has at the provider.
    static let lifetime: Int64 = 1_800

    /// The issuer's name.
    let issuer: String
    let returnAddress: String
    let state: String
    let nonce: String
    let verifier: String
    /// UNIX seconds.
    let expires: Int64

    /// - Parameter now: UNIX seconds.
    init(issuer: String, returnAddress: String, now: Int64, using generator: inout some RandomNumberGenerator) {
        func secret() -> String { Base64URL.encode((0..<32).map { _ in UInt8.random(in: 0...255, using: &generator) }) }
        self.issuer = issuer
        self.returnAddress = returnAddress
        state = secret()
        nonce = secret()
        verifier = secret()
        expires = now + Self.lifetime
    }

    /// Where the browser goes.
    func authorizationURL(for login: AuthConfig.Login, at provider: ProviderMetadata) -> String {
        let query: String = Self.form([
            ("response_type", "code"), ("client_id", login.clientID), ("redirect_uri", returnAddress),
            ("scope", login.scopes.joined(separator: " ")), ("state", state), ("nonce", nonce),
            ("code_challenge", Base64URL.encode(ConstantTime.digest(verifier))), ("code_challenge_method", "S256"),
        ])
        return provider.authorizationURL + (provider.authorizationURL.contains("?") ? "&" : "?") + query
    }

    /// The code in the address at which the browser has come back.
    /// - Parameter issuer: the `iss` of the provider to which it was sent.
    func code(in url: String, from issuer: String, _ provider: ProviderMetadata) throws(LoginFailure) -> String {
        let target: Substring = url[...].halves(at: "#").before
        guard target.halves(at: "?").before == returnAddress else {
            throw .wrongReturnAddress("the login was begun at \(returnAddress), and must end there")
        }
        let answer = QueryItems(String(target))
        // Some providers leave the state out of a refusal. Such a refusal could be anybody's, so its words are dropped.
        if answer["error"] != nil, answer["state"] == nil { throw .refused("the login was refused") }
        guard ConstantTime.equal((answer["state"] ?? "").utf8, state.utf8) else { throw .wrongState }
        if let error = answer["error"] {
            let words: String = [error, answer["error_description"]].compactMap { $0 }.joined(separator: ": ")
            throw .refused(DisplayName.cleaned(words) ?? "the login was refused")
        }
        guard answer["iss"].map({ $0 == issuer }) ?? !provider.namesItself else {
            throw .wrongReturnAddress("the iss in the return address is not \(issuer)")
        }
        guard let code = answer["code"], !code.isEmpty else {
            throw .wrongReturnAddress("the return address has no code")
        }
        return code
    }

    /// The call that exchanges the code for tokens.
    func tokenRequest(code: String, for login: AuthConfig.Login, at provider: ProviderMetadata) -> OutboundRequest {
        var fields: [(String, String)] = [
            ("grant_type", "authorization_code"), ("code", code), ("redirect_uri", returnAddress),
            ("code_verifier", verifier),
        ]
        var headers: HTTPHeaders = ["content-type": "application/x-www-form-urlencoded"]
        if let secret = login.clientSecret, Self.usesBasic(login.clientID, secret, at: provider) {
            let pair: String = PercentEncoding.encode(login.clientID) + ":" + PercentEncoding.encode(secret)
            headers.add(name: "authorization", value: "Basic " + Data(pair.utf8).base64EncodedString())
        } else {
            fields.append(("client_id", login.clientID))
            if let secret = login.clientSecret { fields.append(("client_secret", secret)) }
        }
        return OutboundRequest(
            method: .POST, url: provider.tokenURL, headers: headers, body: ByteBuffer(string: Self.form(fields)))
    }

    /// Basic is the default of a registered client. Providers disagree on whether it is percent-encoded (RFC 6749,
    /// section 2.3.1), so credentials for which that matters go into the body if the provider allows it.
    private static func usesBasic(_ id: String, _ secret: String, at provider: ProviderMetadata) -> Bool {
        guard provider.authenticationMethods.contains("client_secret_post") else { return true }
        return provider.authenticationMethods.contains("client_secret_basic")
            && PercentEncoding.encode(id + secret) == id + secret
    }

    /// The ID token in the answer to `tokenRequest`. A refusal is not quoted, because it may quote the secret.
    static func idToken(in response: OutboundResponse) throws(LoginFailure) -> ProviderToken {
        let body: JSONBody = (try? JSONBody(response.body)) ?? JSONBody()
        let error: String? = body["error"]
        if error == "invalid_grant" { throw .codeRefused }
        if error == "invalid_client" || error == "unauthorized_client" || response.status == 401 {
            throw .misconfigured("the provider refuses the client: check login.client_id and login.client_secret")
        }
        guard response.isSuccess else {
            throw .misconfigured(
                "the provider answers \(response.status) to the code: register Roost there as a web application")
        }
        guard let text: String = body["id_token"], let token = ProviderToken(text) else {
            throw .misconfigured(
                "the provider must send a signed, unencrypted ID token of at most \(TokenAuthority.maxTokenLength) bytes"
            )
        }
        return token
    }

    /// Checks everything in the ID token but its signature (OpenID Connect Core 1.0, section 3.1.3.7).
    /// - Parameter now: UNIX seconds.
    func identity(
        in token: ProviderToken, by issuer: AuthConfig.Issuer, _ login: AuthConfig.Login, now: Double
    ) throws(LoginFailure) -> ProviderToken.Identity {
        // Google documents both spellings.
        let named: String? = token.issuer == "accounts.google.com" ? "https://accounts.google.com" : token.issuer
        guard named == issuer.issuer else { throw .invalidToken("the ID token's iss is not \(issuer.issuer)") }
        guard token.texts(of: "aud").contains(login.clientID),
            token.texts(of: "azp").allSatisfy({ $0 == login.clientID })
        else { throw .invalidToken("the ID token's aud or azp is not login.client_id") }
        guard token.texts(of: "nonce") == [nonce] else {
            throw .invalidToken("the ID token's nonce is not that of this login")
        }
        guard issuer.userClaim != "email" || token.isEmailVerified != false else {
            throw .invalidToken("the provider has not verified the e-mail address, which is the user_claim")
        }
        var client: AuthConfig.Issuer = issuer
        client.audiences = [login.clientID]
        do {
            var identity: ProviderToken.Identity = try token.identity(by: client, now: now)
            let parts: [String] = token.texts(of: "given_name") + token.texts(of: "family_name")
            let others: [String] = [parts.joined(separator: " ")] + token.texts(of: "preferred_username")
            identity.name = identity.name ?? others.compactMap(DisplayName.cleaned(_:)).first
            return identity
        } catch {
            guard [ProviderToken.expired, ProviderToken.notValidYet].contains(error) else {
                throw .invalidToken(error.detail)
            }
            throw .invalidToken("the new ID token is not valid now: check the clocks of the provider and of this node")
        }
    }

    private static func form(_ fields: [(String, String)]) -> String {
        fields.map { "\($0)=\(PercentEncoding.encode($1))" }.joined(separator: "&")
    }
}
