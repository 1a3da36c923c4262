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

    /// Keeps an append until another one goes to this node, or `spare_delay_ms` has passed
    /// ([0025](../../../docs/decisions/0025-spare-followers.md)).
    func hold(append envelope: RaftEnvelope) {
        guard isUp else { return }
        batch.hold(append: envelope, until: context.clock.now() + context.configuration.timing.spareDelay)
        setAlarm()
    }

    private func setAlarm() {
        guard let due = batch.appendsDue, !alarm.rings(by: due) else { return }
        alarm.set(due, context.clock) { [weak self] in self?.onCore { $0.sendDueAppends() } }
    }

    private func sendDueAppends() {
        alarm.hasRung()
        guard let due = batch.appendsDue, due <= context.clock.now() else { return setAlarm() }
        batch.appendsDue = nil
        // Appends are held only on a link, so there is nothing to relay.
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

/// What one turn has for one node.
struct PeerBatch {
    var proposals: [Proposal] = []
    var results: [ProposalResult] = []
    var reads: [ReadCall] = []
    var replies: [ReadReply] = []
    var acks: [AckBatch] = []
    var control: [PeerFrame] = []
    private var raftUrgent: [RaftEnvelope] = []
    private var raftBulk: [RaftEnvelope] = []
    /// When `raftBulk` must leave. Nil: with this turn.
    var appendsDue: UInt64?
    /// These must stay in order, because the receiver checks streams for gaps.
    private var streams: [PeerFrame] = []
    /// They follow `streams`.
    private var deliveries: [DeliverBatch] = []

    mutating func add(raft envelope: RaftEnvelope) {
        guard case .append = envelope.message else { return raftUrgent.append(envelope) }
        raftBulk.append(envelope)
        appendsDue = nil
    }

    mutating func hold(append envelope: RaftEnvelope, until due: UInt64) {
        if raftBulk.isEmpty { appendsDue = due }
        raftBulk.append(envelope)
    }

    mutating func add(stream frame: PeerFrame) {
        if case .deliver(let more) = frame { return deliveries += more }
        closeDeliveries()
        // Merging copies the list, so lists stay short.
        switch (streams.last, frame) {
        case (.opened(let before), .opened(let more)) where before.count < 16:
            streams[streams.count - 1] = .opened(before + more)
        case (.unsubscribe(let before), .unsubscribe(let more)) where before.count < 16:
            streams[streams.count - 1] = .unsubscribe(before + more)
        default: streams.append(frame)
        }
    }

    private mutating func closeDeliveries() {
        if !deliveries.isEmpty { streams.append(.deliver(exchange(&deliveries, with: []))) }
    }

    /// Empties the batch into frames for the two lanes. Held appends stay.
    mutating func take() -> (control: [PeerFrame], bulk: [PeerFrame]) {
        closeDeliveries()
        var bulk: [PeerFrame] = []
        if !raftBulk.isEmpty, appendsDue == nil { bulk.append(.raft(exchange(&raftBulk, with: []))) }
        if !proposals.isEmpty { bulk.append(.propose(exchange(&proposals, with: []))) }
        if !results.isEmpty { bulk.append(.proposalResults(exchange(&results, with: []))) }
        if !streams.isEmpty { bulk += exchange(&streams, with: []) }
        if !reads.isEmpty { bulk.append(.read(exchange(&reads, with: []))) }
        if !replies.isEmpty { bulk.append(.readReplies(exchange(&replies, with: []))) }
        if !acks.isEmpty { bulk.append(.acks(exchange(&acks, with: []))) }
        if !raftUrgent.isEmpty { control.append(.raft(exchange(&raftUrgent, with: []))) }
        return (exchange(&control, with: []), bulk)
    }
}
