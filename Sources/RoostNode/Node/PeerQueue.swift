import Logging
import RoostModel
import RoostProtocol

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
        guard link != nil else { return relay == nil ? [] : urgent + bulk }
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
    /// These must stay in order, because the receiver checks streams for gaps.
    private var streams: [PeerFrame] = []
    /// They follow `streams`.
    private var deliveries: [DeliverBatch] = []

    mutating func add(raft envelope: RaftEnvelope) {
        if case .append = envelope.message { raftBulk.append(envelope) } else { raftUrgent.append(envelope) }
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

    /// Empties the batch into frames for the two lanes.
    mutating func take() -> (control: [PeerFrame], bulk: [PeerFrame]) {
        closeDeliveries()
        var bulk: [PeerFrame] = []
        if !raftBulk.isEmpty { bulk.append(.raft(exchange(&raftBulk, with: []))) }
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
