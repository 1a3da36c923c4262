internal import NIOCore
internal import NIOPosix
internal import RoostModel

/// Holds the access token of a `Messenger`, and gets the next token.
@MainActor
final class TokenSource {
    private let client: RoostClient
    let getToken: (@Sendable () async throws -> String?)?
    var current: AccessToken?
    /// Whether `current` must be checked before use, because another user may have signed in to the app since it was
    /// obtained.
    var isDoubted: Bool = false
    /// The last token for whose revocation the store was emptied.
    var revoked: String?
    /// A call of `getToken` that has not returned after this time counts as failed.
    var timeout: TimeAmount = .seconds(30)

    init(client: RoostClient, stored: AccountRecord, getToken: (@Sendable () async throws -> String?)?) {
        self.client = client
        self.getToken = getToken
        guard getToken == nil, let token = stored.token, let user = stored.user else { return }
        current = AccessToken(token: token, userID: user, expiresIn: 0)
    }

    /// Returns the token from `getToken`, or the current token if the app has not provided that function.
    /// - Throws: `unauthorized` if there is no token, and a retryable error if there may be one later.
    func ask() async throws(RoostError) -> String {
        var given = current?.token
        if let getToken {
            do { given = try await Self.call(getToken, within: timeout) } catch {
                throw RoostError(.unreachable, "getToken has failed: \(error)", retryable: true)
            }
        }
        guard let given else { throw RoostError(.unauthorized, "nobody is signed in") }
        return given
    }

    /// Asks a node which user the token belongs to. If there is no `getToken`, it exchanges the token for a new one
    /// instead.
    func confirm(_ given: String) async throws(RoostError) -> AccessToken {
        guard getToken != nil else { return try await client.submit("POST", "/api/token", [:], given).decoded() }
        return AccessToken(token: given, userID: try await client.profile(token: given).user.userID, expiresIn: 0)
    }

    /// Calls `getToken` with a timeout. A task group would wait for a function that ignores its cancellation, so the
    /// result goes through a promise.
    private nonisolated static func call(
        _ getToken: @escaping @Sendable () async throws -> String?, within timeout: TimeAmount
    ) async throws -> String? {
        let eventLoop: any EventLoop = MultiThreadedEventLoopGroup.singleton.next()
        let promise = eventLoop.makePromise(of: String?.self)
        let asking = promise.completeWithTask { try await getToken() }
        let timer = eventLoop.scheduleTask(in: timeout) { promise.fail(RoostError(.timeout, "it has not returned")) }
        defer {
            timer.cancel()
            asking.cancel()
        }
        return try await withTaskCancellationHandler {
            try await promise.futureResult.get()
        } onCancel: {
            promise.fail(CancellationError())
        }
    }
}
