internal import NIOCore

/// The bounds of one HTTP connection.
struct HTTPLimits: Sendable {
    /// From accepting the connection to the end of the first request head.
    var headMilliseconds: Int
    /// For receiving a body, from the moment it is needed.
    var bodyMilliseconds = 30_000
    /// For producing a response, not counting the wait for the body. After that the client gets 503.
    var answerMilliseconds = 5_000
    /// The same for a body that is read in parts, from each of them.
    var streamMilliseconds = 600_000
    /// From a response to the end of the next request head.
    var idleMilliseconds = 60_000
    /// For writing a response, however slowly the client reads.
    var writeMilliseconds = 60_000
    /// How long a closing connection waits for the other end.
    var lingerMilliseconds = 1_000
}

/// The end of a connection's current wait. A wait for the client ends sooner if the port is full.
struct ConnectionDeadline {
    private let gate: ConnectionGate?
    private var timer: Scheduled<Void>?
    /// In the gate's line of idle connections.
    private var place: ConnectionGate.Place?

    init(gate: ConnectionGate?) { self.gate = gate }

    mutating func set(_ milliseconds: Int, isIdle: Bool, _ channel: any Channel, expired: @escaping () -> Void) {
        clear()
        if isIdle { place = gate?.wait(channel) }
        timer = channel.eventLoop.assumeIsolated().scheduleTask(in: .milliseconds(Int64(milliseconds)), expired)
    }

    mutating func clear() {
        timer?.cancel()
        if let place = place.take() { gate?.resume(place) }
    }
}
