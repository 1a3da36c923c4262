internal import NIOCore
internal import NIOPosix
internal import RoostCLI
internal import RoostClient
internal import RoostModel
internal import RoostProtocol
internal import Synchronization

/// A phone's WebSocket. It acknowledges and books messages by itself, and keeps the answers for one caller at a time.
final class PhoneSession: WebSocketDelegate, Sendable {
    /// The most frames that a caller may have unanswered.
    static let maxPending = 64
    private static let patience = TimeAmount.seconds(20)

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
    private let answers = AsyncStream<ServerFrame>.makeStream(bufferingPolicy: .bufferingOldest(2 * maxPending))

    /// Returns once the session has caught up. The caller must close it.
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

    /// Writes the frames, and passes on answers until one is the last. A refusal or a timeout ends the session.
    func ask(_ frames: [ByteBuffer], until isLast: (ServerFrame) -> Bool) async throws {
        let timer = loop.scheduleTask(in: Self.patience) { self.close() }
        defer { timer.cancel() }
        write(frames)
        for await answer in answers.stream {
            if case .error(let error) = answer {
                close()
                throw Failure("\(error.codeText): \(error.detail)")
            }
            if isLast(answer) { return }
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
        // On the loop, so that the numbers are written in order.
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
            defer { (state.delivered, state.lastSeq[message.conversation]) = (n, message.seq) }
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
        // Before the answers, after which the caller may close the session.
        acknowledge()
        for frame in frames {
            switch frame {
            case .caughtUp, .accepted, .subscribed, .error: answers.continuation.yield(frame)
            default: break
            }
        }
    }

    func webSocketClosed(code: UInt16?, reason: String) { answers.continuation.finish() }
    func webSocketWritabilityChanged(_ writable: Bool) {}
}
