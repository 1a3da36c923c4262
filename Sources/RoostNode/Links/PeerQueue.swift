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
    /// The node that relays frames while there is no direct link, if any.
    private(set) var relay: NodeID?
    private var batch = PeerBatch()
    private var isDirty = false
    private var alarm = Alarm()

    init(id: NodeID, context: NodeContext) {
        self.id = id
        self.context = context
    }

    var isSelf: Bool { id == context.id }
    var isUp: Bool { if case .some = link { true } else { isSelf } }
    var isReachable: Bool { isUp || relay != nil }

    func linkUp(_ peer: LinkPeer) {
        link = peer
        relay = nil
        batch = PeerBatch()
    }

    func goThrough(_ node: NodeID?) {
        relay = node
        batch = PeerBatch()
    }

    func linkDown() {
        link = nil
        batch = PeerBatch()
    }

    /// Returns true if this is the first addition since the last flush.
    func gather(_ add: (inout PeerBatch) -> Void) -> Bool {
        add(&batch)
        defer { isDirty = true }
        return !isDirty
    }

    /// For additions that wait for a later turn. Returns false if there is no link to wait for.
    func hold(_ add: (inout PeerBatch) -> Void) -> Bool {
        guard case .some = link else { return false }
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
        return batch.take()
    }

    /// Returns the frames that this node has sent to itself.
    func takeForSelf() -> [PeerFrame] {
        let (urgent, bulk) = take()
        return urgent + bulk
    }

    /// Hands the frames to the transport, or returns them if they must be relayed. If the transport refuses them, the
    /// link is reset: every protocol recovers from a new link, but none from a silent gap.
    func flush() -> [PeerFrame] {
        let (urgent, bulk) = take()
        guard case .some = link else { return relay == nil ? [] : urgent + bulk }
        var taken = true
        if !urgent.isEmpty { taken = context.transport.send(urgent, to: id, lane: .control) }
        if taken && !bulk.isEmpty { taken = context.transport.send(bulk, to: id, lane: .bulk) }
        if !taken { context.transport.reset(id, reason: "its queue is full") }
        return []
    }
}
