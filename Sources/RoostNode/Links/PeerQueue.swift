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

/// What one turn has for one node.
struct PeerBatch {
    var proposals: [Proposal] = []
    var results: [ProposalResult] = []
    var reads: [ReadCall] = []
    var replies: [ReadReply] = []
    var acks: [AckBatch] = []
    var control: [PeerFrame] = []
    private var raftUrgent: [RaftEnvelope] = []
    /// They leave with any other append ([0025](../../../docs/decisions/0025-spare-followers.md)).
    var appends = Held<RaftEnvelope>()
    /// These two leave with any other frame of their lane.
    var gossip = Held<PresenceMessage>()
    var ends = Held<SubscriptionEnd>()
    /// These must stay in order, because the receiver checks streams for gaps.
    private var streams: [PeerFrame] = []
    /// They follow `streams`.
    private var deliveries: [DeliverBatch] = []

    var nextDue: UInt64? {
        let due = min(appends.due ?? .max, gossip.due ?? .max, ends.due ?? .max)
        return due == .max ? nil : due
    }

    mutating func release(dueBy now: UInt64) {
        appends.release(dueBy: now)
        gossip.release(dueBy: now)
        ends.release(dueBy: now)
    }

    mutating func add(raft envelope: RaftEnvelope) {
        guard case .append = envelope.message else { return raftUrgent.append(envelope) }
        appends.append(envelope, until: nil)
    }

    mutating func add(stream frame: PeerFrame) {
        if case .deliver(let more) = frame { return deliveries += more }
        closeDeliveries()
        // Merging copies the list, so lists stay short.
        guard case (.opened(let before), .opened(let more)) = (streams.last, frame), before.count < 16 else {
            return streams.append(frame)
        }
        streams[streams.count - 1] = .opened(before + more)
    }

    private mutating func closeDeliveries() {
        if !deliveries.isEmpty { streams.append(.deliver(exchange(&deliveries, with: []))) }
    }

    /// Empties the batch into frames for the two lanes. Held frames stay.
    mutating func take() -> (control: [PeerFrame], bulk: [PeerFrame]) {
        closeDeliveries()
        var bulk: [PeerFrame] = []
        if let envelopes = appends.take() { bulk.append(.raft(envelopes)) }
        if !proposals.isEmpty { bulk.append(.propose(exchange(&proposals, with: []))) }
        if !results.isEmpty { bulk.append(.proposalResults(exchange(&results, with: []))) }
        if !streams.isEmpty { bulk += exchange(&streams, with: []) }
        if !reads.isEmpty { bulk.append(.read(exchange(&reads, with: []))) }
        if !replies.isEmpty { bulk.append(.readReplies(exchange(&replies, with: []))) }
        if !acks.isEmpty { bulk.append(.acks(exchange(&acks, with: []))) }
        if !raftUrgent.isEmpty { control.append(.raft(exchange(&raftUrgent, with: []))) }
        if !bulk.isEmpty { ends.release(dueBy: .max) }
        if let held = ends.take() { bulk.append(.unsubscribe(held)) }
        if !control.isEmpty { gossip.release(dueBy: .max) }
        if let held = gossip.take() { control = held.map(PeerFrame.presence) + control }
        return (exchange(&control, with: []), bulk)
    }

    /// Items that may wait for company.
    struct Held<Item> {
        private var items: [Item] = []
        /// When they must leave. Nil: with this turn.
        private(set) var due: UInt64?

        mutating func append(_ item: Item, until time: UInt64?) {
            due = items.isEmpty ? time : due.flatMap { due in time.map { min($0, due) } }
            items.append(item)
        }

        mutating func release(dueBy now: UInt64) { if due ?? .max <= now { due = nil } }

        mutating func take() -> [Item]? { items.isEmpty || due != nil ? nil : exchange(&items, with: []) }
    }
}
