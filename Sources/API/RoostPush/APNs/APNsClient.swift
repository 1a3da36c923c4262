internal import NIOCore
internal import NIOHPACK
internal import RoostAPI
internal import RoostHTTPClient
internal import RoostNode
internal import Synchronization

/// Posts notifications to Apple's push service (APNs), in its production or its sandbox environment.
///
/// APNs and FCM are built in, or every team with a phone app would have to run a relay. A cluster serves one app per
/// vendor. Both services report a wrong setting much like a dead token, so a subscription ends only on an error that no
/// wrong setting can cause.
final class APNsClient: Sendable {
    struct Request {
        var token: String
        var isSandbox: Bool
        var headers: HPACKHeaders
        var body: ByteBuffer
    }

    /// Apple closes a connection that keeps sending to invalid device tokens, so each such token is tried only once an
    /// hour.
    private static let badTokenSeconds = 3_600
    /// The most invalid device tokens that are remembered. When the table is full, it is emptied.
    private static let maxBadTokens = 4_096

    private let topic: String
    private let key: APNsKey
    private let production, sandbox: HTTP2Client
    private let badTokens = Mutex<[String: (response: APNsResponse, isSandbox: Bool, at: Int)]>([:])

    init(_ config: PushConfig.APNs) throws {
        topic = config.topic
        key = try APNsKey(config)
        let dialler = try OutboundClient.http2Dialler()
        production = HTTP2Client(url: config.url ?? "https://api.push.apple.com", dialler: dialler)
        sandbox = HTTP2Client(url: config.url ?? "https://api.sandbox.push.apple.com", dialler: dialler)
    }

    /// Sends a notification. Retries once if a new connection or a new provider token (the node's credential) may help.
    /// - Parameter now: the current time, in seconds since 1970.
    func send(_ request: Request, now: Int) async throws -> APNsResponse {
        if let known = badTokens.withLock({ $0[request.token] }), known.isSandbox == request.isSandbox,
            abs(now - known.at) < Self.badTokenSeconds
        {
            return known.response
        }
        let authorization = try await key.authorization(now: now)
        var response = try await post(request, authorization)
        if response.isAboutConnection
            || response.reason == "ExpiredProviderToken" && key.replace(authorization, now: now)
        {
            response = try await post(request, key.authorization(now: now))
        }
        if response.reason == "TooManyProviderTokenUpdates" { key.keepToken(now: now) }
        if response.isAboutToken {
            badTokens.withLock { [response] in
                if $0.count >= Self.maxBadTokens { $0 = [:] }
                $0[request.token] = (response, request.isSandbox, now)
            }
        }
        return response
    }

    private func post(_ request: Request, _ authorization: String) async throws -> APNsResponse {
        var headers = request.headers
        headers.add(name: "apns-topic", value: topic)
        headers.add(name: "authorization", value: authorization, indexing: .nonIndexable)
        let client = request.isSandbox ? sandbox : production
        let response = try await client.post("/3/device/" + request.token, headers: headers, body: request.body) {
            let parsed = APNsResponse($0)
            return !parsed.isAboutConnection && parsed.reason != "Shutdown"
        }
        return APNsResponse(response)
    }
}
