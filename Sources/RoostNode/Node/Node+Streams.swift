import Logging
internal import RoostChat
internal import RoostCore
import RoostModel
import RoostProtocol

/// Sessions on their way into the leaders' streams.
struct StreamOpenings: Sendable {
    struct Request: Sendable {
        /// Sessions that each partition has not answered for yet.
        var unanswered: [PartitionID: Int]
        var reset: Bool
        var leader: NodeID
        /// How long the leader may stay silent, in nanoseconds.
        var patience: UInt64
        var deadline: UInt64
    }

    var nextID: UInt64
    var underWay: [UInt64: Request] = [:]
    /// Slots of sessions attached since the last request.
    var sessions: [UInt32] = []
    /// The earliest time for the next request, and whether a timer is set for it.
    var notBefore: UInt64 = 0
    var isWaiting = false
    var isReopening = false
}

/// The receiving side of streams: opens them, checks for gaps, and passes messages to sessions.
extension Node {
    // MARK: Opening

    /// Sessions that arrive within this many nanoseconds share one frame per leader.
    private static let openingInterval: UInt64 = 20_000_000

    /// Opens new sessions, at once unless others were just opened.
    func openGathered() {
        let now = context.clock.now()
        guard now < openings.notBefore else {
            openings.notBefore = now + Self.openingInterval
            return openNewSessions()
        }
        guard !openings.isWaiting else { return }
        openings.isWaiting = true
        schedule(after: openings.notBefore - now) {
            $0.openings.isWaiting = false
            $0.needTurn()
        }
    }

    /// To every leader: one frame per node.
    private func openNewSessions() {
        let fresh = openings.sessions.compactMap { sessions[$0]?.session.subscription }
        openings.sessions.removeAll()
        guard !fresh.isEmpty else { return }
        var byLeader: [NodeID: [PartitionID]] = [:]
        for index in receivers.indices {
            // Also join a stream that is still opening: its request did not include these sessions.
            guard receivers[index].phase != .closed, let leader = receivers[index].leader, isReachable(leader) else {
                continue
            }
            byLeader[leader, default: []].append(PartitionID(UInt16(index)))
        }
        for (leader, list) in byLeader.sorted(by: { $0.key < $1.key }) {
            sendOpen(to: leader, partitions: list, sessions: fresh, reset: false)
        }
        // Partitions whose stream is not open take these sessions along when it is opened.
        reopenStreams()
    }

    /// About 100 bytes each.
    private static let sessionsAFrame = 500

    /// Splits many sessions over several requests. Only the first one resets the stream.
    private func sendOpen(
        to leader: NodeID, partitions: [PartitionID], sessions: [SubscribedSession], reset: Bool
    ) {
        // Every session takes the leader a while.
        let patience = 1_000_000_000 + UInt64(sessions.count) * 200_000
        for (place, part) in sessions.chunks(of: Self.sessionsAFrame).enumerated() {
            let resets = reset && place == 0
            let id = openings.nextID
            openings.nextID += 1
            openings.underWay[id] = StreamOpenings.Request(
                unanswered: Dictionary(uniqueKeysWithValues: partitions.map { ($0, part.count) }), reset: resets,
                leader: leader, patience: patience, deadline: context.clock.now() + patience)
            for partition in partitions {
                if resets {
                    receivers[Int(partition.value)].opening(request: id)
                } else {
                    receivers[Int(partition.value)].joinBegan()
                }
            }
            send(stream: .open(OpenRequest(id: id, partitions: partitions, sessions: part, reset: resets)), to: leader)
        }
    }

    /// Opens again whatever is not open, at the leaders known. Without sessions there is nothing to stream.
    func reopenStreams() {
        expireOpens()
        guard !sessions.isEmpty, phase != .founding else { return }
        var byLeader: [NodeID: [PartitionID]] = [:]
        for index in receivers.indices where receivers[index].phase == .closed {
            guard let leader = receivers[index].leader, isReachable(leader) else { continue }
            byLeader[leader, default: []].append(PartitionID(UInt16(index)))
        }
        guard !byLeader.isEmpty else { return }
        let all = sessions.values.map(\.session.subscription).sorted { $0.slot < $1.slot }
        for (leader, list) in byLeader.sorted(by: { $0.key < $1.key }) {
            context.counters.streamsReopened.increment(by: UInt64(list.count))
            sendOpen(to: leader, partitions: list, sessions: all, reset: true)
        }
    }

    /// Closes streams whose request timed out, so that they are reopened, unless a newer request has replaced it.
    private func expireOpens() {
        let now = context.clock.now()
        for (id, open) in openings.underWay where now > open.deadline {
            openings.underWay[id] = nil
            for partition in open.unanswered.keys {
                let index = Int(partition.value)
                if open.reset, receivers[index].phase != .opening(request: id) { continue }
                receivers[index].close()
            }
        }
    }

    func scheduleReopen() {
        guard !openings.isReopening else { return }
        openings.isReopening = true
        schedule(afterMilliseconds: 5) {
            $0.openings.isReopening = false
            $0.reopenStreams()
        }
    }

    func dropOpens(to node: NodeID) {
        for (id, open) in openings.underWay {
            for partition in open.unanswered.keys where receivers[Int(partition.value)].leader == node {
                receivers[Int(partition.value)].close()
                openings.underWay[id]?.unanswered[partition] = nil
            }
            if openings.underWay[id]?.unanswered.isEmpty == true { openings.underWay[id] = nil }
        }
    }

    /// The leader's side: passes the request to each partition.
    func open(_ request: OpenRequest, from node: NodeID) {
        for id in request.partitions {
            if let partition = partitions[id] {
                partition.onCore { $0.open(request, from: node) }
            } else {
                let reply = OpenReply(
                    id: request.id, partition: id, slots: request.sessions.map(\.slot),
                    outcome: .notLeader(leader(of: id)))
                send(stream: .opened([reply]), to: node)
            }
        }
    }

    func opened(_ reply: OpenReply, by node: NodeID) {
        let index = Int(reply.partition.value)
        guard index < receivers.count, let open = openings.underWay[reply.id],
            let missing = open.unanswered[reply.partition]
        else {
            return
        }
        // The leader answers requests in order, so progress extends the deadline of later ones. An earlier request that
        // is still unanswered was lost, or its answer was.
        let now = context.clock.now()
        for (id, other) in openings.underWay where other.leader == open.leader && id >= reply.id {
            openings.underWay[id]?.deadline = now + other.patience
        }
        let answered = missing <= reply.slots.count
        openings.underWay[reply.id]?.unanswered[reply.partition] = answered ? nil : missing - reply.slots.count
        if openings.underWay[reply.id]?.unanswered.isEmpty == true { openings.underWay[reply.id] = nil }
        guard case .opened(let term, let position, _, let unread) = reply.outcome else {
            let concerns =
                open.reset ? receivers[index].phase == .opening(request: reply.id) : receivers[index].leader == node
            if concerns { receivers[index].close() }
            return
        }
        let isStream: Bool
        if open.reset, receivers[index].phase == .opening(request: reply.id) {
            isStream = receivers[index].opened(request: reply.id, by: node, term: term, position: position)
        } else {
            isStream = receivers[index].joined(by: node, term: term, ends: answered && !open.reset)
        }
        // If the stream was reopened in the meantime, that request covers these sessions.
        guard isStream else { return }
        for item in unread {
            sessions[item.slot]?.session.onCore {
                $0.unread(item.conversation, cursor: item.cursor, head: item.head, lost: item.lost)
            }
        }
        for slot in reply.slots {
            guard sessions[slot]?.unanswered[reply.partition] == true else { continue }
            sessions[slot]?.unanswered[reply.partition] = false
            if let entry = sessions[slot], entry.unanswered.isEmpty { entry.session.onCore { $0.opened() } }
        }
    }

    // MARK: Receiving

    func received(_ batch: DeliverBatch, from node: NodeID) {
        let index = Int(batch.partition.value)
        guard index < receivers.count else { return }
        switch receivers[index].receive(from: node, term: batch.term, position: batch.position) {
        case .stale: return
        case .gap:
            context.counters.streamGaps.increment()
            receivers[index].close()
            scheduleReopen()
            return
        case .accept: break
        }
        for item in batch.items {
            trace("delivering", item.message.id, from: item.message.sender, ["sessions": "\(item.targets.count)"])
            // Encoded once for all receivers here.
            let tail = MessageFrame.encodeTail(item.message)
            for target in item.targets {
                sessions[target.slot]?.session.onCore { $0.deliver(item.message, cursor: target.cursor, tail: tail) }
            }
        }
    }

    func received(_ status: StreamStatus, from node: NodeID) {
        if configuration.planted.contains(.statusIgnored) { return }
        let index = Int(status.partition.value)
        guard index < receivers.count else { return }
        let before = receivers[index].leader
        let again = receivers[index].status(
            from: node, term: status.term, position: status.position,
            matches: sessionDigests.matches(status.digest, now: context.clock.now()))
        if receivers[index].leader != before { resendCalls(of: status.partition) }
        if again && !sessions.isEmpty {
            receivers[index].close()
            scheduleReopen()
        }
    }

    /// Sends the status of the streams that this node leads, in one frame per node.
    func sendStreamStatus() {
        let led = sortedPartitions.compactMap { $0.onCore { $0.isLeader ? ($0.id, $0.raft.term) : nil } }
        guard !led.isEmpty else { return }
        for target in peers.keys.sorted() where isReachable(target) {
            let list = led.map { id, term in
                let stream = subscriptions.stream(of: id, to: target)
                return StreamStatus(
                    partition: id, term: term, position: stream?.position ?? 0, digest: stream?.digest ?? 0)
            }
            send(stream: .streamStatus(list), to: target)
        }
    }

    // MARK: Reading what a stream left out

    /// Reads from the local replica if it has everything up to `head`, otherwise from the leader: a lagging replica
    /// would show outdated messages. Nil if neither can be read right now.
    func backlog(
        _ conversation: ConversationID, user: UserID, after: UInt64, head: UInt64, since: Int64, limit: Int,
        _ completion: @escaping @Sendable (Backlog?) -> Void
    ) {
        let partition = PartitionID(of: conversation.uuid, count: partitionCount)
        let read = BacklogRead(
            of: conversation, for: user, after: after, since: since, limit: UInt32(limit))
        if let replica = partitions[partition], repairs.oldest(of: partition) == nil,
            replica.onCore({ $0.state.isCached(conversation) && $0.state.lastSeq(of: conversation) ?? 0 >= head })
        {
            replica.onCore { replica in
                replica.backlog(conversation, user, after: after, since: since, limit: limit) {
                    [weak self] replica, backlog in
                    // The local tables lack it, and may for a while if the disk is full.
                    if backlog == nil, !replica.isLeader, let self {
                        self.onCore { _ = $0.ask(read) { completion(try? $0.get()) } }
                    } else {
                        completion(backlog)
                    }
                }
            }
            return
        }
        ask(read) { completion(try? $0.get()) }
    }

    /// Whether the conversation is in the state applied here; then both users of a direct one are known to exist.
    func knowsConversation(_ conversation: ConversationID) -> Bool {
        let partition = PartitionID(of: conversation.uuid, count: partitionCount)
        return partitions[partition]?.onCore { $0.state.lastSeq(of: conversation) != nil } ?? false
    }
}
