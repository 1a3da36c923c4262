import NIOCore
internal import RoostChat

/// One counter for heartbeats, barriers and acknowledgements, because a client may answer only the latest ping.
struct Pings {
    private(set) var last: UInt64 = 0
    /// The pong of this ping acknowledges deliveries up to `n`.
    private var acknowledging: (ping: UInt64, n: UInt64)?
    /// How many `skipped` frames that pong confirms.
    var skips = 0
    /// Since the last heartbeat.
    var hasHeard = true

    var isAcknowledging: Bool { acknowledging != nil }

    mutating func next(acknowledging n: UInt64?) -> UInt64 {
        last += 1
        if let n { acknowledging = (last, n) }
        return last
    }

    /// Returns the delivery that the pong acknowledges, if any.
    mutating func pong(_ ping: UInt64) -> UInt64? {
        guard let known = acknowledging, known.ping <= ping else { return nil }
        acknowledging = nil
        return known.n
    }
}

/// Pings, and the heartbeat that ends a session whose client is silent.
extension Device {
    func ping(acknowledging n: UInt64? = nil) {
        let ping = pings.next(acknowledging: n)
        sends.wrote(ping: ping)
        socket?.ping(ByteBuffer(integer: ping))
    }

    /// A pong proves that everything written before its ping has arrived: `skipped` frames, which no client acknowledges,
    /// and with `ack=auto` the messages.
    func acknowledgeByPong() {
        let isOwed = window.unconfirmedSkips > 0 || !request.clientAcks && window.unacknowledged > 0
        // If frames are queued, `flush` sends the ping after them.
        guard isOwed, flow.isEmpty, !pings.isAcknowledging, socket != nil else { return }
        pings.skips = window.unconfirmedSkips
        ping(acknowledging: request.clientAcks ? 0 : window.lastNumber)
    }

    func heartbeat() {
        guard socket != nil, judgeToken() else { return }
        guard exchange(&pings.hasHeard, with: false) else { return close(code: 4408, reason: "no answer to a ping") }
        // What was written before it goes out first.
        flush()
        ping()
        scheduleTokenTimer()
    }

    private func socketPong(_ payload: ByteBuffer) {
        pings.hasHeard = true
        guard let ping = payload.getInteger(at: payload.readerIndex, as: UInt64.self), ping <= pings.last else {
            return
        }
        sends.pong(ping)
        guard let n = pings.pong(ping) else { return }
        window.confirmSkips(pings.skips, into: &windowActions)
        _ = acknowledge(n)
        acknowledgeByPong()
    }

    private func socketReceived(_ frames: [ByteBuffer]) {
        pings.hasHeard = true
        for frame in frames where socket != nil { handle(frame) }
    }
}

/// The socket's side: called on the core executor.
extension Device: SessionEvents {
    package nonisolated func received(_ frames: [ByteBuffer]) { onCore { $0.socketReceived(frames) } }
    package nonisolated func pong(_ payload: ByteBuffer) { onCore { $0.socketPong(payload) } }
    package nonisolated func writabilityChanged() { onCore { $0.judgeWritability() } }
    package nonisolated func closed() { onCore { $0.end() } }
}
