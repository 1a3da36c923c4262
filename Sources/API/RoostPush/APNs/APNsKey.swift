internal import JWTKit
internal import RoostConfig
internal import RoostNode
internal import Synchronization

/// The operator's signing key for Apple's push service (APNs), and the provider token (a JWT) that the node signs with
/// it and uses for all requests. Times are in seconds since 1970.
final class APNsKey: Sendable {
    /// How long a token is used, in seconds. Apple refuses tokens that are older than 60 minutes.
    private static let lifetime = 3_000
    /// The least time between two early renewals, in seconds. Apple refuses tokens that are renewed within 20 minutes.
    private static let pause = 1_200

    private struct State {
        var token: (authorization: String, issued: Int)?
        var keptUntil = 0

        func authorization(at now: Int) -> String? {
            token.flatMap { abs(now - $0.issued) < APNsKey.lifetime ? $0.authorization : nil }
        }
    }

    private let key: ServiceKey
    private let config: PushConfig.APNs
    private let state = Mutex(State())

    init(_ config: PushConfig.APNs) throws(ConfigError) {
        let setting = "push.apns.key_file"
        let text = String(decoding: try ServiceKey.read(config.keyFile, for: setting), as: UTF8.self)
        guard let key = try? ES256PrivateKey(pem: text) else {
            throw ConfigError(
                path: setting,
                reason: "\(config.keyFile) holds no P-256 private key: name the AuthKey_….p8 from Apple, "
                    + "unchanged, and not a certificate or a .p12")
        }
        self.key = .es256(key)
        self.config = config
    }

    func authorization(now: Int) async throws -> String {
        if let current = state.withLock({ $0.authorization(at: now) }) { return current }
        let signed = try await "bearer " + key.sign(.init(iss: config.teamID, iat: now), keyID: config.keyID)
        return state.withLock { state in
            // Another request may have signed a token meanwhile, and Apple must see only one.
            if let current = state.authorization(at: now) { return current }
            state.token = (signed, now)
            return signed
        }
    }

    /// Discards a token that Apple reports as expired, but at most once in 20 minutes. Returns whether a retry would
    /// use a different token.
    func replace(_ authorization: String, now: Int) -> Bool {
        state.withLock { state in
            guard state.token?.authorization == authorization else { return true }
            guard now >= state.keptUntil else { return false }
            state = State(keptUntil: now + Self.pause)
            return true
        }
    }

    /// Keeps `replace` from discarding a token for the next 20 minutes.
    func keepToken(now: Int) { state.withLock { $0.keptUntil = now + Self.pause } }
}
