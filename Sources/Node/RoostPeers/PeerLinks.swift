internal import Logging
internal import NIOCore
internal import RoostChat
internal import RoostCore
internal import RoostNode
internal import RoostSystem

/// The table of links, and what they share. Lives on the core event loop.
final class PeerLinks {
    static let recvAllocator = AdaptiveRecvByteBufferAllocator(minimum: 2_048, initial: 16_384, maximum: 262_144)

    let loop: any EventLoop
    let limits: PeerLimits
    let logger: Logger
    /// Nil if the cluster has no secret.
    let secret: ClusterSecret?
    /// Nil if links are in plain text.
    let tls: PeerTLS?
    private(set) var events: (any LinkEvents)?
    private var links: [NodeID: PeerLink] = [:]
    private var generator: SeededGenerator
    var refusals = RefusalBook()
    private var logGate = LogGate()
    private(set) lazy var resolver = PeerResolver(on: loop) { [weak self] in self?.warn($0, $1) }
    private var listener: (any Channel)?
    private var ticker: RepeatedTask?
    private var lastTick = NIODeadline.now()
    private var strangers: WaitingRoom
    private var handshakes: WaitingRoom

    init(loop: any EventLoop, limits: PeerLimits, secret: ClusterSecret?, tls: PeerTLS?, seed: UInt64, logger: Logger) {
        self.secret = secret
        self.tls = tls
        self.loop = loop
        self.limits = limits
        strangers = WaitingRoom(places: limits.maxStrangers)
        handshakes = WaitingRoom(places: limits.maxHandshakes)
        self.logger = logger
        generator = SeededGenerator(seed: seed)
    }

    func start(listener: any Channel, events: any LinkEvents) {
        self.listener = listener
        self.events = events
        peersChanged()
        lastTick = .now()
        let bound = NIOLoopBound(self, eventLoop: loop)
        ticker = loop.scheduleRepeatedTask(initialDelay: limits.heartbeat, delay: limits.heartbeat) { _ in
            bound.value.tick()
        }
    }

    /// Creates links to new peers and stops those to removed ones.
    func peersChanged() {
        guard let identity = events?.identity() else { return }
        for node in identity.peers.keys.sorted() where node != identity.node && links[node] == nil {
            let link = PeerLink(node: node, links: self, dials: identity.node < node)
            links[node] = link
            link.start()
        }
        for node in links.keys.sorted() where identity.peers[node] == nil {
            links.removeValue(forKey: node)?.stop()
        }
    }

    func stop() {
        ticker?.cancel()
        listener?.close(promise: nil)
        events = nil
        for link in links.values { link.stop() }
        links.removeAll()
    }

    private func tick() {
        let now = NIODeadline.now()
        // If this loop was stalled, the peers' bytes may be waiting in the kernel.
        let wasLate = now - lastTick > limits.heartbeat + limits.heartbeat
        lastTick = now
        for link in links.values { link.tick(now, judges: !wasLate) }
    }

    // MARK: Transport

    subscript(node: NodeID) -> PeerLink? { links[node] }

    func info() -> [LinkInfo] { links.keys.sorted().compactMap { links[$0]?.info } }

    // MARK: Handshakes

    /// Whether any accepted connection is still in its handshake.
    var isAnybodyShaking: Bool { !strangers.isEmpty || !handshakes.isEmpty }

    func arrived(_ lane: PeerLaneHandler) { makeRoom(strangers.enter(lane)) }

    /// It knows the cluster's CA.
    func letIn(_ lane: PeerLaneHandler) {
        strangers.leave(lane)
        makeRoom(handshakes.enter(lane))
    }

    func handshakeEnded(_ lane: PeerLaneHandler) {
        strangers.leave(lane)
        handshakes.leave(lane)
    }

    private func makeRoom(_ oldest: PeerLaneHandler?) {
        guard let oldest else { return }
        warn("peer port", "too many silent connections: closing the oldest")
        oldest.close()
    }

    /// Nil while this node is shutting down.
    var knowledge: PeerHandshake.Knowledge? {
        guard let identity = events?.identity() else { return nil }
        var rules: LinkRules = identity.rules
        rules.linkedAddresses = links.compactMapValues(\.linkedAddress)
        return PeerHandshake.Knowledge(rules: rules, hasMoved: identity.hasMoved) { [links] in
            links[$0.node]?.latestEpoch(for: $0)
        }
    }

    /// A lane has shaken hands.
    func adopt(_ handler: PeerLaneHandler, _ hello: HandshakeHello) {
        if links[hello.node] == nil { found(hello) }
        guard let link = links[hello.node] else { return handler.close() }
        refusals.forget(hello.node)
        link.adopt(handler, hello)
    }

    func address(of node: NodeID) -> String? { events?.identity().peers[node] }

    /// Cycles through the node's addresses. A node that has left the cluster dials none.
    func address(of node: NodeID, attempt: Int) -> String? {
        guard let identity = events?.identity(), !identity.hasLeft, let first = identity.peers[node] else { return nil }
        let all = [first] + (identity.alternatives[node] ?? [])
        return all[attempt % all.count]
    }

    /// A node that this one dials, or does not know, says where it listens now.
    func found(_ hello: HandshakeHello) {
        guard hello.epoch >= links[hello.node]?.latestEpoch(for: hello) ?? 0, PeerLink.split(hello.address) != nil
        else { return }
        events?.found(hello.node, at: hello.address)
    }

    // MARK: Helpers

    func jittered(_ amount: TimeAmount) -> TimeAmount {
        .nanoseconds(amount.nanoseconds / 2 + Int64.random(in: 0...max(1, amount.nanoseconds / 2), using: &generator))
    }

    /// At a bounded rate for each source and for all.
    func warn(_ source: String, _ text: String) {
        guard logGate.admits(source, at: .now()) else { return }
        logger.warning("\(text)", metadata: ["peer": "\(source)"])
    }
}
