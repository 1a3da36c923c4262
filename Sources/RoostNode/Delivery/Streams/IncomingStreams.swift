internal import Logging
import RoostChat
import RoostCore
internal import RoostModel
import RoostProtocol
internal import RoostStorageAPI

/// The receiving side of the leaders' streams: knows who leads each partition, opens the streams, checks for gaps, and
/// passes messages to devices.
final class IncomingStreams: NodePart {
    private struct Request {
        struct Awaited {
            let partition: PartitionID
            /// How many sessions the partition has not answered for yet.
            var sessions: Int
            let witness: Witnesses.Witness?
        }

        var unanswered: [Awaited]
        var reset: Bool
        /// The request is one of those that open the streams again. Only the first of them resets.
        var isReopening: Bool
        var leader: NodeID
        /// How long the leader may stay silent, in nanoseconds.
        var patience: UInt64
        var deadline: UInt64
    }

    /// Sessions that arrive within this many nanoseconds share one frame per leader.
    private static let openingInterval: UInt64 = 20_000_000
    /// How long a leader may go on serving a session that has ended. Its digest must still be remembered by then.
    private static let endDelay = DigestHistory.memory / 3
    /// News counts as missed from so many nanoseconds before a session began, because a request takes time to be
    /// answered. After a gap it is twice as long, because a deposed leader may still have sent its status.
    private static let newsMargin: UInt64 = 2_000_000_000
    /// About 100 bytes each.
    private static let sessionsAFrame = 500

    let life: NodeLife
    private let links: Links
    private let users: Users
    private let tracer: Tracer
    private let witnesses: Witnesses
    /// Each partition's leader and the state of its stream.
    private(set) var receivers: [StreamReceiver]
    private var nextID: UInt64
    private var underWay: [UInt64: Request] = [:]
    /// By leader: the earliest request that it has answered since deadlines were last looked at, and its last answer.
    private var progress: [NodeID: (request: UInt64, at: UInt64)] = [:]
    private var subscriptions: OwnSubscriptions
    /// By partition: ticks since a leader was heard of. A node that was paused has counted none.
    private var silences: [Int]
    /// By partition: when its stream was last known to have no gap.
    private var wholeAt: [UInt64]
    /// By partition: the highest `NewsBatch.toldIndex` that has arrived, and the highest with no gap before it.
    private var toldIndexes: [(offered: UInt64, whole: UInt64)]
    /// The earliest time for the next request, and whether a timer is set for it.
    private var notBefore: UInt64 = 0
    private var isWaiting = false
    private var isReopening = false

    init(_ life: NodeLife, _ links: Links, _ users: Users, _ tracer: Tracer, _ witnesses: Witnesses) {
        self.life = life
        self.links = links
        self.users = users
        self.tracer = tracer
        self.witnesses = witnesses
        let receiver = StreamReceiver(planted: life.context.configuration.planted)
        receivers = Array(repeating: receiver, count: life.context.partitionCount)
        subscriptions = OwnSubscriptions(partitions: receivers.count)
        silences = Array(repeating: 0, count: receivers.count)
        wholeAt = Array(repeating: 0, count: receivers.count)
        toldIndexes = Array(repeating: (0, 0), count: receivers.count)
        nextID = CallTable.firstID(epoch: life.facts.epoch)
    }

    static func of(_ node: isolated Node) -> IncomingStreams { node.streams }

    // MARK: Leaders

    func leader(of partition: PartitionID) -> NodeID? {
        Int(partition.value) < receivers.count ? receivers[Int(partition.value)].leader : nil
    }

    /// Each leader is listed once.
    func leaders(of partitions: some Sequence<PartitionID>) -> [NodeID] {
        var found: [NodeID] = []
        for partition in partitions {
            if let leader = leader(of: partition), !found.contains(leader) { found.append(leader) }
        }
        return found
    }

    func partitions(ledBy node: NodeID?) -> [PartitionID] { context.allPartitions.filter { leader(of: $0) == node } }

    /// More ticks of silence than a lost status or an election explains.
    private var leaderlessTicks: Int {
        max(3 * configuration.timing.streamStatusMilliseconds, 5 * configuration.timing.electionMilliseconds) / 100 + 1
    }

    func isLeaderless(_ partition: PartitionID) -> Bool {
        Int(partition.value) < silences.count && silences[Int(partition.value)] >= leaderlessTicks
    }

    /// Every 100 ms. A partition may have added to a footprint just before it failed, so if it stays away, its users
    /// subscribe everywhere.
    func tick() {
        for index in silences.indices { silences[index] += 1 }
        let limit = 3 * leaderlessTicks
        guard silences.contains(limit) else { return }
        let all = PartitionSet(count: silences.count)
        for device in users.allDevices where silences[Int(context.partition(of: device.user.id).value)] == limit {
            device.onCore { $0.follow(all) }
        }
    }

    /// Raft names the leader. Returns true if that is news.
    func leaderKnown(_ leader: NodeID, of partition: PartitionID, term: UInt64) -> Bool {
        let index = Int(partition.value)
        guard index < receivers.count, receivers[index].leaderKnown(leader, term: term) else { return false }
        silences[index] = 0
        scheduleReopen()
        return true
    }

    /// The local replica knows of no leader, or has ended.
    func leaderUnknown(of partition: PartitionID) {
        let index = Int(partition.value)
        let former = leader(of: partition) ?? me
        if index < receivers.count, former == me || !links.isReachable(former) { receivers[index].close() }
    }

    /// The supposed leader names another one.
    func follow(_ hint: NodeID, saidBy node: NodeID, in partition: PartitionID) {
        let index = Int(partition.value)
        if leader(of: partition) == node { _ = receivers[index].leaderKnown(hint, term: receivers[index].term) }
    }

    func gotInTouch(with node: NodeID) {
        for index in receivers.indices where receivers[index].leader == node { silences[index] = 0 }
        reopen()
    }

    func lostTouch(with node: NodeID) {
        for index in receivers.indices where receivers[index].leader == node { receivers[index].close() }
        for (id, open) in underWay {
            let rest = open.unanswered.filter { leader(of: $0.partition) != node }
            if rest.isEmpty { underWay[id] = nil } else { underWay[id]?.unanswered = rest }
        }
    }

    // MARK: Opening

    /// It joins their streams when the turn ends. Returns the partitions that are new to it.
    @discardableResult
    func join(_ device: Device, to partitions: PartitionSet) -> [PartitionID] {
        life.needTurn()
        return subscriptions.add(device.subscription, to: partitions, now: now)
    }

    func leave(_ device: Device) {
        let end = SubscriptionEnd(slot: device.slot, session: device.session)
        for (leader, _) in byLeader(subscriptions.remove(device.subscription, now: now), where: { $0 != .closed }) {
            links.send(end: end, to: leader, by: now + Self.endDelay)
        }
    }

    /// Opens new sessions, at once unless others were just opened.
    func openJoining() {
        guard subscriptions.hasJoining else { return }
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

    private func openNewSessions() {
        let fresh = subscriptions.takeJoining()
        let partitions = fresh.keys.sorted()
        // Also join a stream that is still opening: its request did not include these sessions.
        let asked: [(key: NodeID, value: [PartitionID])] = byLeader(partitions) { $0 != .closed }
        let addressees: [NodeID] = asked.map(\.key)
        for (leader, list) in asked {
            for group in OwnSubscriptions.groups(of: list, fresh) {
                sendOpen(group, to: leader, reset: false, witnessedAmong: addressees)
            }
        }
        // Partitions whose stream is not open take these sessions along when it is opened.
        if partitions.contains(where: { receivers[Int($0.value)].phase == .closed }) { reopen() }
    }

    /// Those of the partitions that are in such a phase, and whose leader can be reached.
    private func byLeader(
        _ partitions: [PartitionID], where isWanted: (StreamReceiver.Phase) -> Bool
    ) -> [(key: NodeID, value: [PartitionID])] {
        var found: [NodeID: [PartitionID]] = [:]
        for partition in partitions where isWanted(receivers[Int(partition.value)].phase) {
            guard let leader = leader(of: partition), links.isReachable(leader) else { continue }
            found[leader, default: []].append(partition)
        }
        return found.sorted { $0.key < $1.key }
    }

    /// Splits many sessions over several requests. Only the first one resets the stream.
    /// - Parameter addressees: nodes that get a packet in this turn. Nil if the leader is to prove its leadership itself.
    private func sendOpen(
        _ group: OwnSubscriptions.Group, to leader: NodeID, reset: Bool, witnessedAmong addressees: [NodeID]? = nil
    ) {
        let partitions = group.partitions
        let sessions = group.sessions.map { withUntoldTime($0, in: partitions, isReopened: reset) }
        let resumption = reset ? resumption(of: partitions) : nil
        // Every session takes the leader a while.
        let patience = 1_000_000_000 + UInt64(sessions.count) * 200_000
        // A stream is opened without subscribers too, which ends those that the leader may still have.
        for (place, part) in (sessions.isEmpty ? [[]] : sessions.chunks(of: Self.sessionsAFrame)).enumerated() {
            let resets = reset && place == 0
            let id = nextID
            nextID += 1
            let awaited: [Request.Awaited] = partitions.map { partition in
                let witness: Witnesses.Witness? = addressees.flatMap {
                    witnesses.name(for: partition, ledBy: leader, addressees: $0)
                }
                return Request.Awaited(partition: partition, sessions: part.count, witness: witness)
            }
            underWay[id] = Request(
                unanswered: awaited, reset: resets, isReopening: reset, leader: leader, patience: patience,
                deadline: now + patience)
            for partition in partitions {
                if resets {
                    receivers[Int(partition.value)].opening(request: id)
                } else {
                    receivers[Int(partition.value)].joinBegan()
                }
            }
            var request = OpenRequest(id: id, partitions: partitions, sessions: part, reset: resets)
            request.resumption = resumption
            let named: [NodeID?] = awaited.map { $0.witness?.node }
            let isWitnessed: Bool = named.contains { $0 != nil }
            links.send(
                stream: isWitnessed ? .witnessedOpen(WitnessedOpen(request, witnesses: named)) : .open(request),
                to: leader)
        }
    }

    private func withUntoldTime(
        _ given: SubscribedSession, in partitions: [PartitionID], isReopened: Bool
    ) -> SubscribedSession {
        guard let device = users.device(given.slot) else { return given }
        let isNumbered = links.spoken >= News.since
        let answered = device.onCore { $0.partitions.answered }
        var session = given
        session.isResumed =
            isNumbered && isReopened && partitions.allSatisfy { answered[$0] && toldIndexes[Int($0.value)].whole > 0 }
        guard device.wantsState else { return session }
        let wholeAt: UInt64 = isReopened ? partitions.map { self.wholeAt[Int($0.value)] }.min() ?? 0 : 0
        let untold: UInt64 = min(now - device.openedAt, now - wholeAt + Self.newsMargin) + Self.newsMargin
        session.untoldMilliseconds = untold / 1_000_000
        session.isLean = device.isLean
        return session
    }

    private func resumption(of partitions: [PartitionID]) -> Resumption? {
        guard links.spoken >= News.since else { return nil }
        return Resumption(
            toldIndexes: partitions.map { toldIndexes[Int($0.value)].whole },
            neededMilliseconds: (now - users.occupiedSince + Self.newsMargin) / 1_000_000)
    }

    /// Opens again whatever is not open, at the leaders known. Without sessions there is nothing to stream.
    func reopen() {
        expireOpens()
        guard users.deviceCount > 0, life.phase != .founding else { return }
        let closed = byLeader(context.allPartitions) { $0 == .closed }
        guard !closed.isEmpty else { return }
        let all = subscriptions.subscribers(of: closed.flatMap(\.value), among: users.allDevices.map(\.subscription))
        for (leader, list) in closed {
            context.counters.streamsReopened.increment(by: UInt64(list.count))
            for group in OwnSubscriptions.groups(of: list, all) { sendOpen(group, to: leader, reset: true) }
        }
    }

    /// Closes streams whose request timed out, so that they are reopened, unless a newer request has replaced it.
    private func expireOpens() {
        // A leader answers requests in order, so progress extends the deadline of later ones. An earlier request that
        // is still unanswered was lost, or its answer was.
        for (id, open) in underWay {
            guard let (request, time) = progress[open.leader], request <= id else { continue }
            underWay[id]?.deadline = max(open.deadline, time + open.patience)
        }
        progress.removeAll()
        let now = context.clock.now()
        for (id, open) in underWay where now > open.deadline {
            underWay[id] = nil
            for awaited in open.unanswered {
                let index = Int(awaited.partition.value)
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
        guard index < receivers.count, let (reset, isLast, witness) = noteAnswer(reply) else { return }
        let isReset = reset && receivers[index].phase == .opening(request: reply.id)
        switch reply.outcome {
        case .notLeader:
            if reset ? isReset : receivers[index].leader == node { receivers[index].close() }
        case .opened(let term, let position, _, let unread):
            let isStream: Bool =
                isReset
                ? receivers[index].opened(request: reply.id, by: node, term: term, position: position)
                : receivers[index].joined(by: node, term: term, ends: isLast && !reset)
            if isStream { tell(reply.slots, unread, in: reply.partition) } else { drop(reply, by: node, term: term) }
        case .claimed(let claim, _, let unread):
            guard let witness, receivers[index].joined(by: node, term: claim.term, ends: isLast) else {
                return drop(reply, by: node, term: claim.term)
            }
            witnesses.check(claim, with: witness) { [self, slots = reply.slots, partition = reply.partition] isProven in
                guard receivers[index].isStream(of: node, term: claim.term) else {
                    return drop(reply, by: node, term: claim.term)
                }
                if isProven { return tell(slots, unread, in: partition) }
                let sessions: [SubscribedSession] = slots.compactMap { users.device($0)?.subscription }
                if !sessions.isEmpty { sendOpen(([partition], sessions), to: node, reset: false) }
            }
        }
    }

    private func drop(_ reply: OpenReply, by node: NodeID, term: UInt64) {
        if receivers[Int(reply.partition.value)].dropped(request: reply.id, by: node, term: term) { scheduleReopen() }
    }

    /// Counts the reply towards its request. Nil if it is not awaited.
    private func noteAnswer(_ reply: OpenReply) -> (reset: Bool, isLast: Bool, witness: Witnesses.Witness?)? {
        // The request is taken out, so that its list is changed in place.
        guard var open = underWay.removeValue(forKey: reply.id) else { return nil }
        defer { if !open.unanswered.isEmpty { underWay[reply.id] = open } }
        guard let place = open.unanswered.firstIndex(where: { $0.partition == reply.partition }) else { return nil }
        progress[open.leader] = (min(reply.id, progress[open.leader]?.request ?? .max), now)
        open.unanswered[place].sessions -= reply.slots.count
        let awaited: Request.Awaited = open.unanswered[place]
        if awaited.sessions <= 0 { open.unanswered.remove(at: place) }
        return (open.reset, awaited.sessions <= 0, awaited.witness)
    }

    /// Tells sessions a partition's answer. It must be proven, because their backlog may be read from any replica that
    /// has reached its heads, and a deposed leader's heads may lie before a deletion.
    private func tell(_ slots: [UInt32], _ unread: [UnreadConversation], in partition: PartitionID) {
        for item in unread {
            users.device(item.slot)?.onCore {
                $0.unread(item.conversation, cursor: item.cursor, head: item.head, lost: item.lost)
            }
        }
        for slot in slots { users.device(slot)?.onCore { $0.opened(by: partition) } }
    }

    // MARK: Receiving

    /// Whether this is the next step of the partition's stream. A gap closes the stream.
    private func accepts(_ partition: PartitionID, from node: NodeID, term: UInt64, position: UInt64) -> Bool {
        let index = Int(partition.value)
        guard index < receivers.count else { return false }
        let verdict = receivers[index].receive(from: node, term: term, position: position)
        if verdict == .gap {
            context.counters.streamGaps.increment()
            receivers[index].close()
            scheduleReopen()
        }
        return verdict == .accept
    }

    /// Whatever is dropped here comes again when the stream is opened.
    func received(_ news: FootprintNews, from node: NodeID) {
        guard accepts(news.partition, from: node, term: news.term, position: news.position) else { return }
        for footprint in news.footprints { users.connected(footprint.user)?.onCore { $0.follow(footprint.partitions) } }
    }

    func received(_ batch: NewsBatch, from node: NodeID) {
        let isAccepted = accepts(batch.partition, from: node, term: batch.term, position: batch.position)
        guard isAccepted, leader(of: batch.partition) == node else { return }
        let index = Int(batch.partition.value)
        toldIndexes[index].offered = max(batch.toldIndex, toldIndexes[index].offered)
    }

    func received(_ batch: DeliverBatch, from node: NodeID) {
        guard accepts(batch.partition, from: node, term: batch.term, position: batch.position) else { return }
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

    /// A leader reports its stream's position and subscriptions once a second. If they differ from those here, the stream is
    /// opened again, so the loss of a last batch shows too. Returns true if the status names another leader.
    func received(_ status: StreamStatus, from node: NodeID) -> Bool {
        let index = Int(status.partition.value)
        guard index < receivers.count else { return false }
        silences[index] = 0
        if configuration.planted.contains(.statusIgnored) { return false }
        let before = receivers[index].leader
        let again = receivers[index].status(
            from: node, term: status.term, position: status.position, matches: subscriptions.matches(status, now: now))
        if !again, receivers[index].isOpen, receivers[index].leader == node, !hasUnansweredReopening(status.partition) {
            toldIndexes[index].whole = toldIndexes[index].offered
            if receivers[index].joining == 0 { wholeAt[index] = now }
        }
        if again && users.deviceCount > 0 {
            receivers[index].close()
            scheduleReopen()
        }
        return receivers[index].leader != before
    }

    /// Whether some sessions have yet to be told what they missed while the stream was closed.
    private func hasUnansweredReopening(_ partition: PartitionID) -> Bool {
        underWay.values.contains { $0.isReopening && $0.unanswered.contains { $0.partition == partition } }
    }

    func checkInvariants() -> [String] { subscriptions.checkInvariants(users.allDevices.map(\.subscription)) }
}
