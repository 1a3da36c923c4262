internal import Foundation
internal import NIOCore
internal import NIOHTTP1
internal import RoostHTTPClient
internal import RoostModel
package import RoostNode
package import RoostProtocol

/// Exchanges the authorization code of an OpenID Connect login for its tokens, and asks the provider for claims that
/// the ID token lacks.
package struct TokenExchange {
    /// The ways in which Roost can present its client secret to a provider. Providers disagree on whether the
    /// credentials of Basic authentication are percent-encoded (RFC 6749, section 2.3.1).
    package enum Method: CaseIterable {
        case basic, body, unencodedBasic
    }

    package struct Tokens {
        package var identity: ProviderToken
        var access: String?
    }

    package static let clientRefused: LoginFailure = .misconfigured(
        "the provider refuses the client: check login.client_id and login.client_secret")

    package let login: AuthConfig.Login
    let provider: ProviderMetadata
    let outbound: any OutboundHTTP
    let timeoutMilliseconds: Int

    package init(
        login: AuthConfig.Login, provider: ProviderMetadata, outbound: any OutboundHTTP, timeoutMilliseconds: Int
    ) {
        self.login = login
        self.provider = provider
        self.outbound = outbound
        self.timeoutMilliseconds = timeoutMilliseconds
    }

    /// The methods to try, the likeliest first. All of them are tried, because a client is registered for just one
    /// method, whichever ones the provider lists.
    var methods: [Method] {
        guard let secret = login.clientSecret else { return [.body] }
        let isPlain = PercentEncoding.encode(login.clientID + secret) == login.clientID + secret
        let listed = provider.authenticationMethods
        let prefersBasic =
            !listed.contains("client_secret_post") || isPlain && listed.contains("client_secret_basic")
        return (prefersBasic ? [.basic, .body] : [.body, .basic]) + (isPlain ? [] : [.unencodedBasic])
    }

    /// Exchanges the code for its tokens. Returns them with the method that the provider has accepted.
    /// - Parameter known: the method that worked last time, which is tried first.
    package func redeem(_ code: String, of ticket: LoginTicket, trying known: Method? = nil) async throws(LoginFailure)
        -> (
            tokens: Tokens, method: Method
        )
    {
        var failures: [LoginFailure] = []
        for method in methods.filter({ $0 == known }) + methods.filter({ $0 != known }) {
            let response = try await outbound.askProvider(request(code, of: ticket, by: method))
            do {
                return (try Self.tokens(in: response), method)
            } catch {
                guard error == Self.clientRefused || !response.isSuccess && error != .codeRefused else { throw error }
                failures.append(error)
            }
        }
        throw failures.first { $0 != Self.clientRefused } ?? Self.clientRefused
    }

    func request(_ code: String, of ticket: LoginTicket, by method: Method) -> OutboundRequest {
        var fields: [(String, String)] = [
            ("grant_type", "authorization_code"), ("code", code), ("redirect_uri", ticket.returnAddress),
            ("code_verifier", ticket.verifier),
        ]
        var headers: HTTPHeaders = ["content-type": "application/x-www-form-urlencoded"]
        if let secret = login.clientSecret, method != .body {
            let pair: [String] = [login.clientID, secret].map { method == .basic ? PercentEncoding.encode($0) : $0 }
            let encoded = Data(pair.joined(separator: ":").utf8).base64EncodedString()
            headers.add(name: "authorization", value: "Basic " + encoded)
        } else {
            fields.append(("client_id", login.clientID))
            if let secret = login.clientSecret { fields.append(("client_secret", secret)) }
        }
        return OutboundRequest(
            method: .POST, url: provider.tokenURL, headers: headers, body: ByteBuffer(string: LoginTicket.form(fields)),
            timeoutMilliseconds: timeoutMilliseconds)
    }

    /// Parses the response of the token endpoint. Errors do not quote the provider's text, because that may contain the
    /// client secret.
    static func tokens(in response: OutboundResponse) throws(LoginFailure) -> Tokens {
        let body = (try? JSONBody(response.body)) ?? JSONBody()
        let error: String? = body["error"]
        // The provider Glewlwyd sends `invalid_code` instead of the standard `invalid_grant`.
        if error == "invalid_grant" || error == "invalid_code" { throw .codeRefused }
        if error == "invalid_client" || error == "unauthorized_client" || response.status == 401 { throw clientRefused }
        guard response.isSuccess else {
            throw .misconfigured(
                "the provider answers \(response.status) to the code: begin again, and if that fails too, check that "
                    + "Roost is registered there as a web application")
        }
        // This ID token is never sent in a header, so it needs no size limit beyond that of the response.
        guard let text: String = body["id_token"], let token = ProviderToken(text, maxBytes: .max) else {
            throw .misconfigured("the provider must send a signed, unencrypted ID token")
        }
        return Tokens(identity: token, access: body["access_token"])
    }

    /// Fetches the user's claims from the UserInfo endpoint (OpenID Connect Core 1.0, section 5.3). Returns nil if the
    /// provider has no such endpoint, or has issued no access token.
    package func userInfo(for tokens: Tokens) async throws(LoginFailure) -> JSONBody? {
        guard let url = provider.userInfoURL, let access = tokens.access else { return nil }
        let request = OutboundRequest(
            method: .GET, url: url, headers: ["authorization": "Bearer " + access],
            timeoutMilliseconds: timeoutMilliseconds)
        let response = try await outbound.askProvider(request)
        guard response.isSuccess, let claims = try? JSONBody(response.body) else {
            throw .misconfigured("\(url) answers \(response.status), and not with the user's claims as plain JSON")
        }
        guard let subject: String = claims["sub"], tokens.identity.texts(of: "sub") == [subject] else {
            throw .invalidToken("\(url) describes another sub than the ID token")
        }
        return claims
    }
}
