internal import Foundation

/// A second factor that is being set up, and waits to be confirmed with its first code.
public struct PendingFactor: Sendable, Equatable, Decodable {
    /// Show this `otpauth://` URI as a QR code, or open it in an authenticator.
    public let uri: String

    /// The secret in Base32, for people who type it in.
    public var key: String { URLComponents(string: uri)?.queryItems?.first { $0.name == "secret" }?.value ?? "" }
}

/// A second factor that has just been turned on.
public struct ConfirmedFactor: Sendable, Equatable, Decodable {
    /// The recovery codes, each of which works once in place of an authenticator's code. They cannot be fetched again.
    public let recoveryCodes: [String]
    /// A full token, if the request was made with a token that was good only for adding a second factor. If this is nil
    /// even then, log in again.
    public let token: AccessToken?

    private enum Keys: String, CodingKey { case recoveryCodes = "recovery_codes", token = "access_token" }
    public init(from decoder: any Decoder) throws {
        let values = try decoder.container(keyedBy: Keys.self)
        recoveryCodes = try values.decode([String].self, forKey: .recoveryCodes)
        token = values.contains(.token) ? try AccessToken(from: decoder) : nil
    }
}

extension RoostClient {
    /// Begins to add or replace a second factor. Nothing changes until `confirmSecondFactor`.
    /// - Parameter code: a code of the factor that is to be replaced.
    public func beginSecondFactor(password: String, code: String? = nil, token: String) async throws(RoostError)
        -> PendingFactor
    {
        try await submitOnce("POST", "/api/me/totp", ["password": password, "code": code], token).decoded()
    }

    /// Turns the factor on with its first code, and ends the user's other tokens.
    public func confirmSecondFactor(code: String, token: String) async throws(RoostError) -> ConfirmedFactor {
        try await submitOnce("PUT", "/api/me/totp", ["code": code], token).decoded()
    }

    public func removeSecondFactor(password: String, code: String, token: String) async throws(RoostError) {
        try await submitOnce("DELETE", "/api/me/totp", ["password": password, "code": code], token)
    }

    /// Sends a request without retries. A code works only once, so a request that may have arrived is not sent to
    /// another node.
    @discardableResult
    func submitOnce(
        _ method: String, _ target: String, _ fields: [String: String?], _ token: String?
    ) async throws(RoostError) -> APIResponse {
        try await submit(method, target, fields.mapValues { $0.map(JSONValue.string) }, token, repeatable: false)
    }
}

extension AccessToken {
    /// - Throws: `totpRequired` if this token is good only for adding a second factor, and cannot open a session.
    func requireFull() throws(RoostError) {
        if mustEnrol {
            throw RoostError(.totpRequired, "this team requires a second factor: add one first", status: 403)
        }
    }
}
