internal import NIOCore
internal import NIOHTTP1
internal import RoostHTTPClient
internal import RoostProtocol

/// The parts of an identity provider's discovery document that a login needs (OpenID Connect Discovery 1.0, section 3).
package struct ProviderMetadata: Sendable, Equatable {
    let authorizationURL: String
    let tokenURL: String
    let keysURL: String?
    let userInfoURL: String?
    /// The ways in which a client may present its secret.
    let authenticationMethods: [String]
    /// Whether the provider adds `iss` to the URL to which it sends the browser back (RFC 9207).
    let namesItself: Bool

    /// Returns the URL of an issuer's discovery document. Some issuers end in a slash, which is not doubled.
    static func address(of issuer: String) -> String {
        String(issuer.hasSuffix("/") ? issuer.dropLast() : issuer[...]) + "/.well-known/openid-configuration"
    }

    package static func fetch(
        of issuer: String, by outbound: any OutboundHTTP, timeoutMilliseconds: Int
    ) async throws(LoginFailure) -> ProviderMetadata {
        let request = OutboundRequest(method: .GET, url: address(of: issuer), timeoutMilliseconds: timeoutMilliseconds)
        let response = try await outbound.askProvider(request)
        guard response.isSuccess else {
            throw .misconfigured("\(request.url) answers \(response.status): check the setting issuer")
        }
        return try ProviderMetadata(response.body, issuer: issuer)
    }

    init(_ text: ByteBuffer, issuer: String) throws(LoginFailure) {
        guard let document = try? JSONBody(text), let named: String = document["issuer"] else {
            throw .misconfigured("\(Self.address(of: issuer)) is not a discovery document: check the setting issuer")
        }
        guard named == issuer else {
            throw .misconfigured("the provider calls itself \(named.prefix(256)): set issuer to exactly that")
        }
        // If the issuer uses HTTPS, its endpoints must too, because the browser is sent to one of them and the client
        // secret to another.
        let needsTLS = HTTPURL(issuer)?.origin.isSecure ?? true
        func url(_ field: String) throws(LoginFailure) -> String {
            guard let text: String = document[field], let url = HTTPURL(text), url.origin.isSecure || !needsTLS else {
                throw .misconfigured("the discovery document's \(field) must be an \(needsTLS ? "https" : "http") URL")
            }
            return text
        }
        authorizationURL = try url("authorization_endpoint")
        tokenURL = try url("token_endpoint")
        keysURL = document.has("jwks_uri") ? try url("jwks_uri") : nil
        userInfoURL = try? url("userinfo_endpoint")
        authenticationMethods = document["token_endpoint_auth_methods_supported"] ?? ["client_secret_basic"]
        namesItself = document["authorization_response_iss_parameter_supported"] ?? false
    }
}

extension OutboundHTTP {
    /// Sends a request for JSON to an identity provider. The operator has chosen the provider, so it may have a private
    /// IP address.
    func askProvider(_ request: OutboundRequest) async throws(LoginFailure) -> OutboundResponse {
        var request = request
        request.headers.add(name: "accept", value: "application/json")
        request.maxResponseBytes = 262_144
        request.allowPrivate = true
        request.acceptsPartialBody = true
        let response: OutboundResponse
        do { response = try await send(request) } catch { throw .unreachable("\(request.url): \(error)") }
        guard response.status < 500, response.status != 429 else {
            throw .unreachable("\(request.url) answers \(response.status)")
        }
        return response
    }
}
