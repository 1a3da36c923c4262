internal import NIOCore
internal import RoostSystem

/// Throttles one connection while its requests show no valid credential. All such connections of a port share one
/// budget (`AnonymousPace`), and their work waits in a queue for its turn.
struct ConnectionPace {
    /// A piece of work that must wait in the queue: the IP address that it is charged to, and its cost in simple
    /// requests.
    struct Turn: Equatable {
        let address: ClientAddress
        let cost: Int
    }

    /// The number of socket reads that an anonymous request gets without waiting. Each further read waits for a turn.
    private static let freeReads = 4
    /// The cost of closing a connection in the middle of a request. What the client has already sent must be discarded.
    private static let costOfBreakingOff = 4

    private let port: AnonymousPace
    private let peer: ClientAddress
    /// Records whether the current request has shown a valid credential.
    private var credential: CredentialMark?
    private var reads = 0
    private var ticket: AnonymousPace.Ticket?
    private var isRefunded = false

    init(_ port: AnonymousPace, peer: ClientAddress) {
        self.port = port
        self.peer = peer
    }

    var isAnonymous: Bool { credential?.value != true }

    mutating func expectRequest() { reads = 0 }
    mutating func begin(_ request: HTTPCall) { credential = request.credential }

    /// Counts a socket read, and returns the turn to wait for once the free reads are used up. This slows down input
    /// that never amounts to a request, such as empty lines or one byte at a time.
    mutating func turnAfterRead() -> Turn? {
        guard port.applies(to: peer) else { return nil }
        reads += 1
        return reads > Self.freeReads ? Turn(address: peer, cost: 1) : nil
    }

    /// Returns the turn that a response must wait for, or nil if it can be written at once. Only after the handler has
    /// run is it known whether the request was anonymous. Delaying the response also delays the next request.
    /// - Parameter breaksOff: whether the request's body has not been read, so that the connection must be closed.
    mutating func turn(of response: HTTPAnswer, to caller: ClientAddress, breaksOff: Bool = false) -> Turn? {
        guard isAnonymous else {
            if !isRefunded, port.applies(to: peer) { port.refundConnection() }
            isRefunded = true
            return nil
        }
        guard case .reply(let reply) = response, port.applies(to: caller) else { return nil }
        return Turn(address: caller, cost: AnonymousPace.cost(of: reply) + (breaksOff ? Self.costOfBreakingOff : 0))
    }

    /// The turn to wait for before a malformed or broken-off request is refused. Refusals are throttled too, because
    /// thousands of connections that were opened slowly may all break off their requests at the same moment.
    var turnOfRefusal: Turn? { port.applies(to: peer) ? Turn(address: peer, cost: Self.costOfBreakingOff) : nil }

    /// Queues `proceed` until its turn comes, and cancels any earlier wait. Returns false if too much work is already
    /// waiting for the same IP address.
    mutating func wait(for turn: Turn, on loop: any EventLoop, then proceed: @escaping () -> Void) -> Bool {
        cancel()
        let proceed = NIOLoopBound(proceed, eventLoop: loop)
        ticket = port.enqueue(for: turn.address, cost: turn.cost) { loop.execute { proceed.value() } }
        return ticket != nil
    }

    mutating func cancel() {
        if let ticket = ticket.take() { port.cancel(ticket) }
    }
}
