internal import Logging
import RoostChat
import RoostCore
internal import RoostModel
import RoostProtocol
internal import RoostStorage

/// The receiving side of the leaders' streams: knows who leads each partition, opens the streams, checks for gaps, and
/// passes messages to devices.
final class IncomingStreams: NodePart {
    private struct Request {
        /// Sessions that each partition has not answered for yet.
        var unanswered: [PartitionID: Int]
        var reset: Bool
        var leader: NodeID
        /// How long the leader may stay silent, in nanoseconds.
        var patience: UInt64
        var deadline: UInt64
    }

    /// Sessions that arrive within this many nanoseconds share one frame per leader.
    private static let openingInterval: UInt64 = 20_000_000
    /// About 100 bytes each.
    private static let sessionsAFrame = 500

    let life: NodeLife
    private let links: Links
    private let users: Users
    private let tracer: Tracer
    /// Each partition's leader and the state of its stream.
    private(set) var receivers: [StreamReceiver]
    private var nextID: UInt64
    private var underWay: [UInt64: Request] = [:]
    /// Slots of sessions attached since the last request.
    private var joining: [UInt32] = []
    /// The earliest time for the next request, and whether a timer is set for it.
    private var notBefore: UInt64 = 0
    private var isWaiting = false
    private var isReopening = false

    init(_ life: NodeLife, _ links: Links, _ users: Users, _ tracer: Tracer) {
        (self.life, self.links, self.users, self.tracer) = (life, links, users, tracer)
        let receiver = StreamReceiver(planted: life.context.configuration.planted)
        receivers = Array(repeating: receiver, count: life.context.partitionCount)
        nextID = CallTable.firstID(epoch: life.facts.epoch)
    }

    static func of(_ node: isolated Node) -> IncomingStreams { node.streams }

    // MARK: Leaders

    func leader(of partition: PartitionID) -> NodeID? {
        Int(partition.value) < receivers.count ? receivers[Int(partition.value)].leader : nil
    }

    func partitions(ledBy node: NodeID?) -> [PartitionID] { context.allPartitions.filter { leader(of: $0) == node } }

    /// Raft names the leader. Returns true if that is news.
    func leaderKnown(_ leader: NodeID, of partition: PartitionID, term: UInt64) -> Bool {
        let index = Int(partition.value)
        guard index < receivers.count, receivers[index].leaderKnown(leader, term: term) else { return false }
        scheduleReopen()
        return true
    }

    /// The local replica knows of no leader, or has ended.
    func leaderUnknown(of partition: PartitionID) {
        let (index, former) = (Int(partition.value), leader(of: partition) ?? me)
        if index < receivers.count, former == me || !links.isReachable(former) { receivers[index].close() }
    }

    /// The supposed leader names another one.
    func follow(_ hint: NodeID, saidBy node: NodeID, in partition: PartitionID) {
        let index = Int(partition.value)
        if leader(of: partition) == node { _ = receivers[index].leaderKnown(hint, term: receivers[index].term) }
    }

    func lostTouch(with node: NodeID) {
        for index in receivers.indices where receivers[index].leader == node { receivers[index].close() }
        for (id, open) in underWay {
            let rest = open.unanswered.filter { leader(of: $0.key) != node }
            if rest.isEmpty { underWay[id] = nil } else { underWay[id]?.unanswered = rest }
        }
    }

    // MARK: Opening

    /// It joins the streams when the turn ends.
    func join(_ device: Device) {
        joining.append(device.slot)
        life.needTurn()
    }

    func leave(_ device: Device) {
        joining.removeAll { $0 == device.slot }
        let end = SubscriptionEnd(slot: device.slot, session: device.session)
        for leader in Set(receivers.compactMap { $0.phase != .closed ? $0.leader : nil }).sorted() {
            links.send(stream: .unsubscribe([end]), to: leader)
        }
    }

    /// Opens new sessions, at once unless others were just opened.
    func openJoining() {
        guard !joining.isEmpty else { return }
        let now = now
        guard now < notBefore else {
            notBefore = now + Self.openingInterval
            return openNewSessions()
        }
        guard !exchange(&isWaiting, with: true) else { return }
        schedule(after: notBefore - now) {
            $0.isWaiting = false
            $0.life.needTurn()
        }
    }

    /// To every leader: one frame per node.
    private func openNewSessions() {
        let fresh = joining.compactMap { users.device($0)?.subscription }
        joining.removeAll()
        guard !fresh.isEmpty else { return }
        // Also join a stream that is still opening: its request did not include these sessions.
        for (leader, list) in byLeader(where: { $0 != .closed }) {
            sendOpen(to: leader, partitions: list, sessions: fresh, reset: false)
        }
        // Partitions whose stream is not open take these sessions along when it is opened.
        reopen()
    }

    /// The partitions in such a phase whose leader can be reached.
    private func byLeader(where isWanted: (StreamReceiver.Phase) -> Bool) -> [(key: NodeID, value: [PartitionID])] {
        var found: [NodeID: [PartitionID]] = [:]
        for index in receivers.indices where isWanted(receivers[index].phase) {
            guard let leader = receivers[index].leader, links.isReachable(leader) else { continue }
            found[leader, default: []].append(PartitionID(UInt16(index)))
        }
        return found.sorted { $0.key < $1.key }
    }

    /// Splits many sessions over several requests. Only the first one resets the stream.
    private func sendOpen(to leader: NodeID, partitions: [PartitionID], sessions: [SubscribedSession], reset: Bool) {
        // Every session takes the leader a while.
        let patience = 1_000_000_000 + UInt64(sessions.count) * 200_000
        for (place, part) in sessions.chunks(of: Self.sessionsAFrame).enumerated() {
            let resets = reset && place == 0
            let id = nextID
            nextID += 1
            underWay[id] = Request(
                unanswered: Dictionary(uniqueKeysWithValues: partitions.map { ($0, part.count) }), reset: resets,
                leader: leader, patience: patience, deadline: now + patience)
            for partition in partitions {
                if resets {
                    receivers[Int(partition.value)].opening(request: id)
                } else {
                    receivers[Int(partition.value)].joinBegan()
                }
            }
            links.send(
                stream: .open(OpenRequest(id: id, partitions: partitions, sessions: part, reset: resets)), to: leader)
        }
    }

    /// Opens again whatever is not open, at the leaders known. Without sessions there is nothing to stream.
    func reopen() {
        expireOpens()
        guard users.deviceCount > 0, life.phase != .founding else { return }
        let closed = byLeader { $0 == .closed }
        guard !closed.isEmpty else { return }
        let all = users.allDevices.map(\.subscription)
        for (leader, list) in closed {
            context.counters.streamsReopened.increment(by: UInt64(list.count))
            sendOpen(to: leader, partitions: list, sessions: all, reset: true)
        }
    }

    /// Closes streams whose request timed out, so that they are reopened, unless a newer request has replaced it.
    private func expireOpens() {
        let now = context.clock.now()
        for (id, open) in underWay where now > open.deadline {
            underWay[id] = nil
            for partition in open.unanswered.keys {
                let index = Int(partition.value)
                if open.reset, receivers[index].phase != .opening(request: id) { continue }
                receivers[index].close()
            }
        }
    }

    private func scheduleReopen() {
        guard !exchange(&isReopening, with: true) else { return }
        schedule(afterMilliseconds: 5) {
            $0.isReopening = false
            $0.reopen()
        }
    }

    func opened(_ reply: OpenReply, by node: NodeID) {
        let index = Int(reply.partition.value)
        guard index < receivers.count, let open = underWay[reply.id], let missing = open.unanswered[reply.partition]
        else { return }
        // The leader answers requests in order, so progress extends the deadline of later ones. An earlier request that
        // is still unanswered was lost, or its answer was.
        let now = context.clock.now()
        for (id, other) in underWay where other.leader == open.leader && id >= reply.id {
            underWay[id]?.deadline = now + other.patience
        }
        let answered = missing <= reply.slots.count
        underWay[reply.id]?.unanswered[reply.partition] = answered ? nil : missing - reply.slots.count
        if underWay[reply.id]?.unanswered.isEmpty == true { underWay[reply.id] = nil }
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
            users.device(item.slot)?.onCore {
                $0.unread(item.conversation, cursor: item.cursor, head: item.head, lost: item.lost)
            }
        }
        for slot in reply.slots { users.device(slot)?.onCore { $0.opened(by: reply.partition) } }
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
            tracer.trace(
                "delivering", item.message.id, from: item.message.sender, ["sessions": "\(item.targets.count)"])
            // Encoded once for all receivers here.
            let tail = MessageFrame.encodeTail(item.message)
            for target in item.targets {
                users.device(target.slot)?.onCore { $0.deliver(item.message, cursor: target.cursor, tail: tail) }
            }
        }
    }

    /// Returns true if the status names another leader.
    func received(_ status: StreamStatus, from node: NodeID) -> Bool {
        let index = Int(status.partition.value)
        guard index < receivers.count, !configuration.planted.contains(.statusIgnored) else { return false }
        let before = receivers[index].leader
        let again = receivers[index].status(
            from: node, term: status.term, position: status.position, matches: users.matches(digest: status.digest))
        if again && users.deviceCount > 0 {
            receivers[index].close()
            scheduleReopen()
        }
        return receivers[index].leader != before
    }
}
