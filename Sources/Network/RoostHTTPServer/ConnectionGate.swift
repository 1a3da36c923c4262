internal import NIOConcurrencyHelpers
internal import NIOCore
internal import NIOHTTP1
internal import RoostCore
package import RoostSystem

/// A port's connection limits.
package struct ConnectionLimits: Sendable {
    /// The most open connections. When the port is full, the connection that has waited longest for its client is
    /// closed. If there is none, the new one gets 503.
    package var total: Int
    /// Open connections per address. 0: no limit.
    package var perAddress = 0
    /// New connections per address and second. 0: no limit.
    package var newPerSecond = 0
    /// The rate of `AnonymousPace`. 0: no limit.
    package var anonymousPerSecond = 0
    /// Whether these three hold on loopback, where a proxy makes all connections.
    package var includesLoopback = false
    /// Whether the clients of an untrusted proxy on loopback are limited by the addresses that it names.
    ///
    /// Loopback is exempt from the limits by address, so without this every stranger behind such a proxy would be
    /// exempt too. A local program gains nothing by forging the header. Audit lines and the counts of wrong passwords
    /// keep the proxy's address, because there a forged one would blame somebody else, or buy more guesses.
    package var limitsLocalProxyClients = false
    /// TLS handshakes allowed just to send a refusal, both at once and per second.
    var refusals = 64
    /// The port is also full when the process has no files to spare.
    package var files: FileBudget = .current

    package init(total: Int) { self.total = total }

    /// Whether limits by address hold for this one.
    func apply(to address: ClientAddress, _ proxies: TrustedProxies) -> Bool {
        (includesLoopback || !address.isLoopback) && !proxies.contains(address)
    }
}

/// Enforces connection limits, in total and per address. When the port is full, the longest idle connection is closed,
/// so that silent clients cannot hold places.
final class ConnectionGate: Sendable {
    typealias Place = WaitingLine<any Channel>.Place

    enum Decision: Equatable {
        /// `leave` must follow.
        case entered
        /// The client may retry after this many seconds.
        case refused(retryAfter: Int)
    }

    /// A random delay in seconds, so that refused clients do not all return together.
    private static let retryAfter = 3...12

    private struct State {
        var open = 0
        var waiting = WaitingLine<any Channel>()
        var byAddress: [ClientAddress: Int] = [:]
        var handshakes: BucketTable<ClientAddress>
        var refusing = 0
        var refusals = TokenBucket()

        /// Counts a connection for an address, or else returns the seconds after which its client may retry.
        mutating func count(_ address: ClientAddress, atMost limit: Int, now: UInt64) -> Int? {
            if limit > 0, byAddress[address, default: 0] >= limit { return Int.random(in: ConnectionGate.retryAfter) }
            if let wait = handshakes.take(address, now: now) { return Int(clamping: wait / 1_000_000_000) + 1 }
            byAddress[address, default: 0] += 1
            return nil
        }

        mutating func release(_ address: ClientAddress) {
            guard let count = byAddress[address] else { return }
            byAddress[address] = count > 1 ? count - 1 : nil
        }
    }

    private let limits: ConnectionLimits
    private let proxies: TrustedProxies
    private let state: NIOLockedValueBox<State>

    init(limits: ConnectionLimits, proxies: TrustedProxies = TrustedProxies()) {
        self.limits = limits
        self.proxies = proxies
        state = NIOLockedValueBox(
            State(handshakes: BucketTable(RateLimit(limits.newPerSecond, perSeconds: 1, atOnce: 5))))
    }

    var open: Int { state.withLockedValue { $0.open } }

    /// - Parameter now: nanoseconds of any clock that only goes forward.
    func enter(_ address: ClientAddress, now: UInt64) -> Decision {
        let (isCounted, hasFiles) = (isCounted(address), limits.files.hasRoom)
        let (decision, oldest) = state.withLockedValue { state -> (Decision, (any Channel)?) in
            let isFull = state.open >= limits.total || !hasFiles
            guard !isFull || state.waiting.count > 0 else {
                return (.refused(retryAfter: Int.random(in: Self.retryAfter)), nil)
            }
            if isCounted, let seconds = state.count(address, atMost: limits.perAddress, now: now) {
                return (.refused(retryAfter: seconds), nil)
            }
            state.open += 1
            return (.entered, isFull ? state.waiting.popFirst() : nil)
        }
        oldest?.close(promise: nil)
        return decision
    }

    /// The connection has nothing to do until its client does something; `resume` must follow.
    func wait(_ channel: any Channel) -> Place { state.withLockedValue { $0.waiting.append(channel) } }
    func resume(_ place: Place) { state.withLockedValue { $0.waiting.remove(place) } }

    func leave(_ address: ClientAddress) {
        let isCounted = isCounted(address)
        state.withLockedValue { state in
            state.open -= 1
            if isCounted { state.release(address) }
        }
    }

    /// Counts a proxy's connection as one of its client's, until it closes.
    /// - Returns: nil, or the seconds after which a client that is over its limits may retry.
    func assign(_ channel: any Channel, to client: ClientAddress, now: UInt64) -> Int? {
        guard isCounted(client) else { return nil }
        let refusal = state.withLockedValue { $0.count(client, atMost: limits.perAddress, now: now) }
        if refusal == nil {
            channel.closeFuture.whenComplete { _ in self.state.withLockedValue { $0.release(client) } }
        }
        return refusal
    }

    /// Gives a refused connection a place until it is closed, if there is plenty of room, so that its refusal can wait.
    func lendPlace(to channel: any Channel) -> Bool {
        guard limits.files.hasRoom else { return false }
        let hasRoom = state.withLockedValue { state in
            guard state.open < limits.total / 2 else { return false }
            state.open += 1
            return true
        }
        if hasRoom { channel.closeFuture.whenComplete { _ in self.state.withLockedValue { $0.open -= 1 } } }
        return hasRoom
    }

    /// Whether to spend a TLS handshake on telling a client that it is refused. If so, `endRefusal` must follow.
    func beginRefusal(now: UInt64) -> Bool {
        guard let rate = RateLimit(limits.refusals), limits.files.hasRoom else { return false }
        return state.withLockedValue { state in
            guard state.refusing < limits.refusals, state.refusals.take(rate, now: now) == nil else { return false }
            state.refusing += 1
            return true
        }
    }

    func endRefusal() { state.withLockedValue { $0.refusing -= 1 } }

    private func isCounted(_ address: ClientAddress) -> Bool {
        (limits.perAddress > 0 || limits.newPerSecond > 0) && limits.apply(to: address, proxies)
    }
}

/// Answers 503 and closes, without waiting for a request.
final class OverloadedHandler: ChannelInboundHandler {
    typealias InboundIn = ByteBuffer
    typealias OutboundOut = ByteBuffer

    private let headers: HTTPHeaders

    init(retryAfter: Int, origins: CrossOrigin?) {
        var headers: HTTPHeaders = [
            "retry-after": String(retryAfter), "content-length": "0", "connection": "close",
            "cache-control": "no-store",
        ]
        origins?.add(to: &headers, for: nil)
        self.headers = headers
    }

    func channelActive(context: ChannelHandlerContext) {
        let bound = NIOLoopBound(context, eventLoop: context.eventLoop)
        let lines = headers.map { "\($0.name): \($0.value)\r\n" }.joined()
        let answer = ByteBuffer(string: "HTTP/1.1 503 Service Unavailable\r\n\(lines)\r\n")
        context.writeAndFlush(wrapOutboundOut(answer)).whenComplete { _ in
            bound.value.close(promise: nil)
        }
    }

    func channelRead(context: ChannelHandlerContext, data: NIOAny) {}
}

/// Answers 503 to a request whose connection is over the limit, if it uses TLS or comes through a proxy.
struct OverloadedService: HTTPService {
    let retryAfter: Int

    func answer(_ call: HTTPCall) async -> HTTPAnswer {
        var problem = Problem.unavailable("too many connections")
        problem.retryAfterSeconds = retryAfter
        var reply = problem.reply
        reply.closes = true
        return .reply(reply)
    }
}
