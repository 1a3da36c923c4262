package import NIOCore
package import NIOHTTP1

#if os(Linux)
package import RoostTLS
#endif

/// Makes HTTP/1.1 calls with whole bodies, and keeps connections for the next call. It follows no redirects.
package struct HTTPClient: Sendable {
    package struct Options: Sendable {
        package var connectTimeout = TimeAmount.seconds(10)
        /// Whether the timeout of a call begins again whenever a part of its response arrives.
        package var timesOutOnlyInSilence: Bool = false
        /// Further calls wait for their turn, until they time out.
        package var maxCallsPerOrigin = 8
        /// Of all origins together. Beyond it, the connection that has been idle longest is closed.
        package var maxIdleConnections = 256
        /// Nil trusts `authorities`.
        package var tls: TLSContext?
        package var authorities = TrustedCAs()
        package var proxies = ProxySettings()
        package var localAddress: SocketAddress?
        /// Sees each address of a host before any is connected to, and throws to refuse the call.
        package var checkAddress: @Sendable (SocketAddress) throws -> Void = { _ in }
        /// Asked before each new connection. If it is false, the call fails.
        package var hasFilesToSpare: @Sendable () -> Bool = { true }
        /// Whether a proxy may get the host's name, whose addresses `checkAddress` then never sees.
        package var proxyMayResolve: @Sendable (HTTPURL.Origin) -> Bool = { _ in false }

        package init() {}
    }

    package struct Response: Sendable {
        package let head: HTTPResponseHead
        package var body = ByteBuffer()
        package var status: Int { Int(head.status.code) }
    }

    package enum Failure: Error, Equatable, CustomStringConvertible {
        case invalidURL
        case unknownHost(String)
        case timedOut
        case closed
        case responseTooLarge(status: Int)
        case tooMuchOverhead
        case tooManyFiles
        case proxy(String)
        /// The call might have worked with `proxyMayResolve`.
        case proxyNeedsName(String)

        package var description: String {
            switch self {
            case .invalidURL: "the URL must start with http:// or https:// and name a host"
            case .unknownHost(let host): "unknown host \(host)"
            case .timedOut: "no answer in time"
            case .closed: "the connection was closed before the answer was complete"
            case .responseTooLarge(let status): "the answer (status \(status)) is too large"
            case .tooMuchOverhead: "the other side sent too many headers or too much padding"
            case .tooManyFiles: "this process has too many open files: raise its limit (ulimit -Hn)"
            case .proxy(let reason), .proxyNeedsName(let reason): reason
            }
        }
    }

    package let eventLoop: any EventLoop
    private let options: Options
    private let pool: NIOLoopBoundBox<ConnectionPool>

    package init(on eventLoop: any EventLoop, options: Options = Options()) {
        self.eventLoop = eventLoop
        self.options = options
        pool = .makeBoxSendingValue(ConnectionPool(on: eventLoop, options: options), eventLoop: eventLoop)
    }

    /// A user and password in the URL are sent as Basic authentication.
    /// - Parameters:
    ///   - timeout: from now to the last byte of the response.
    ///   - isRepeatable: if a kept connection ends before any byte of the answer, the request is sent once more, on a
    ///     new one (RFC 9112, section 9.3.1).
    ///   - acceptsPartialBody: if the connection breaks after the head of the response, that is returned with as much of
    ///     the body as has come. Many servers end a body without a length by closing without TLS's `close_notify`.
    ///   - cutsLongBody: a body is returned up to `maxResponseBytes` or the time-out, and the connection is closed.
    ///   - onProgress: is told how many bytes of the body the socket has taken.
    /// - Throws: `Failure`, `CancellationError`, or the error of the socket, TLS or the parser.
    package func send(
        _ method: HTTPMethod, _ url: String, headers: HTTPHeaders = [:], body: ByteBuffer? = nil,
        timeout: TimeAmount, maxResponseBytes: Int, isRepeatable: Bool = true, acceptsPartialBody: Bool = false,
        cutsLongBody: Bool = false, onHead: (@Sendable () -> Void)? = nil, onProgress: (@Sendable (Int) -> Void)? = nil
    ) async throws -> Response {
        guard let url = HTTPURL(url) else { throw Failure.invalidURL }
        try Task.checkCancellation()
        var head = HTTPRequestHead(version: .http1_1, method: method, uri: url.target, headers: headers)
        if !headers.contains(name: "host") { head.headers.add(name: "host", value: url.origin.hostHeader) }
        if body != nil || ![.GET, .HEAD, .DELETE].contains(method) {
            head.headers.replaceOrAdd(name: "content-length", value: String(body?.readableBytes ?? 0))
        }
        if let credentials = url.authorization, !headers.contains(name: "authorization") {
            head.headers.add(name: "authorization", value: credentials)
        }
        let route = CallRoute(to: url.origin, options)
        if case .forwarded(let proxy) = route {
            head.uri = "http://" + url.origin.hostHeader + url.target
            if let credentials = proxy.authorization {
                head.headers.add(name: "proxy-authorization", value: credentials)
            }
        }
        let promise = eventLoop.makePromise(of: Response.self)
        eventLoop.execute { [head] in
            let call = Call(
                to: url.origin, by: route, head, body: body, maxResponseBytes: maxResponseBytes,
                isRepeatable: isRepeatable, response: promise)
            (call.onProgress, call.onHead) = (onProgress, onHead)
            call.acceptsPartialBody = acceptsPartialBody
            call.cutsLongBody = cutsLongBody
            pool.value.add(call, timeout: timeout)
        }
        let response = try await withTaskCancellationHandler {
            try await promise.futureResult.get()
        } onCancel: {
            promise.fail(CancellationError())
        }
        if case .forwarded(let proxy) = route, response.head.status == .proxyAuthenticationRequired {
            throw Failure.proxy(proxy.refusal(of: method.rawValue, status: response.status))
        }
        return response
    }

    /// Opens a connection for another protocol than HTTP/1.1, which the caller then owns. Call it on the event loop.
    package func connect(to origin: HTTPURL.Origin, timeout: TimeAmount) -> EventLoopFuture<any Channel> {
        var route = CallRoute(to: origin, options)
        if case .forwarded(let proxy) = route { route = .tunnel(proxy) }
        // The dialler gives up when its call fails.
        let head = HTTPRequestHead(version: .http1_1, method: .CONNECT, uri: origin.authority)
        let call = Call(
            to: origin, by: route, head, body: nil, maxResponseBytes: 0, isRepeatable: false,
            response: eventLoop.makePromise())
        let timer = eventLoop.scheduleTask(in: timeout) { [response = call.response] in response.fail(Failure.timedOut)
        }
        return Dialer(on: eventLoop, options: options).connect(for: call).always { [response = call.response] result in
            timer.cancel()
            response.succeed(Response(head: HTTPResponseHead(version: .http1_1, status: .ok)))
            guard let pipeline = try? result.get().pipeline.syncOperations,
                let limit = try? pipeline.handler(type: OverheadLimit.self)
            else { return }
            pipeline.removeHandler(limit, promise: nil)
        }
    }

    /// Cancels all calls and closes all connections.
    package func shutdown() async {
        try? await eventLoop.submit { pool.value.shutdown() }.get()
    }
}
