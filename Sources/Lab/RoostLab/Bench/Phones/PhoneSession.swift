internal import NIOCore
internal import NIOPosix
internal import RoostCLI
internal import RoostClient
internal import RoostModel
internal import RoostProtocol
internal import Synchronization

/// The WebSocket of a simulated phone in the benchmark. It acknowledges incoming messages and records them in the
/// ledger, which tracks lost messages. The server's responses are queued for `ask`, which only one caller may use at a
/// time.
final class PhoneSession: WebSocketDelegate, Sendable {
    /// The most frames that a caller may send before it waits for their responses.
    static let maxPending = 64
    private static let timeout = TimeAmount.seconds(20)

    private struct State {
        var channel: (any Channel)?
        var delivered: UInt64 = 0
        var acknowledged: UInt64 = 0
        var lastSeq: [ConversationID: UInt64] = [:]
    }

    private let user: UserID
    private let ledger: PhoneLedger
    private let loop = MultiThreadedEventLoopGroup.singleton.next()
    private let state = Mutex(State())
    private let responses = AsyncStream<ServerFrame>.makeStream(bufferingPolicy: .bufferingOldest(2 * maxPending))

    /// Opens a session, and returns once it has received the messages that were waiting. The caller must close it.
    init(_ token: AccessToken, at server: ServerAddress, tls: ClientTLS?, ledger: PhoneLedger) async throws {
        user = token.userID
        self.ledger = ledger
        let request = DialRequest(
            server: server, tls: tls, target: "/api/ws/\(user)?device_id=phone&features=changes,signals",
            protocols: "roost.v1, \(token.token)", randomMask: false)
        let channel = try await WebSocketDialer.dial(request, on: loop, delegate: self).get()
        state.withLock { $0.channel = channel }
        acknowledge()
        try await ask([]) { $0 == .caughtUp(incomplete: false) }
    }

    /// Writes the frames, and passes each response to `isLast` until that returns true. An error frame or a timeout
    /// closes the session and throws.
    func ask(_ frames: [ByteBuffer], until isLast: (ServerFrame) -> Bool) async throws {
        let timer = loop.scheduleTask(in: Self.timeout) { self.close() }
        defer { timer.cancel() }
        write(frames)
        for await response in responses.stream {
            if case .error(let error) = response {
                close()
                throw Failure("\(error.codeText): \(error.detail)")
            }
            if isLast(response) { return }
        }
        close()
        throw Failure("a session was closed, or got no answer in time")
    }

    func close() { state.withLock { $0.channel }?.close(promise: nil) }

    private func write(_ frames: [ByteBuffer]) {
        guard !frames.isEmpty, let channel = state.withLock({ $0.channel }) else { return }
        for frame in frames { channel.write(frame, promise: nil) }
        channel.flush()
    }

    private func acknowledge() {
        // Acknowledgements are written on the event loop, so that their numbers go out in order.
        loop.execute { [self] in
            let due: UInt64? = state.withLock { state in
                guard state.channel != nil, state.delivered > state.acknowledged else { return nil }
                state.acknowledged = state.delivered
                return state.delivered
            }
            if let due { write([ClientAck(due).text]) }
        }
    }

    private func received(_ message: Message, n: UInt64) {
        let isInOrder = state.withLock { state in
            defer {
                state.delivered = n
                state.lastSeq[message.conversation] = message.seq
            }
            return n == state.delivered + 1 && message.seq > state.lastSeq[message.conversation] ?? 0
        }
        if !isInOrder {
            ledger.broke("\(user): seq \(message.seq) of \(message.conversation) came twice or out of order")
        }
        if message.sender != user { ledger.received(message.id) }
    }

    func webSocketReceived(_ messages: [ByteBuffer]) {
        let frames = messages.compactMap { try? ServerFrame(parsing: $0) }
        for case .message(let n, let message) in frames { received(message, n: n) }
        // The acknowledgement goes first, because the caller may close the session as soon as it has its responses.
        acknowledge()
        for frame in frames {
            switch frame {
            case .caughtUp, .accepted, .error: responses.continuation.yield(frame)
            default: break
            }
        }
    }

    func webSocketClosed(code: UInt16?, reason: String) { responses.continuation.finish() }
    func webSocketWritabilityChanged(_ writable: Bool) {}
}
