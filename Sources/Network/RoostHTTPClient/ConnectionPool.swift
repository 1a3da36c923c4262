internal import NIOCore

/// Gives each call a connection. Confined to its event loop.
final class ConnectionPool {
    private let eventLoop: any EventLoop
    private let options: HTTPClient.Options
    private let dialer: Dialer
    /// In order of arrival: the first `maxCallsPerOrigin` have begun, and the others wait. An origin without calls has
    /// no entry, because users choose some origins.
    private var calls: [HTTPURL.Origin: [Call]] = [:]
    /// Oldest first.
    private var idle: [Connection] = []
    private var isShutDown = false

    init(on eventLoop: any EventLoop, options: HTTPClient.Options) {
        self.eventLoop = eventLoop
        self.options = options
        dialer = Dialer(on: eventLoop, options: options)
    }

    func add(_ call: Call, timeout: TimeAmount) {
        if isShutDown { return call.response.fail(CancellationError()) }
        let loop = eventLoop.assumeIsolated()
        watch(call, timeout: timeout, since: eventLoop.now)
        call.response.futureResult.assumeIsolated().whenComplete { _ in
            call.hasEnded = true
            call.timer.take()?.cancel()
            // Later, so that the rest of what was just read cannot pass for the answer to the next call.
            loop.execute { self.remove(call) }
        }
        calls[call.origin, default: []].append(call)
        if calls[call.origin, default: []].count <= options.maxCallsPerOrigin { begin(call) }
    }

    private func watch(_ call: Call, timeout: TimeAmount, since start: NIODeadline) {
        call.timer = eventLoop.assumeIsolated().scheduleTask(deadline: start + timeout) { [self] in
            guard options.timesOutOnlyInSilence, let heardAt = call.heardAt, heardAt > start else {
                return call.timeIsUp()
            }
            watch(call, timeout: timeout, since: heardAt)
        }
    }

    func shutdown() {
        isShutDown = true
        for call in calls.values.joined() { call.response.fail(CancellationError()) }
        while let connection = idle.popLast() { connection.close() }
    }

    private func remove(_ call: Call) {
        if let connection = call.connection { release(connection) }
        guard let index = calls[call.origin]?.firstIndex(where: { $0 === call }) else { return }
        calls[call.origin]?.remove(at: index)
        let others = calls[call.origin, default: []]
        if others.isEmpty { calls[call.origin] = nil }
        let limit = options.maxCallsPerOrigin
        if index < limit, others.count >= limit { begin(others[limit - 1]) }
    }

    private func release(_ connection: Connection) {
        guard connection.isReusable, !isShutDown else { return connection.close() }
        connection.idleTimer = eventLoop.assumeIsolated().scheduleTask(in: connection.idleTime) { connection.close() }
        idle.removeAll { !$0.isReusable }
        idle.append(connection)
        if idle.count > options.maxIdleConnections { idle.removeFirst().close() }
    }

    private func begin(_ call: Call) {
        if call.hasEnded { return }
        guard let index = idle.lastIndex(where: { $0.isReusable && $0.origin == call.origin }) else {
            return dial(for: call)
        }
        idle.remove(at: index).send(call, ifStale: call.isRepeatable ? { self.dial(for: $0) } : nil)
    }

    private func dial(for call: Call) {
        if call.hasEnded { return }
        guard options.hasFilesToSpare() else {
            while let connection = idle.popLast() { connection.close() }
            return call.response.fail(HTTPClient.Failure.tooManyFiles)
        }
        dialer.connect(for: call).assumeIsolated().whenComplete { result in
            switch result {
            case .success(let channel): self.send(call, onNew: channel)
            case .failure(let error): call.response.fail(error)
            }
        }
    }

    private func send(_ call: Call, onNew channel: any Channel) {
        do {
            guard !call.hasEnded, channel.isActive else { throw HTTPClient.Failure.closed }
            let connection = try Connection(channel, to: call.origin)
            try channel.pipeline.syncOperations.addHandler(connection)
            connection.send(call)
        } catch {
            call.response.fail(error)
            channel.close(promise: nil)
        }
    }
}
