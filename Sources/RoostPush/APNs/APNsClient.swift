internal import NIOCore
internal import NIOHPACK
internal import RoostHTTP
internal import RoostNode
internal import RoostServer
internal import Synchronization

/// Posts notifications to Apple's two environments.
final class APNsClient: Sendable {
    struct Request {
        var token: String
        var isSandbox: Bool
        var headers: HPACKHeaders
        var body: ByteBuffer
    }

    /// Apple ends a connection that keeps sending to bad tokens, so each is tried once an hour.
    private static let (badTokenSeconds, maxBadTokens) = (3_600, 4_096)

    private let topic: String
    private let key: APNsKey
    private let production, sandbox: HTTP2Client
    private let badTokens = Mutex<[String: (answer: APNsResponse, isSandbox: Bool, at: Int)]>([:])

    init(_ config: PushConfig.APNs) throws {
        topic = config.topic
        key = try APNsKey(config)
        let dialler = try OutboundClient.http2Dialler()
        production = HTTP2Client(url: config.url ?? "https://api.push.apple.com", dialler: dialler)
        sandbox = HTTP2Client(url: config.url ?? "https://api.sandbox.push.apple.com", dialler: dialler)
    }

    /// Tries once more if a new provider token or connection may help.
    /// - Parameter now: seconds since 1970.
    func send(_ request: Request, now: Int) async throws -> APNsResponse {
        if let known = badTokens.withLock({ $0[request.token] }), known.isSandbox == request.isSandbox,
            abs(now - known.at) < Self.badTokenSeconds
        {
            return known.answer
        }
        let authorization = try key.authorization(now: now)
        var answer = try await post(request, authorization)
        if answer.isAboutConnection || answer.reason == "ExpiredProviderToken" && key.replace(authorization, now: now) {
            answer = try await post(request, key.authorization(now: now))
        }
        if answer.reason == "TooManyProviderTokenUpdates" { key.keepToken(now: now) }
        if answer.isAboutToken {
            badTokens.withLock { [answer] in
                if $0.count >= Self.maxBadTokens { $0 = [:] }
                $0[request.token] = (answer, request.isSandbox, now)
            }
        }
        return answer
    }

    private func post(_ request: Request, _ authorization: String) async throws -> APNsResponse {
        var headers = request.headers
        headers.add(name: "apns-topic", value: topic)
        headers.add(name: "authorization", value: authorization, indexing: .nonIndexable)
        let client = request.isSandbox ? sandbox : production
        let response = try await client.post("/3/device/" + request.token, headers: headers, body: request.body) {
            let answer = APNsResponse($0)
            return !answer.isAboutConnection && answer.reason != "Shutdown"
        }
        return APNsResponse(response)
    }
}
