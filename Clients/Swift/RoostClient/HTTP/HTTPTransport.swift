internal import Foundation
internal import NIOCore
internal import NIOHTTP1
internal import NIOPosix
package import RoostHTTPClient
internal import Synchronization

#if os(Linux)
internal import RoostTLS
#endif

/// An HTTP response, whatever its status.
public struct APIResponse: Sendable {
    public let status: Int
    public let body: [UInt8]
    /// The `Retry-After` header.
    public let retryAfterMilliseconds: Int?
    /// Every response of a node has this header since version 1.5.
    var hasCacheControl: Bool = true
    public var isSuccess: Bool { (200..<300).contains(status) }
}

/// Calls one of several servers. If one can't be reached or answers 503, it tries the next.
package struct HTTPTransport: Sendable {
    private var maxBody = 16 * 1_048_576
    private var contentType = "application/json"
    private var onProgress: (@Sendable (Int) -> Void)?
    private let client: HTTPClient
    package var servers: [ServerAddress]
    /// The tokens that are each valid at one server, and are sent to no other.
    package var tokens: [ServerAddress: String] = [:]
    /// For one request to one server.
    private var timeout: TimeAmount
    /// Whether a repeatable request also goes to the next server if the first stays silent.
    private var hedges: Bool
    /// The server that is asked first. All copies of a transport share it.
    private let preferred = Shared<ServerAddress?>(nil)
    /// The server whose silence last let another one serve a request.
    private let silent = Shared<ServerAddress?>(nil)

    private static let hedgeAfter: Duration = .seconds(3)

    package init(client: HTTPClient, servers: [ServerAddress], timeoutSeconds: Int = 30, hedges: Bool = false) {
        self.hedges = hedges
        self.client = client
        self.servers = servers
        timeout = .seconds(Int64(timeoutSeconds))
    }

    package var perServer: [HTTPTransport] { servers.map { HTTPTransport(client: client, servers: [$0]) } }

    /// Asks this server first from now on.
    package func prefer(_ server: ServerAddress) { preferred.value.withLock { $0 = server } }

    /// The index of the server that is asked first.
    var preferredServer: Int { preferred.value.withLock { $0 }.flatMap(servers.firstIndex) ?? 0 }

    /// The server that has stayed silent since the last call, if there is one.
    func takeSilent() -> ServerAddress? { silent.value.withLock { $0.take() } }

    /// With room and time for a file, at 16 KiB a second.
    package func forFile(of size: Int, type: String, onProgress: (@Sendable (Int) -> Void)? = nil) -> HTTPTransport {
        var transport = self
        transport.onProgress = onProgress
        transport.hedges = false
        transport.maxBody = max(maxBody, size)
        transport.contentType = type
        transport.timeout += .seconds(Int64(size >> 14))
        return transport
    }

    /// - Parameters:
    ///   - target: path and query, with a leading slash.
    ///   - repeatable: the request may be sent again though it may have been carried out.
    /// - Throws: `unreachable` where no server answered.
    package func call(
        _ method: String, _ target: String, token: String? = nil, body: [UInt8]? = nil, repeatable: Bool
    ) async throws(RoostError) -> APIResponse {
        if let fault = token.flatMap(RoostError.invalidToken) { throw fault }
        if let fault = tokens.values.lazy.compactMap(RoostError.invalidToken).first { throw fault }
        var failure = RoostError(.unreachable, "there is no server to ask", retryable: true)
        var refusal: APIResponse?
        var headers = HTTPHeaders()
        if let token { headers.add(name: "Authorization", value: "Bearer \(token)") }
        if body != nil { headers.add(name: "Content-Type", value: contentType) }
        if method == "GET", target.hasPrefix("/api/") { headers.add(name: "Accept-Encoding", value: "gzip") }
        let first = preferredServer
        for place in first..<first + servers.count {
            let (server, next) = (servers[place % servers.count], servers[(place + 1) % servers.count])
            do {
                let answer = try await ask(server, or: hedges && repeatable ? next : nil) { [headers] server, onHead in
                    var headers = headers
                    if let own = tokens[server] { headers.replaceOrAdd(name: "Authorization", value: "Bearer \(own)") }
                    return try await send(
                        method, server.description + target, headers: headers, body: body, repeatable: repeatable,
                        onHead: onHead)
                }
                guard answer.status == 503 else { return answer }
                refusal = answer
                // After a 503 the outcome is unknown, so retry only idempotent requests.
                guard repeatable else { return answer }
            } catch {
                failure = RoostError(.unreachable, "\(server): \(Self.describe(error, of: server))", retryable: true)
                guard repeatable || Self.neverSent(error), !Task.isCancelled else { throw failure }
            }
        }
        if let refusal { return refusal }
        guard servers.count > 1 else { throw failure }
        throw RoostError(
            .unreachable, "none of \(servers.count) servers was reached; the last: \(failure.detail)", retryable: true)
    }

    /// Asks `spare` as well if `server` has not begun to answer in time. Whichever serves the request is preferred.
    private func ask(
        _ server: ServerAddress, or spare: ServerAddress?,
        _ send: @escaping @Sendable (ServerAddress, _ onHead: (@Sendable () -> Void)?) async throws -> APIResponse
    ) async throws -> APIResponse {
        guard let spare else { return try await send(server, nil) }
        let hasBegun = Shared(false)
        return try await withThrowingTaskGroup(of: (ServerAddress, APIResponse)?.self) { group in
            defer { group.cancelAll() }
            group.addTask { (server, try await send(server) { hasBegun.value.withLock { $0 = true } }) }
            group.addTask {
                try await Task.sleep(for: Self.hedgeAfter)
                guard !hasBegun.value.withLock({ $0 }), let answer = try? await send(spare, nil) else { return nil }
                return answer.status < 500 ? (spare, answer) : nil
            }
            for try await case (let winner, let answer)? in group {
                if answer.status < 500 { prefer(winner) }
                if winner != server { silent.value.withLock { $0 = server } }
                return answer
            }
            throw CancellationError()
        }
    }

    private func send(
        _ method: String, _ url: String, headers: HTTPHeaders, body: [UInt8]?, repeatable: Bool,
        onHead: (@Sendable () -> Void)?
    )
        async throws -> APIResponse
    {
        let response = try await client.send(
            HTTPMethod(rawValue: method), url, headers: headers, body: body.map { ByteBuffer(bytes: $0) },
            timeout: timeout, maxResponseBytes: maxBody, isRepeatable: repeatable, onHead: onHead,
            onProgress: onProgress)
        let seconds = response.head.headers.retryAfterSeconds(now: Int(Date().timeIntervalSince1970))
        let isPacked =
            response.head.headers["content-encoding"] == ["gzip"] && headers.contains(name: "accept-encoding")
        return APIResponse(
            status: response.status,
            body: isPacked ? try response.body.gunzipped(maxBytes: maxBody) : Array(response.body.readableBytesView),
            retryAfterMilliseconds: seconds.map { min($0, 3_600) * 1_000 },
            hasCacheControl: response.head.headers.contains(name: "cache-control"))
    }

    private static func neverSent(_ error: any Error) -> Bool {
        if error is NIOConnectionError { return true }
        #if os(Linux)
        if error as? TLSError == .handshakeDeclined { return true }
        #endif
        if let error = error as? IOError { return error.errnoCode == ECONNREFUSED }
        if case HTTPClient.Failure.unknownHost = error { return true }
        if case ChannelError.connectTimeout = error { return true }
        return false
    }

    private static func describe(_ error: any Error, of server: ServerAddress) -> String {
        if let trouble = ClientTLS.trouble(error, host: server.host) { return trouble }
        if error is NIOConnectionError || error is IOError { return WebSocketDialer.describe(error) }
        return String(describing: error)
    }
}

/// Encodes request bodies, and decodes responses into values or errors (RFC 9457).
package enum APICoding {
    private struct Problem: Decodable {
        var title: String?
        var detail: String?
        var code: String?
        var reason: String?
    }

    static func decode<Value: Decodable>(_ type: Value.Type, from answer: APIResponse) throws(RoostError) -> Value {
        guard answer.isSuccess else { throw error(of: answer) }
        do {
            return try JSONDecoder().decode(type, from: Data(answer.body))
        } catch {
            throw RoostError(.protocol, "the server's answer can't be read: \(error)", status: answer.status)
        }
    }

    package static func error(of answer: APIResponse) -> RoostError {
        let problem = try? JSONDecoder().decode(Problem.self, from: Data(answer.body))
        if answer.status == 404, problem?.code == "not_found", !answer.hasCacheControl {
            return .nodeTooOld(status: 404)
        }
        let code: RoostError.Code =
            switch (answer.status, problem?.code) {
            case (401, _): .unauthorized
            case (_, let code?): .init(rawValue: code)
            case (429, _): .rateLimited
            case (503, _): .unavailable
            default: .init(rawValue: "http_\(answer.status)")
            }
        var error = RoostError(
            code, problem?.detail ?? problem?.title ?? "HTTP status \(answer.status)",
            retryable: answer.status == 429 || answer.status == 503 || code == .signOnRequired,
            retryAfterMilliseconds: answer.retryAfterMilliseconds, status: answer.status)
        if answer.status == 401 { error.reason = problem?.reason.flatMap(AccountEnd.init(rawValue:)) }
        return error
    }

    /// Foundation takes scalars too.
    static func value<Value: Decodable>(_ type: Value.Type, of content: ByteBuffer) throws -> Value {
        try JSONDecoder().decode(type, from: Data(content.readableBytesView))
    }

    static func encode(_ value: some Encodable) throws(RoostError) -> [UInt8] {
        do {
            return Array(try JSONEncoder().encode(value))
        } catch {
            throw RoostError(.protocol, "can't be written as JSON: \(error)")
        }
    }
}

/// A mutex cannot be copied, so copies and tasks share it through this.
private final class Shared<Value: Sendable>: Sendable {
    let value: Mutex<Value>

    init(_ first: Value) { value = Mutex(first) }
}
