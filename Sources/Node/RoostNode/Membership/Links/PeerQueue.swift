import Logging
internal import RoostChat
internal import RoostCore

/// The outgoing frames for one node, collected and sent once per turn. A node also has a queue for itself.
actor PeerQueue {
    nonisolated let context: NodeContext
    nonisolated let id: NodeID
    nonisolated var unownedExecutor: UnownedSerialExecutor { context.executor.asUnownedSerialExecutor() }

    /// Nil while there is no link.
    private(set) var link: LinkPeer?
    /// The node that relays frames while the link is down or distrusted, if any.
    private(set) var relay: NodeID?
    var watch: LinkWatch
    /// The process that `watch` has been judging.
    private var watched: LinkPeer?
    /// Whether the next packet on the control lane takes this node's wall clock along.
    var owesTime = false
    private var batch = PeerBatch()
    private var isDirty = false
    private var alarm = Alarm()

    init(id: NodeID, context: NodeContext) {
        self.id = id
        self.context = context
        watch = LinkWatch(electionMilliseconds: context.configuration.timing.electionMilliseconds)
    }

    var isSelf: Bool { id == context.id }
    var isUp: Bool { if case .some = link { true } else { isSelf } }
    var isReachable: Bool { isUp || relay != nil }

    /// Whether a new link to this process would leave the detour as it is.
    func keepsDetour(to peer: LinkPeer) -> Bool {
        relay != nil && peer == watched && watch.wantsDetour(isOnDetour: true)
    }

    func linkUp(_ peer: LinkPeer) {
        if !keepsDetour(to: peer) { (relay, batch) = (nil, PeerBatch()) }
        if peer != watched {
            watch = LinkWatch(electionMilliseconds: context.configuration.timing.electionMilliseconds)
        }
        (link, watched) = (peer, peer)
    }

    func goThrough(_ node: NodeID?) {
        relay = node
        if isUp { batch.release(dueBy: .max) } else { batch = PeerBatch() }
    }

    func linkDown() {
        link = nil
        watch.linkEnded()
        if relay == nil { batch = PeerBatch() }
    }

    /// Returns the check that is due on the lane, if one is.
    func beginCheck(of lane: PeerLane) -> LinkCheck? {
        guard link != nil, watch.beginCheck(of: lane) else { return nil }
        return LinkCheck(of: lane, isAnswer: false)
    }

    /// Returns the frame with the wall clock, if one is owed.
    func takeTime() -> PeerFrame? {
        exchange(&owesTime, with: false) ? .clock(WallClock(context.clock.wall())) : nil
    }

    /// Returns true if this is the first addition since the last flush.
    func gather(_ add: (inout PeerBatch) -> Void) -> Bool {
        add(&batch)
        defer { isDirty = true }
        return !isDirty
    }

    /// For additions that wait for a later turn. Returns false unless frames take the link.
    func hold(_ add: (inout PeerBatch) -> Void) -> Bool {
        guard case .some = link, relay == nil else { return false }
        add(&batch)
        setAlarm()
        return true
    }

    private func setAlarm() {
        guard let due = batch.nextDue, !alarm.rings(by: due) else { return }
        alarm.set(due, context.clock) { [weak self] in self?.onCore { $0.sendDue() } }
    }

    private func sendDue() {
        alarm.hasRung()
        defer { setAlarm() }
        let now = context.clock.now()
        guard batch.nextDue ?? .max <= now else { return }
        batch.release(dueBy: now)
        // Frames are held only on a link, so there is nothing to relay.
        _ = flush()
    }

    private func take() -> (control: [PeerFrame], bulk: [PeerFrame]) {
        isDirty = false
        return batch.take { relay == nil && context.transport.queuedBytes(to: id) == 0 }
    }

    /// Returns the frames that this node has sent to itself.
    func takeForSelf() -> [PeerFrame] {
        let (urgent, bulk) = take()
        return urgent + bulk
    }

    /// Hands the frames to the transport, and returns those that must be relayed. If the transport refuses them, the
    /// link is reset: every protocol recovers from a new link, but none from a silent gap.
    func flush() -> [PeerFrame] {
        var (urgent, bulk) = take()
        var detour: [PeerFrame] = []
        if relay != nil {
            detour = (urgent + bulk).filter { FrameTraits($0).mayBeRelayed }
            urgent.removeAll { FrameTraits($0).mayBeRelayed }
            bulk.removeAll { FrameTraits($0).mayBeRelayed }
        }
        guard case .some = link else { return detour }
        if !send(urgent, on: .control) || !send(bulk, on: .bulk) {
            context.transport.reset(id, reason: "its queue is full")
        }
        return detour
    }

    /// The time and a check share the packet if they are due.
    private func send(_ frames: [PeerFrame], on lane: PeerLane) -> Bool {
        guard !frames.isEmpty else { return true }
        var frames = frames
        if lane == .control, let time = takeTime() { frames.append(time) }
        if let check = beginCheck(of: lane) { frames.append(.linkCheck(check)) }
        return context.transport.send(frames, to: id, lane: lane)
    }
}
