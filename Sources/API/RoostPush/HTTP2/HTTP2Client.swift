internal import NIOCore
internal import NIOHPACK
internal import RoostAPI
internal import RoostHTTPClient

/// Posts small bodies to one server, over one HTTP/2 connection that stays open. For an `http://` URL, the client
/// speaks HTTP/2 from the first byte, without an upgrade. The caller must limit the number of concurrent requests.
final class HTTP2Client: Sendable {
    private static let timeout = TimeAmount.seconds(10)

    private let url: String
    private let dialler: HTTPClient
    private let connection: NIOLoopBoundBox<HTTP2Connection?>

    /// - Parameter dialler: the client that opens connections. Its TLS settings must offer the protocol `h2`.
    init(url: String, dialler: HTTPClient) {
        self.url = url
        self.dialler = dialler
        connection = .makeEmptyBox(eventLoop: dialler.eventLoop)
    }

    /// Sends a POST request and returns its response.
    /// - Parameters:
    ///   - path: the text that is appended to the path of the client's URL.
    ///   - keepsConnection: returns false if the response shows that later requests need a new connection.
    func post(
        _ path: String, headers: HPACKHeaders, body: ByteBuffer,
        keepsConnection: @escaping @Sendable (OutboundResponse) -> Bool
    ) async throws -> OutboundResponse {
        try Task.checkCancellation()
        let promise = dialler.eventLoop.makePromise(of: OutboundResponse.self)
        dialler.eventLoop.execute { [self] in
            guard let connection = open() else { return promise.fail(OutboundError.invalidURL) }
            let deadline = dialler.eventLoop.now + Self.timeout
            let timer = dialler.eventLoop.scheduleTask(deadline: deadline) { promise.fail(OutboundError.timedOut) }
            promise.futureResult.assumeIsolated().whenComplete { result in
                timer.cancel()
                if (try? result.map(keepsConnection).get()) != true { connection.retire() }
            }
            connection.add(.init(path: path, headers: headers, body: body, promise: promise, deadline: deadline))
        }
        return try await withTaskCancellationHandler {
            try await promise.futureResult.get()
        } onCancel: {
            promise.fail(CancellationError())
        }
    }

    /// Returns the current connection, or opens a new one. Each new connection resolves the host name again.
    private func open() -> HTTP2Connection? {
        if let current = connection.value, !current.isRetired { return current }
        guard let url = HTTPURL(url) else { return nil }
        let new = HTTP2Connection(to: url, on: dialler.eventLoop, lingering: Self.timeout)
        connection.value = new
        dialler.connect(to: url.origin, timeout: Self.timeout).assumeIsolated().whenComplete { new.begin($0) }
        return new
    }
}
