internal import RoostHTTPClient
internal import RoostHTTPServer
internal import RoostModel
package import RoostNode
internal import RoostProtocol
internal import RoostSystem

/// The state of one login by the authorization code flow (OpenID Connect Core 1.0, section 3.1) with PKCE (RFC 7636).
/// The browser's tab holds the ticket in encrypted form, so any node can finish the login, and no other browser can.
///
/// Strangers can begin logins, so this state must not go into a log. The node runs the protocol, because browsers hash
/// only on pages with TLS, and the client's secret must stay at the nodes. The return address is the page itself, so a
/// login must end in the tab where it began. The chat then gets a token that cannot be renewed, or somebody who has
/// left the company would stay in for ever.
///
/// Roost does not remember used codes, and relies on the provider to take each once, as RFC 6749 demands. All issuers
/// share a return address. If two of them do not send `iss` (RFC 9207), a hostile one could obtain the other's codes.
package struct LoginTicket: Codable, Equatable, Sendable {
    /// The time in seconds that a user has to sign in at the provider. A later return is refused.
    static let lifetime: Int64 = 1_800

    /// The name that the identity provider has in `auth.issuers`.
    package let issuer: String
    /// The URL to which the provider sends the browser back (`redirect_uri`).
    package let returnAddress: String
    package let state: String
    let nonce: String
    let verifier: String
    /// When the ticket expires, in seconds since 1970.
    package let expires: Int64

    /// - Parameter now: UNIX seconds.
    package init(issuer: String, returnAddress: String, now: Int64, using generator: inout some RandomNumberGenerator) {
        func secret() -> String { Base64URL.encode((0..<32).map { _ in UInt8.random(in: 0...255, using: &generator) }) }
        self.issuer = issuer
        self.returnAddress = returnAddress
        state = secret()
        nonce = secret()
        verifier = secret()
        expires = now + Self.lifetime
    }

    /// Returns the provider's URL to which the browser is sent to sign in.
    /// - Parameter prompt: makes the provider ask the user to sign in or to choose an account, even if somebody is
    ///   already signed in there.
    package func authorizationURL(for login: AuthConfig.Login, at provider: ProviderMetadata, prompt: String? = nil)
        -> String
    {
        var query = Self.form([
            ("response_type", "code"), ("client_id", login.clientID), ("redirect_uri", returnAddress),
            ("scope", login.scopes.joined(separator: " ")), ("state", state), ("nonce", nonce),
            ("code_challenge", Base64URL.encode(ConstantTime.digest(verifier))), ("code_challenge_method", "S256"),
        ])
        if let prompt { query += "&" + Self.form([("prompt", prompt)]) }
        return provider.authorizationURL + (provider.authorizationURL.contains("?") ? "&" : "?") + query
    }

    /// Checks the URL at which the browser has come back from the provider, and returns the authorization code in it.
    /// - Parameter issuer: the `iss` of the provider to which the browser was sent.
    package func code(in url: String, from issuer: String, _ provider: ProviderMetadata) throws(LoginFailure) -> String
    {
        let target = url[...].halves(at: "#").before
        guard target.halves(at: "?").before == returnAddress else {
            throw .wrongReturnAddress("the login was begun at \(returnAddress), and must end there")
        }
        let query = QueryItems(String(target))
        // Some providers leave `state` out of a refusal. Anybody could have forged such a refusal, so its text is not
        // shown.
        if query["error"] != nil, query["state"] == nil { throw .refused("the login was refused") }
        guard ConstantTime.equal((query["state"] ?? "").utf8, state.utf8) else { throw .wrongState }
        if let error = query["error"] {
            let words: String = [error, query["error_description"]].compactMap { $0 }.joined(separator: ": ")
            throw .refused(DisplayName.cleaned(words) ?? "the login was refused")
        }
        guard query["iss"].map({ $0 == issuer }) ?? !provider.namesItself else {
            throw .wrongReturnAddress("the iss in the return address is not \(issuer)")
        }
        guard let code = query["code"], !code.isEmpty else {
            throw .wrongReturnAddress("the return address has no code")
        }
        return code
    }

    /// Checks everything in the ID token but its signature (OpenID Connect Core 1.0, section 3.1.3.7).
    /// - Parameter now: UNIX seconds.
    package func identity(
        in token: ProviderToken, by issuer: AuthConfig.Issuer, _ login: AuthConfig.Login, now: Double
    ) throws(LoginFailure) -> ProviderToken.Identity {
        // Google documents its `iss` both with and without `https://`.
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
        var client = issuer
        client.audiences = [login.clientID]
        do {
            var identity = try token.identity(by: client, now: now)
            let parts: [String] = token.values(of: "given_name") + token.values(of: "family_name")
            let others: [String] = [parts.joined(separator: " ")] + token.values(of: "preferred_username")
            identity.name = identity.name ?? others.compactMap(DisplayName.cleaned(_:)).first
            identity.loginName = token.values(of: "preferred_username").compactMap(DisplayName.cleaned(_:))
                .first { !identity.username.hasSuffix(":" + $0) && $0 != identity.name }
            return identity
        } catch {
            guard [ProviderToken.expired, ProviderToken.notValidYet].contains(error) else {
                throw .invalidToken(error.detail)
            }
            throw .invalidToken("the new ID token is not valid now: check the clocks of the provider and of this node")
        }
    }

    static func form(_ fields: [(String, String)]) -> String {
        fields.map { "\($0)=\(PercentEncoding.encode($1))" }.joined(separator: "&")
    }
}
