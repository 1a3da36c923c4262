internal import Foundation
internal import JWTKit
internal import NIOCore
internal import NIOHTTP1
internal import RoostAPI
internal import RoostConfig
internal import RoostProtocol

/// A Google service account for Firebase Cloud Messaging (FCM), and the access token that the node fetches for it.
/// Times are in seconds since 1970.
actor FCMAccount {
    /// The error that is thrown when Google refuses to issue a token for the account.
    struct Refusal: Error {
        let text: String
    }

    private static let tokenURL = "https://oauth2.googleapis.com/token"
    /// How long a failure to fetch a token is cached. Meanwhile, all pushes fail with the same error.
    private static let failureSeconds = 5
    /// The least time between two replacements of a token that FCM has refused.
    private static let renewalPause = 60

    let project: String
    let email: String
    private let key: ServiceKey
    private let keyID: String?
    private let url: String
    private let outbound: any OutboundHTTP
    private var last: (authorization: Result<String, any Error>, valid: ClosedRange<Int>)?
    private var replacedAt = 0
    /// The callers that wait for the running fetch of a token. It is nil if no fetch is running.
    private var waiting: [CheckedContinuation<Void, Never>]?

    init(file path: String, outbound: any OutboundHTTP) throws(ConfigError) {
        let setting = "push.fcm.service_account_file"
        func failure(_ reason: String) -> ConfigError {
            let advice = "generate a private key under Project settings, Service accounts in the Firebase console"
            return ConfigError(path: setting, reason: "\(path) \(reason): \(advice)")
        }
        guard let file = try? JSONBody(ByteBuffer(bytes: try ServiceKey.read(path, for: setting))) else {
            _ = try ServiceKey.read(path, for: setting)
            throw failure("is not a JSON object")
        }
        if file.has("project_info") { throw failure("is the app's google-services.json") }
        func text(_ name: String) throws(ConfigError) -> String {
            let text = (file[name] as String?)?.trimmingCharacters(in: .whitespacesAndNewlines) ?? ""
            guard !text.isEmpty else { throw failure("has no \(name)") }
            return text
        }
        let project = try text("project_id")
        let email = try text("client_email")
        let pem = try text("private_key")
        guard project.wholeMatch(of: /[A-Za-z0-9._:-]+/) != nil else { throw failure("has an invalid project_id") }
        guard let key = try? Insecure.RSA.PrivateKey(pem: pem) else {
            throw failure("has a private_key that is damaged, or not RSA of at least 2,048 bits")
        }
        let url = file.has("token_uri") ? try text("token_uri") : Self.tokenURL
        guard (try? OutboundClient.check(url, allowPrivate: true)) != nil else {
            throw failure("has a token_uri that is no URL")
        }
        self.project = project
        self.email = email
        self.key = .rs256(key)
        self.keyID = file["private_key_id"]
        self.url = url
        self.outbound = outbound
    }

    /// Returns the value for the `Authorization` header, and fetches a new token if necessary. Concurrent callers share
    /// one fetch.
    func authorization(now: Int) async throws -> String {
        while waiting != nil { await withCheckedContinuation { waiting?.append($0) } }
        if let last, last.valid.contains(now) { return try last.authorization.get() }
        waiting = []
        defer { for waiter in waiting.take() ?? [] { waiter.resume() } }
        do {
            let (token, seconds) = try await fetch(now: now)
            last = (.success("Bearer " + token), now - 60...now + max(seconds - 300, seconds / 2))
            return "Bearer " + token
        } catch {
            last = (.failure(error), now - 60...now + Self.failureSeconds)
            throw error
        }
    }

    /// Discards a token that FCM has refused, but at most once a minute. Returns whether a retry would use a different
    /// token.
    func replace(_ authorization: String, now: Int) -> Bool {
        guard (try? last?.authorization.get()) == authorization else { return true }
        guard abs(now - replacedAt) >= Self.renewalPause else { return false }
        last = nil
        replacedAt = now
        return true
    }

    /// Exchanges a signed JWT for an access token (RFC 7523). Returns the token and its lifetime.
    private func fetch(now: Int) async throws -> (token: String, seconds: Int) {
        let scope = "https://www.googleapis.com/auth/firebase.messaging"
        let claims = ServiceKey.Claims(iss: email, aud: Self.tokenURL, scope: scope, iat: now, exp: now + 3_600)
        let jwt = try await key.sign(claims, keyID: keyID)
        let form = "grant_type=urn%3Aietf%3Aparams%3Aoauth%3Agrant-type%3Ajwt-bearer&assertion=" + jwt
        let response = try await outbound.send(
            OutboundRequest(
                method: .POST, url: url, headers: ["content-type": "application/x-www-form-urlencoded"],
                body: ByteBuffer(string: form), allowPrivate: true))
        let body = try? JSONBody(response.body)
        if response.isSuccess, let token: String = body?["access_token"] {
            return (token, min(max(body?["expires_in"] ?? 3_600, 0), 86_400))
        }
        let words: [String?] = [body?["error"], body?["error_description"]]
        let said = ByteBuffer(string: words.compactMap { $0 }.joined(separator: ": ")).printable()
        let text = "the account's token_uri answered \(response.status) " + (said.isEmpty ? "without a token" : said)
        if response.status >= 500 || response.status == 429 { throw OutboundError.failed(text) }
        throw Refusal(text: text)
    }
}
