internal import NIOCore

/// The time limits of one HTTP connection.
package struct HTTPLimits: Sendable {
    /// The time from accepting the connection to the end of the first request head.
    var headMilliseconds: Int
    /// The time for receiving a request's body, from the moment at which the handler needs it.
    var bodyMilliseconds = 30_000
    /// The time for producing a response, not counting the wait for the request's body. After that, the client gets
    /// 503.
    package var answerMilliseconds = 5_000
    /// The time for producing a response if the handler reads the request's body in parts. It starts again with each
    /// part.
    var streamMilliseconds = 600_000
    /// The time from a response to the end of the next request head.
    package var idleMilliseconds = 60_000
    /// The time for writing a response, however slowly the client reads.
    var writeMilliseconds = 60_000
    /// How long a closing connection waits for the other end.
    var lingerMilliseconds = 1_000

    package init(headMilliseconds: Int) { self.headMilliseconds = headMilliseconds }
}

/// The timeout of whatever an HTTP connection is waiting for. A connection that waits for its client counts as idle,
/// and may be closed sooner if the port has reached its limit of connections.
///
/// Every request moves the deadline twice, and cancelling a timer searches all timers of the event loop. So a timer
/// that is due before the new deadline is kept. When it fires, it is scheduled again for the remaining time.
final class ConnectionDeadline {
    private let gate: ConnectionGate?
    private var timer: (due: NIODeadline, task: Scheduled<Void>)?
    private var wait: (end: NIODeadline, expired: () -> Void)?
    /// The connection's place in the gate's queue of idle connections. When the port is full, the gate closes the
    /// connection that has been idle longest.
    private var place: ConnectionGate.Place?

    init(gate: ConnectionGate?) { self.gate = gate }

    func set(_ milliseconds: Int, isIdle: Bool, _ channel: any Channel, expired: @escaping () -> Void) {
        if let place = place.take() { gate?.resume(place) }
        if isIdle { place = gate?.wait(channel) }
        let loop = channel.eventLoop
        let end: NIODeadline = loop.now + .milliseconds(Int64(milliseconds))
        wait = (end, expired)
        if let timer, timer.due <= end { return }
        timer?.task.cancel()
        schedule(for: end, on: loop)
    }

    func clear() {
        timer.take()?.task.cancel()
        wait = nil
        if let place = place.take() { gate?.resume(place) }
    }

    /// Schedules the timer. It first fires at the last whole second before `end`, so that all connections share those
    /// wake-ups.
    private func schedule(for end: NIODeadline, on loop: any EventLoop) {
        let second: NIODeadline = .uptimeNanoseconds(end.uptimeNanoseconds / 1_000_000_000 * 1_000_000_000)
        let due = second > loop.now ? second : end
        timer = (due, loop.assumeIsolated().scheduleTask(deadline: due) { self.fire(due, on: loop) })
    }

    private func fire(_ due: NIODeadline, on loop: any EventLoop) {
        // A timer that the event loop has already taken from its queue fires even if it was cancelled.
        guard timer?.due == due else { return }
        timer = nil
        guard let (end, expired) = wait else { return }
        guard loop.now >= end else { return schedule(for: end, on: loop) }
        wait = nil
        expired()
    }
}
