package import NIOConcurrencyHelpers
package import NIOCore
package import NIOHTTP1

/// One HTTP request. Its body is read when somebody asks for it.
package struct HTTPCall: Sendable {
    package var head: HTTPRequestHead
    package var body = HTTPBody.whole(ByteBuffer())
    /// The caller's address.
    package var address = ClientAddress(nil)
    /// The other end of the connection, which is the caller or a proxy.
    package var peer = ClientAddress(nil)
    package let credential = CredentialMark(false)
    package let timeOut = TimeOutMark()

    package var path: Substring { head.path }
}

/// Tells a request's handler that the client has been sent a time-out. Cancellation does not tell that, because a
/// handler is also cancelled when a client hangs up without waiting for the response.
package struct TimeOutMark: Sendable {
    /// The mark of the request that the current task handles.
    @TaskLocal package static var current: TimeOutMark?

    package let isSet = NIOLockedValueBox(false)
}

/// A request body. Most arrive with the head; others stay unread, and cost nothing, until they are needed.
package enum HTTPBody: Sendable {
    case whole(ByteBuffer)
    /// - Parameters:
    ///   - length: as announced; nil if it comes in chunks.
    ///   - read: called once for the whole body, or once for each part.
    case awaited(length: Int?, read: @Sendable (Wanted) -> EventLoopFuture<ByteBuffer>)

    package enum Wanted: Sendable {
        case whole(limit: Int)
        /// The next so many bytes, or what is left.
        case part(Int)
    }

    /// The body's size in bytes, if known.
    package var length: Int? {
        switch self {
        case .whole(let bytes): bytes.readableBytes
        case .awaited(let length, _): length
        }
    }

    /// - Throws: 413 for a larger one, 408 for one that does not come, 400 for one that breaks the protocol.
    package func read(atMost limit: Int) async throws(Problem) -> ByteBuffer {
        guard length ?? 0 <= limit else { throw .tooLarge }
        return try await read(.whole(limit: limit))
    }

    /// The next `count` bytes, fewer only at the end. The socket is not read between two parts.
    package mutating func readPart(_ count: Int) async throws(Problem) -> ByteBuffer {
        guard case .whole(var bytes) = self else { return try await read(.part(count)) }
        defer { self = .whole(bytes) }
        return bytes.readSlice(length: min(count, bytes.readableBytes)) ?? ByteBuffer()
    }

    private func read(_ wanted: Wanted) async throws(Problem) -> ByteBuffer {
        switch self {
        case .whole(let bytes): return bytes
        case .awaited(_, let read):
            do {
                return try await read(wanted).get()
            } catch {
                throw error as? Problem ?? .connectionClosed
            }
        }
    }
}

/// An answer, its body ready to be sent.
package struct Response: Sendable {
    package var status: HTTPResponseStatus
    package var headers: HTTPHeaders
    package var body: ByteBuffer
    /// The connection ends after it.
    var closes: Bool
    /// Kept until it is written.
    package var held: HeldMemory?
    /// What follows `body`, if it is too much to hold in memory.
    package var rest: StreamedBody?
    package var holdsCredential: Bool = false

    package init(
        status: HTTPResponseStatus, headers: HTTPHeaders = [:], body: ByteBuffer = ByteBuffer(), closes: Bool = false
    ) {
        self.status = status
        self.headers = headers
        self.body = body
        self.closes = closes
    }

    package static func bytes(_ bytes: ByteBuffer, type: String = "application/octet-stream") -> Response {
        Response(status: .ok, headers: ["content-type": type], body: bytes)
    }
}

/// What a call holds until its answer is written.
package typealias HeldMemory = NIOLockedValueBox<(any Sendable)?>

/// Bytes of an answer that are read a part at a time, as the client takes them.
package struct StreamedBody: Sendable {
    var range: Range<Int>
    /// Returns the beginning of a range: at least one byte. If it throws, the connection is closed.
    let read: @Sendable (Range<Int>) async throws -> ByteBuffer

    package init(range: Range<Int>, read: @escaping @Sendable (Range<Int>) async throws -> ByteBuffer) {
        self.range = range
        self.read = read
    }
}

/// What a service answers to a call.
package enum HTTPAnswer: Sendable {
    case reply(Response)
    /// 101, and the connection is the upgrade's from then on.
    case upgrade(HTTPUpgrade)
}

/// An upgrade that was admitted. Exactly one of the two is called, on the channel's event loop.
package struct HTTPUpgrade: Sendable {
    var headers: HTTPHeaders
    /// The 101 is written and HTTP's handlers are on their way out: adds the handlers of the new protocol.
    var install: @Sendable (any Channel) throws -> Void
    /// The connection went away first.
    var abandon: @Sendable () -> Void

    package init(
        headers: HTTPHeaders, install: @escaping @Sendable (any Channel) throws -> Void,
        abandon: @escaping @Sendable () -> Void
    ) {
        self.headers = headers
        self.install = install
        self.abandon = abandon
    }
}

/// Answers calls; called from any thread, many at once.
package protocol HTTPService: Sendable {
    func answer(_ call: HTTPCall) async -> HTTPAnswer
    /// How long a long poll may wait, on top of the time that every call has.
    func waitMilliseconds(for head: HTTPRequestHead) -> Int
    /// Whether answering is less work than waking another thread for it. Such a call stays on the event loop.
    func isLight(_ head: HTTPRequestHead) -> Bool
}

extension HTTPService {
    package func waitMilliseconds(for head: HTTPRequestHead) -> Int { 0 }
    package func isLight(_ head: HTTPRequestHead) -> Bool { false }
}
