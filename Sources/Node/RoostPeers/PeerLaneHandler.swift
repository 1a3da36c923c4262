internal import Logging
internal import NIOCore
internal import NIOTLS
internal import RoostCertificates
internal import RoostChat
internal import RoostCore
internal import RoostNode
internal import RoostSystem

/// One connection between two nodes: first the handshake, within a deadline and a few hundred bytes, then frames.
final class PeerLaneHandler: ChannelInboundHandler {
    typealias InboundIn = ByteBuffer
    typealias OutboundOut = ByteBuffer

    private enum Phase {
        case shaking(PeerHandshake)
        /// Shaken hands; nothing is read until the other lane is there, too.
        case ready
        case open(PeerLink)
        case closed
    }

    private let links: PeerLinks
    private let failed: (String) -> Void
    private let isAccepted: Bool
    private var phase: Phase
    private var context: ChannelHandlerContext?
    private var buffer = ByteBuffer()
    private var frames: [PeerFrame] = []
    private var readBytes = 0
    /// `queuedBytes`, which is slow to ask for, plus all that was sent since it was last asked for.
    private var queuedAtMost = 0
    private var link: PeerLink?
    /// The node that the other end claims to be, if it has dialled.
    private var caller: NodeID?
    private var deadline: Scheduled<Void>?
    /// When bytes came last.
    private(set) var lastHeard = NIODeadline.now()

    init(accepting links: PeerLinks) {
        self.links = links
        phase = .shaking(PeerHandshake(accepting: links.secret?.exchange(dials: false)))
        isAccepted = true
        failed = { _ in }
    }

    /// - Parameter failed: called at most once, where the lane ends before the handshake is over.
    init(
        dialling node: NodeID, lane: PeerLane, links: PeerLinks, looks: Bool = false, introduces: Bool = false,
        failed: @escaping (String) -> Void
    ) {
        self.links = links
        let exchange = links.secret?.exchange(dials: true)
        phase = .shaking(PeerHandshake(dialling: node, lane: lane, looks: looks, introduces: introduces, exchange))
        isAccepted = false
        self.failed = failed
    }

    var queuedBytes: Int {
        (try? context?.channel.syncOptions?.getOption(.bufferedWritableBytes)) ?? 0
    }

    func hasRoom(for bytes: Int) -> Bool {
        let room = links.limits.maxQueueBytes - bytes
        if queuedAtMost > room / 2 { queuedAtMost = queuedBytes }
        return queuedAtMost <= room
    }

    // MARK: The connection

    func handlerAdded(context: ChannelHandlerContext) {
        self.context = context
        if context.channel.isActive { began(context) }
    }

    func channelActive(context: ChannelHandlerContext) {
        began(context)
        context.fireChannelActive()
    }

    private func began(_ context: ChannelHandlerContext) {
        lastHeard = .now()
        if isAccepted {
            guard links.events != nil else { return end("this node is shutting down") }
            links.arrived(self)
        }
        deadline = context.eventLoop.assumeIsolated().scheduleTask(in: links.limits.handshake) {
            self.shake { handshake, _ in handshake.tookTooLong() }
        }
        if links.tls == nil { shake { $0.begin($1) } }
    }

    func userInboundEventTriggered(context: ChannelHandlerContext, event: Any) {
        if case TLSUserEvent.handshakeCompleted? = event as? TLSUserEvent { secured(context) }
        context.fireUserInboundEventTriggered(event)
    }

    /// The other end knows the cluster's CA: TLS comes next.
    func letIn() { links.letIn(self) }

    /// The other end does not know the CA. Sends it a TLS alert, without doing any cryptography.
    func turnAway() {
        links.warn(
            source,
            "connection to the peer port closed: the other end does not speak TLS, or does not know this cluster's CA")
        // A fatal alert, "unknown_ca" (RFC 8446, 6).
        send(ByteBuffer(bytes: [0x15, 3, 3, 0, 2, 2, 48]))
        end("turned away")
    }

    private func secured(_ context: ChannelHandlerContext) {
        do throws(CertificateError) {
            let names = try PeerTLS.names(of: context.channel)
            shake { $0.begin(certified: names, $1) }
        } catch {
            shake { handshake, _ in handshake.distrust(error.description) }
        }
    }

    func channelInactive(context: ChannelHandlerContext) {
        end("closed by the other end")
        context.fireChannelInactive()
    }

    func handlerRemoved(context: ChannelHandlerContext) {
        end("closed by the other end")
        self.context = nil
    }

    func errorCaught(context: ChannelHandlerContext, error: any Error) {
        let reason = ConnectionTrouble.text(error)
        // Tell the operator the reason, but not the stranger.
        if case .shaking = phase, isAccepted, TLSDiagnosis.text(error) != nil {
            links.warn(source, "connection to the peer port closed: \(reason)")
        }
        end(reason)
    }

    func close() { end("closed by this node") }

    private func end(_ reason: String) {
        let former = phase
        if case .closed = former { return }
        phase = .closed
        leaveHandshake()
        context?.close(promise: nil)
        buffer = ByteBuffer()
        switch former {
        case .shaking: failed(reason)
        case .ready, .open: link?.laneEnded(self, reason)
        case .closed: break
        }
        link = nil
    }

    private func leaveHandshake() {
        deadline?.cancel()
        if isAccepted { links.handshakeEnded(self) }
    }

    // MARK: Reading

    func channelRead(context: ChannelHandlerContext, data: NIOAny) {
        if case .closed = phase { return }
        let bytes = unwrapInboundIn(data)
        lastHeard = .now()
        readBytes += bytes.readableBytes
        if buffer.readableBytes == 0 { buffer = bytes } else { buffer.writeImmutableBuffer(bytes) }
        do throws(PeerCodecError) {
            try parse()
        } catch {
            guard !isTLS else {
                let reason = "the other end speaks TLS and this node does not: check security.peer_tls"
                links.warn(source, "connection closed: \(reason)")
                return end(reason)
            }
            links.warn(source, "invalid data on the peer port, connection closed: \(error)")
            end("invalid data received: \(error)")
        }
    }

    /// Whether the input starts like a TLS handshake or alert.
    private var isTLS: Bool {
        guard links.tls == nil, let first = buffer.getBytes(at: buffer.readerIndex, length: 2) else { return false }
        return first == [0x16, 3] || first == [0x15, 3]
    }

    func channelReadComplete(context: ChannelHandlerContext) {
        deliver()
        context.fireChannelReadComplete()
    }

    private func parse() throws(PeerCodecError) {
        switch phase {
        case .shaking:
            guard let frame = try HandshakeCodec.nextFrame(from: &buffer) else { return }
            if case .hello(let hello) = frame { caller = hello.node }
            let challenged = isChallenged
            shake { $0.received(frame, challenged: challenged, $1) }
            try parse()
        case .ready, .closed: break
        case .open(let link):
            while var body = try PeerFrameCodec.nextFrame(from: &buffer) {
                take(try PeerFrameCodec.decode(&body), link)
            }
            buffer.keepRest()
        }
    }

    private func deliver() {
        guard case .open(let link) = phase else { return }
        let batch = exchange(&frames, with: [])
        let bytes = readBytes
        readBytes = 0
        link.received(batch, bytes: bytes)
    }

    private func take(_ frame: PeerFrame, _ link: PeerLink) {
        switch frame {
        case .linkPing(let ping): send(.linkPong(LinkPong(ping.token)))
        case .linkPong(let pong):
            let sent = NIODeadline.uptimeNanoseconds(pong.token)
            if sent <= .now() { link.measured(roundTrip: .now() - sent) }
        default: frames.append(frame)
        }
    }

    // MARK: Handshake

    /// Whether a challenge is there already.
    private var isChallenged: Bool {
        var rest = buffer
        if case .challenge? = try? HandshakeCodec.nextFrame(from: &rest) { return true }
        return false
    }

    private func shake(_ event: (inout PeerHandshake, PeerHandshake.Knowledge?) -> [PeerHandshake.Step]) {
        guard case .shaking(var handshake) = phase else { return }
        let steps = event(&handshake, links.knowledge)
        phase = .shaking(handshake)
        for step in steps { perform(step) }
    }

    private func perform(_ step: PeerHandshake.Step) {
        switch step {
        case .say(let frames):
            if let caller, case .refuse(let refusal)? = frames.first {
                links.refusals.note(refusal, of: caller, at: .now())
            }
            var buffer = ByteBuffer()
            for frame in frames { HandshakeCodec.encode(frame, into: &buffer) }
            send(buffer)
        case .warn(let text): links.warn(source, text)
        case .ready(let hello):
            leaveHandshake()
            phase = .ready
            // Leave further data in the kernel until both lanes are up.
            context?.channel.setReading(false)
            links.adopt(self, hello)
        case .takeIn(let hello): takeIn(hello)
        case .found(let hello): links.found(hello)
        case .metOtherCluster(let hello): links.events?.metOtherCluster(LinkPeer(hello))
        case .unknownThere:
            if case .shaking(let handshake) = phase, let node = handshake.dialledNode {
                links[node]?.isUnknownThere = true
            }
        case .removed: links.events?.refusedAsRemoved()
        case .end(let reason): end(reason)
        }
    }

    /// Passes a join request to the node. It needs a commit, so the handshake deadline no longer applies.
    private func takeIn(_ hello: JoinHello) {
        deadline?.cancel()
        guard let context, let events = links.events else { return end("this node is shutting down") }
        let bound = NIOLoopBound(self, eventLoop: context.eventLoop)
        events.join(hello.member) { bound.value.answer(hello.member.node, $0) }
    }

    private func answer(_ node: NodeID, _ result: Result<JoinGrant, RingRefusal>) {
        shake { handshake, _ in
            switch result {
            case .success(let grant):
                links.logger.notice("\(node) was accepted into the cluster")
                return handshake.answer(.joined(grant.record, grant.ring))
            case .failure(let refusal):
                return handshake.answer(
                    .refuse(
                        HandshakeRefusal(
                            code: refusal.retry ? .notTakenInNow : .notTakenIn,
                            text: "\(node) is not accepted: \(refusal.reason)")))
            }
        }
    }

    /// Both lanes are there.
    func open(_ link: PeerLink) {
        guard case .ready = phase else { return }
        phase = .open(link)
        lastHeard = .now()
        context?.channel.setReading(true)
        do throws(PeerCodecError) {
            try parse()
            deliver()
        } catch {
            end("invalid data received: \(error)")
        }
    }

    /// The link this lane belongs to, from its adoption on.
    func join(_ link: PeerLink) { self.link = link }

    // MARK: Writing

    func send(_ buffer: ByteBuffer) {
        queuedAtMost += buffer.readableBytes
        context?.writeAndFlush(wrapOutboundOut(buffer), promise: nil)
    }

    func send(_ frame: PeerFrame) {
        var buffer = ByteBuffer()
        PeerFrameCodec.encode(frame, into: &buffer)
        send(buffer)
    }

    /// For the log: the other end's address without its port, which changes with every connection.
    private var source: String { context?.channel.remoteAddress?.ipAddress ?? "unknown" }
}
