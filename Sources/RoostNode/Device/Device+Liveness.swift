import NIOCore
internal import RoostChat

/// Pings, and the timers that end a session whose client is silent or whose token has expired.
extension Device {
    func ping() {
        lastPing += 1
        pipelines.barriers.wrote(ping: lastPing)
        socket?.ping(ByteBuffer(integer: lastPing))
    }

    /// `ack=auto`: a pong proves that everything written before its ping has arrived.
    func acknowledgeByPong() {
        guard !request.clientAcks, acknowledging == nil, window.unacknowledged > 0, socket != nil else { return }
        ping()
        acknowledging = (lastPing, window.lastNumber)
    }

    /// Sets a timer if the token needs attention before the next heartbeat, which may be a little late.
    func scheduleTokenTimer() {
        tokenTimer?.cancel()
        tokenTimer = nil
        let due = max(0, tokenDue)
        guard socket != nil, due < Double(context.configuration.timing.heartbeatSeconds + 1) else { return }
        tokenTimer = schedule(afterMilliseconds: Int(due * 1_000) + 1) { session in
            if session.judgeToken() { session.scheduleTokenTimer() }
        }
    }

    func heartbeat() {
        guard socket != nil, judgeToken() else { return }
        guard heardSinceHeartbeat else {
            close(code: 4408, reason: "no answer to a ping")
            return
        }
        heardSinceHeartbeat = false
        // What was written before it goes out first.
        flush()
        ping()
        scheduleTokenTimer()
    }

    private func writability() {
        guard let socket else { return }
        judgeRoom()
        writeTimer?.cancel()
        writeTimer = nil
        guard !socket.isWritable else { return }
        writeTimer = schedule(afterMilliseconds: context.configuration.timing.writeTimeoutMilliseconds) { session in
            guard let socket = session.socket, !socket.isWritable else { return }
            session.close(code: 4408, reason: "the client has read nothing for too long")
        }
    }

    private func socketPong(_ payload: ByteBuffer) {
        heardSinceHeartbeat = true
        guard let ping = payload.getInteger(at: payload.readerIndex, as: UInt64.self), ping <= lastPing else { return }
        pipelines.barriers.pong(ping)
        guard let known = acknowledging, known.ping <= ping else { return }
        acknowledging = nil
        _ = acknowledge(known.n)
        // If frames are queued, `flush` sends the next ping after them.
        if outbound.isEmpty { acknowledgeByPong() }
    }

    private func socketReceived(_ frames: [ByteBuffer]) {
        heardSinceHeartbeat = true
        for frame in frames where socket != nil { handle(frame) }
    }
}

/// The socket's side: called on the core executor.
extension Device: SessionEvents {
    package nonisolated func received(_ frames: [ByteBuffer]) { onCore { $0.socketReceived(frames) } }
    package nonisolated func pong(_ payload: ByteBuffer) { onCore { $0.socketPong(payload) } }
    package nonisolated func writabilityChanged() { onCore { $0.writability() } }
    package nonisolated func closed() { onCore { $0.end() } }
}
