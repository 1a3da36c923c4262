package import NIOConcurrencyHelpers
internal import NIOCore
internal import RoostCore

/// A port's budget for work without a login: new connections, pages, logins, health checks and refusals.
/// Such work waits for its turn, because a quick refusal would only bring the next request sooner.
///
/// Costs are in requests, of about 0.1 ms of processor time each.
final class AnonymousPace: Sendable {
    typealias Work = @Sendable () -> Void
    typealias Ticket = PacedQueue<ClientAddress, Work>.Ticket

    private struct State {
        var queue: PacedQueue<ClientAddress, Work>
        var isTimerSet = false
    }

    /// Enough to load the web client and sign in, about once a minute.
    private static let newcomer = RateLimit(perSecond: 4, atOnce: 256)
    /// The most connections and requests of one address that may wait. Beyond that, the connection is closed.
    private static let waitingPerAddress = 1_024

    /// Refunded once the connection shows a credential, so that users who reconnect together are not held up.
    let connectionCost: Int
    private let limits: ConnectionLimits
    private let proxies: TrustedProxies
    private let loop: any EventLoop
    private let state: NIOLockedValueBox<State>

    init(limits: ConnectionLimits, proxies: TrustedProxies, usesTLS: Bool, loop: any EventLoop) {
        self.limits = limits
        self.proxies = proxies
        self.loop = loop
        connectionCost = usesTLS ? 20 : 8
        let rate = UInt64(limits.anonymousPerSecond)
        let limit = RateLimit(perSecond: rate, atOnce: rate / 50)
        state = NIOLockedValueBox(State(queue: PacedQueue(limit, light: Self.newcomer, share: Self.waitingPerAddress)))
    }

    static func cost(of reply: Response) -> Int { 1 + reply.body.readableBytes / 16_384 }

    func applies(to address: ClientAddress) -> Bool {
        limits.anonymousPerSecond > 0 && limits.apply(to: address, proxies)
    }

    /// Runs `work` in its turn, on any thread, possibly at once. Returns nil if too much waits for this address.
    func enqueue(for address: ClientAddress, cost: Int, _ work: @escaping Work) -> Ticket? {
        update { $0.queue.append(work, of: address, cost: cost, now: loop.now.uptimeNanoseconds) }
    }

    /// Returns false if its turn has come already.
    @discardableResult
    func cancel(_ ticket: Ticket) -> Bool { state.withLockedValue { $0.queue.remove(ticket) } != nil }

    func refundConnection() { update { $0.queue.refund(connectionCost) } }

    /// Succeeds when a new connection may be read. Fails if it is closed first, or too much waits for its address.
    func turn(of channel: any Channel, from address: ClientAddress) -> EventLoopFuture<Void> {
        let turn = channel.eventLoop.makePromise(of: Void.self)
        if let ticket = enqueue(for: address, cost: connectionCost, { turn.succeed() }) {
            channel.closeFuture.whenComplete { _ in
                if self.cancel(ticket) { turn.fail(ChannelError.ioOnClosedChannel) }
            }
        } else {
            turn.fail(ChannelError.operationUnsupported)
        }
        return turn.futureResult
    }

    /// Changes the state, runs the work that is due, and sets the timer for the rest.
    private func update<Value>(_ change: (inout State) -> Value) -> Value {
        var due: [Work] = []
        var wait: UInt64?
        let value = state.withLockedValue { state in
            let value = change(&state)
            let now = loop.now.uptimeNanoseconds
            while let work = state.queue.popFirst(now: now) { due.append(work) }
            if !state.isTimerSet {
                wait = state.queue.wait(now: now)
                state.isTimerSet = wait != nil
            }
            return value
        }
        if let wait {
            loop.scheduleTask(in: .nanoseconds(Int64(clamping: wait))) { self.update { $0.isTimerSet = false } }
        }
        for work in due { work() }
        return value
    }
}

/// Set once a call has shown a credential, and counts against the limits of its owner instead of `AnonymousPace`.
package typealias CredentialMark = NIOLockedValueBox<Bool>
