internal import RoostChat
internal import RoostCore

/// The messages for one node that are gathered during a turn of the event loop, to be sent together.
///
/// They leave on two connections, or *lanes*: `control` for small and urgent frames, and `bulk` for the rest. Some
/// items are *held*: they may wait for a later turn, to share a packet.
struct PeerBatch {
    var proposals: [Proposal] = []
    var results: [ProposalResult] = []
    var reads: [ReadCall] = []
    var witnessedReads: [WitnessedRead] = []
    var replies: [ReadReply] = []
    var acks: [AckBatch] = []
    var control: [PeerFrame] = []
    var checks: [LinkCheck] = []
    private var raftUrgent: [RaftEnvelope] = []
    /// Raft's appends. Those for a follower that the majority does not need are held, and leave with the next append
    /// that is not held (see `Spares`).
    var appends = Held<RaftEnvelope>()
    /// Presence messages. Held ones leave with any other frame, on that frame's lane.
    var gossip = Held<PresenceMessage>()
    /// Reports that sessions have ended. Held ones leave with any other frame on the bulk lane.
    var ends = Held<SubscriptionEnd>()
    /// The frames of streams. They must stay in order, because the receiver checks each stream for gaps.
    private var streams: [PeerFrame] = []
    /// The latest deliveries, which are sent as one frame after those in `streams`.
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
        // Consecutive `opened` frames are merged, but only while the list is short, because merging copies it.
        guard case (.opened(let before), .opened(let more)) = (streams.last, frame), before.count < 16 else {
            return streams.append(frame)
        }
        streams[streams.count - 1] = .opened(before + more)
    }

    private mutating func closeDeliveries() {
        if !deliveries.isEmpty { streams.append(.deliver(exchange(&deliveries, with: []))) }
    }

    /// Empties the batch into frames for the two lanes. Items that are still held stay in the batch.
    /// - Parameter isBulkClear: returns whether nothing is queued on the bulk lane.
    mutating func take(isBulkClear: () -> Bool) -> (control: [PeerFrame], bulk: [PeerFrame]) {
        closeDeliveries()
        var bulk: [PeerFrame] = []
        if let envelopes = appends.take() { bulk.append(.raft(envelopes)) }
        if !proposals.isEmpty { bulk.append(.propose(exchange(&proposals, with: []))) }
        if !results.isEmpty { bulk.append(.proposalResults(exchange(&results, with: []))) }
        if !streams.isEmpty { bulk += exchange(&streams, with: []) }
        if !reads.isEmpty { bulk.append(.read(exchange(&reads, with: []))) }
        if !witnessedReads.isEmpty { bulk.append(.witnessedRead(exchange(&witnessedReads, with: []))) }
        if !replies.isEmpty { bulk.append(.readReplies(exchange(&replies, with: []))) }
        if !acks.isEmpty { bulk.append(.acks(exchange(&acks, with: []))) }
        if !raftUrgent.isEmpty {
            // Confirmations of appends are not worth a packet of their own if another one leaves now.
            let sharesPacket =
                !bulk.isEmpty && control.isEmpty && raftUrgent.allSatisfy(\.confirmsAppend) && isBulkClear()
            let frame = PeerFrame.raft(exchange(&raftUrgent, with: []))
            if sharesPacket { bulk.insert(frame, at: 0) } else { control.append(frame) }
        }
        for check in exchange(&checks, with: []) {
            if check.lane == .bulk { bulk.append(.linkCheck(check)) } else { control.append(.linkCheck(check)) }
        }
        if !bulk.isEmpty { ends.release(dueBy: .max) }
        if let held = ends.take() { bulk.append(.unsubscribe(held)) }
        if !control.isEmpty || !bulk.isEmpty { gossip.release(dueBy: .max) }
        if let held = gossip.take()?.map(PeerFrame.presence) {
            // Presence changes must arrive before the presence digests in SWIM's messages. Otherwise the receiver would
            // conclude that it has missed them.
            if control.isEmpty, !bulk.isEmpty { bulk += held } else { control = held + control }
        }
        return (exchange(&control, with: []), bulk)
    }

    /// Items that may wait until a deadline, so that they can share a packet with other frames.
    struct Held<Item> {
        private var items: [Item] = []
        /// The time by which the items must be sent, or nil if they are sent in this turn.
        private(set) var due: UInt64?

        mutating func append(_ item: Item, until time: UInt64?) {
            due = items.isEmpty ? time : due.flatMap { due in time.map { min($0, due) } }
            items.append(item)
        }

        mutating func release(dueBy now: UInt64) { if due ?? .max <= now { due = nil } }

        mutating func take() -> [Item]? { items.isEmpty || due != nil ? nil : exchange(&items, with: []) }
    }
}

extension RaftEnvelope {
    fileprivate var confirmsAppend: Bool { if case .appendReply(_, true, _, _) = message { true } else { false } }
}
