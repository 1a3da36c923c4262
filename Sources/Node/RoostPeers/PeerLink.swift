internal import Foundation
internal import Logging
internal import NIOCore
internal import NIOPosix
internal import RoostChat
internal import RoostCore
internal import RoostHTTPClient
internal import RoostNode

/// The link to one node. It is up while both lanes are connected to the same process, and ends if either does.
final class PeerLink {
    let node: NodeID
    private let links: PeerLinks
    /// This end dials.
    private let dials: Bool
    private var lanes: [PeerLane: PeerLaneHandler] = [:]
    /// Whom the lanes reach.
    private var hello: HandshakeHello?
    private(set) var isUp = false
    /// The last store seen on this link, and its highest epoch.
    private var latest: (store: StoreID, epoch: Epoch)?
    private var isStopped = false
    /// For each lane, whether it has carried frames to the peer since the last tick.
    private var hasSent: [Bool] = PeerLane.allCases.map { _ in false }
    /// The round trip is measured once in this many ticks, even if no lane needs a ping.
    private static let ticksPerMeasurement = 5
    private var ticksUntilMeasurement = 0

    // Dialling.
    private var attempts = 0
    /// The warning is logged once per outage.
    private var saidUnreached = false
    /// Failed attempts before the warning, which gives a node that is starting too enough time.
    private static let quietAttempts = 8
    /// Counts dialling rounds, so that results of earlier ones are ignored.
    private var round = 0
    private var looks = 0
    /// A membership query is under way.
    private var isLooking: Bool = false
    /// The other end did not know this node at the last query.
    var isUnknownThere: Bool = false
    /// Connections of this round that have not shaken hands.
    private var dialling: [PeerLaneHandler] = []
    private var redial: Scheduled<Void>?
    /// While only one lane is there.
    private var halfDeadline: Scheduled<Void>?

    /// Its counters are of all connections.
    private var counted: LinkInfo

    init(node: NodeID, links: PeerLinks, dials: Bool) {
        self.node = node
        self.links = links
        self.dials = dials
        counted = LinkInfo(node: node, connected: false)
    }

    func start() {
        if dials { dial() } else { lookLater() }
    }

    func stop() {
        isStopped = true
        redial?.cancel()
        end("this node is shutting down")
    }

    var info: LinkInfo {
        var info = counted
        (info.connected, info.store, info.epoch, info.queuedBytes) = (isUp, hello?.store, hello?.epoch, queuedBytes)
        return info
    }

    var linkedAddress: String? { isUp ? hello?.address : nil }

    var queuedBytes: Int { lanes.values.reduce(0) { $0 + $1.queuedBytes } }

    // MARK: Frames

    func send(_ frames: [PeerFrame], lane: PeerLane) -> Bool {
        guard isUp, let handler = lanes[lane] else { return false }
        var buffer = ByteBufferAllocator().buffer(capacity: 1_024)
        for frame in frames {
            guard PeerFrameCodec.encode(frame, into: &buffer) else {
                // Drop it. Failing the link would not help, because the frame would be resent on the next one.
                links.warn(node.name, "a frame above \(PeerFrameCodec.maxFrame) bytes was not sent")
                continue
            }
        }
        guard handler.hasRoom(for: buffer.readableBytes) else { return false }
        counted.framesOut += UInt64(frames.count)
        counted.bytesOut += UInt64(buffer.readableBytes)
        handler.send(buffer)
        hasSent[Int(lane.rawValue)] = true
        return true
    }

    func received(_ frames: [PeerFrame], bytes: Int) {
        counted.framesIn += UInt64(frames.count)
        counted.bytesIn += UInt64(bytes)
        if isUp, !frames.isEmpty { links.events?.received(frames, from: node) }
    }

    func measured(roundTrip: TimeAmount) {
        counted.roundTripMicroseconds = UInt64(max(0, roundTrip.nanoseconds / 1_000))
        ticksUntilMeasurement = Self.ticksPerMeasurement
    }

    /// Checks for silence, and pings the lanes on which the peer would hear nothing else. A link with only one lane has
    /// its own deadline.
    func tick(_ now: NIODeadline, judges: Bool) {
        guard isUp else { return }
        ticksUntilMeasurement -= 1
        let needsMeasurement = ticksUntilMeasurement <= 0 || counted.roundTripMicroseconds == nil
        for lane in PeerLane.allCases {
            guard let handler = lanes[lane] else { continue }
            if judges, now - handler.lastHeard > links.limits.silence {
                return end("nothing heard for \(links.limits.silence.nanoseconds / 1_000_000_000) s")
            }
            let wasUsed = exchange(&hasSent[Int(lane.rawValue)], with: false)
            guard !wasUsed || lane == .control && needsMeasurement else { continue }
            handler.send(.linkPing(LinkPing(now.uptimeNanoseconds)))
        }
    }

    /// A node that is not dialled asks whether it is still a member. This is how a removed node finds out, and how a
    /// node on an old copy of its directory learns of the members that have joined since.
    private func look() {
        guard hello == nil, !isLooking, !isStopped else { return }
        guard let (host, port) = links.address(of: node, attempt: looks).flatMap(Self.split) else { return lookLater() }
        isLooking = true
        dial(.control, host, port, round: nil)
    }

    private func lookLater() {
        guard !isStopped else { return }
        redial?.cancel()
        let delay: TimeAmount = isUnknownThere ? .zero : links.jittered(links.limits.lookAfter)
        redial = links.loop.assumeIsolated().scheduleTask(in: delay) { self.look() }
    }

    /// The lowest acceptable epoch for this hello. A new store is exempt, because it cannot know its predecessor's
    /// epoch, unless the link to the old store is still up.
    func latestEpoch(for hello: HandshakeHello) -> Epoch? {
        guard let latest, isUp || latest.store == hello.store else { return nil }
        return latest.epoch
    }

    // MARK: Lanes

    func adopt(_ handler: PeerLaneHandler, _ hello: HandshakeHello) {
        guard !isStopped else { return handler.close() }
        latest = (hello.store, max(latestEpoch(for: hello) ?? 0, hello.epoch))
        let sameLife = self.hello.map { $0.store == hello.store && $0.epoch == hello.epoch } ?? true
        if !sameLife || lanes[hello.lane] != nil {
            // The peer has restarted, or lost this lane before we noticed.
            end("replaced by a newer connection", redialling: false)
        }
        self.hello = hello
        lanes[hello.lane] = handler
        handler.join(self)
        guard lanes.count == PeerLane.allCases.count else { return awaitOtherLane() }
        halfDeadline?.cancel()
        dialling.removeAll()
        isUp = true
        attempts = 0
        saidUnreached = false
        counted.lastError = nil
        links.events?.linkUp(LinkPeer(hello))
        // The callback may have ended it.
        for lane in PeerLane.allCases { lanes[lane]?.open(self) }
    }

    /// A connection of this link has ended, whoever ended it.
    func laneEnded(_ handler: PeerLaneHandler, _ reason: String) {
        guard lanes.values.contains(where: { $0 === handler }) else { return }
        end(reason)
    }

    /// Ends an established link. One that is still connecting is left alone.
    func reset(_ reason: String) {
        if isUp { end(reason) }
    }

    /// Closes all lanes, and redials if this end dials.
    func end(_ reason: String, redialling: Bool = true) {
        halfDeadline?.cancel()
        round += 1
        let former = lanes
        lanes.removeAll()
        for handler in dialling { handler.close() }
        dialling.removeAll()
        hello = nil
        let wasUp = isUp
        isUp = false
        counted.roundTripMicroseconds = nil
        counted.lastError = reason
        for lane in PeerLane.allCases { former[lane]?.close() }
        if wasUp { links.events?.linkDown(node, reason: reason) }
        if redialling { dialLater() }
    }

    private func awaitOtherLane() {
        halfDeadline = links.loop.assumeIsolated().scheduleTask(in: links.limits.handshake + links.limits.connect) {
            self.end("only one of the two connections was made in time")
        }
    }

    // MARK: Dialling

    private var address: String { links.address(of: node) ?? "none" }

    private func dialLater() {
        guard dials else { return lookLater() }
        guard !isStopped else { return }
        redial?.cancel()
        let shift = min(attempts, 10)
        attempts += 1
        let delay = min(links.limits.minBackoff * (1 << shift), links.limits.maxBackoff)
        redial = links.loop.assumeIsolated().scheduleTask(in: links.jittered(delay)) { self.dial() }
    }

    private func dial() {
        guard !isStopped else { return }
        guard let (host, port) = links.address(of: node, attempt: max(0, attempts - 1)).flatMap(Self.split) else {
            counted.lastError = "no address is known"
            return dialLater()
        }
        round += 1
        // The first lane may fail at once, which ends the round.
        let current: Int = round
        for lane in PeerLane.allCases { dial(lane, host, port, round: current) }
    }

    /// - Parameter round: nil for a membership query, whose failure is ignored.
    private func dial(_ lane: PeerLane, _ host: String, _ port: Int, round: Int?) {
        links.resolver.addresses(of: host, port: port).assumeIsolated().whenComplete { result in
            guard round == nil || round == self.round, !self.isStopped else { return }
            switch result {
            case .success(let addresses): self.connect(lane, host, port, at: addresses, round: round)
            case .failure(let error): self.failed("\(error)", round: round)
            }
        }
    }

    private func connect(_ lane: PeerLane, _ host: String, _ port: Int, at addresses: [SocketAddress], round: Int?) {
        let bound = NIOLoopBound((link: self, links: links), eventLoop: links.loop)
        let node = node
        let introduces: Bool = exchange(&isUnknownThere, with: false)
        ClientBootstrap(group: links.loop)
            .channelOption(.tcpOption(.tcp_nodelay), value: 1)
            .channelOption(.recvAllocator, value: PeerLinks.recvAllocator)
            .resolver(NameLookup(known: addresses, on: links.loop))
            .connectTimeout(links.limits.connect)
            .channelInitializer { channel in
                channel.eventLoop.makeCompletedFuture {
                    let (link, links) = bound.value
                    let handler = PeerLaneHandler(
                        dialling: node, lane: lane, links: links, looks: round == nil, introduces: introduces
                    ) { reason in
                        link.failed(reason, round: round)
                    }
                    guard round == nil || link.register(handler, round: round) else {
                        throw ChannelError.connectPending
                    }
                    let pipeline = channel.pipeline.syncOperations
                    if let tls = links.tls { try pipeline.addHandler(tls.dialling()) }
                    try pipeline.addHandler(handler)
                }
            }
            .connect(host: host, port: port)
            .whenFailure { error in bound.value.link.failed(ConnectionTrouble.text(error), round: round) }
    }

    /// False if the round is over.
    private func register(_ handler: PeerLaneHandler, round: Int?) -> Bool {
        guard round == self.round, !isStopped else { return false }
        dialling.append(handler)
        return true
    }

    /// A lane could not be made: one retry for both, whatever became of the other.
    private func failed(_ reason: String, round: Int?) {
        guard let round else {
            isLooking = false
            if !isUnknownThere { looks += 1 }
            return lookLater()
        }
        guard round == self.round, !isUp else { return }
        if attempts >= Self.quietAttempts, !saidUnreached, !isStopped {
            saidUnreached = true
            links.logger.warning("\(node): not reached: \(reason); still trying", metadata: ["address": "\(address)"])
        }
        end(reason)
    }

    /// `host:port` or `[host]:port`.
    static func split(_ address: String) -> (host: String, port: Int)? {
        guard let colon = address.lastIndex(of: ":"), let port = Int(address[address.index(after: colon)...]),
            (1...65_535).contains(port)
        else { return nil }
        var host = address[..<colon]
        if host.hasPrefix("["), host.hasSuffix("]") { host = host.dropFirst().dropLast() }
        return host.isEmpty ? nil : (String(host), port)
    }
}
