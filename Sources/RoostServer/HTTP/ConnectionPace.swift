internal import NIOCore

/// Holds one connection to its port's `AnonymousPace`, as long as its calls show no credential.
struct ConnectionPace {
    /// Work that must wait, and who pays for it.
    struct Turn: Equatable {
        let address: ClientAddress
        let cost: Int
    }

    /// Reads of the socket that an anonymous request may take before each further one waits for a turn.
    private static let freeReads = 4
    /// Of ending a connection in the middle of a request: what was sent of it must be thrown away.
    private static let costOfBreakingOff = 4

    private let port: AnonymousPace
    private let peer: ClientAddress
    /// Of the call under way.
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
    mutating func begin(_ call: HTTPCall) { credential = call.credential }

    /// Slows down input that never amounts to a request, such as empty lines or a byte at a time.
    mutating func turnAfterRead() -> Turn? {
        guard port.applies(to: peer) else { return nil }
        reads += 1
        return reads > Self.freeReads ? Turn(address: peer, cost: 1) : nil
    }

    /// Only now is it known whether the call was anonymous. Holding its response back also holds back the next request.
    /// - Parameter breaksOff: the request's body has not been read.
    mutating func turn(of answer: HTTPAnswer, to caller: ClientAddress, breaksOff: Bool = false) -> Turn? {
        guard isAnonymous else {
            if !isRefunded, port.applies(to: peer) { port.refundConnection() }
            isRefunded = true
            return nil
        }
        guard case .reply(let reply) = answer, port.applies(to: caller) else { return nil }
        return Turn(address: caller, cost: AnonymousPace.cost(of: reply) + (breaksOff ? Self.costOfBreakingOff : 0))
    }

    /// Thousands of connections that were opened slowly may all break off their requests at the same moment.
    var turnOfRefusal: Turn? { port.applies(to: peer) ? Turn(address: peer, cost: Self.costOfBreakingOff) : nil }

    /// Gives up any earlier turn. Returns false if too much waits for the address.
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
