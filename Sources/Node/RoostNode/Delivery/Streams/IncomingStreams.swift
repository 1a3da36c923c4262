internal import Logging
import RoostChat
import RoostCore
internal import RoostModel
import RoostProtocol
internal import RoostStorageAPI

/// The receiving side of the leaders' streams. It tracks who leads each partition, opens the streams, checks them for
/// gaps, and passes their messages to this node's devices.
///
/// A *stream* is the numbered sequence of batches that a partition's leader sends to one node. It carries messages, and
/// *news* of other changes such as profiles and receipts. An *open* request subscribes sessions to a stream, and the
/// leader replies with their unread conversations. A request that *resets* the stream also restarts it, and replaces
/// all of this node's subscriptions. After a gap, the stream is closed and opened again with a reset.
final class IncomingStreams: NodePart {
    private struct Request {
        struct Awaited {
            let partition: PartitionID
            /// The number of sessions for which the partition has not replied yet.
            var sessions: Int
            let witness: Witnesses.Witness?
        }

        var outstanding: [Awaited]
        var reset: Bool
        /// Whether the request is part of opening the streams again. That may take several requests, of which only the
        /// first has `reset` set.
        var isReopening: Bool
        var leader: NodeID
        /// How long the leader may stay silent, in nanoseconds.
        var timeout: UInt64
        var deadline: UInt64
    }

    /// The shortest interval between open requests for new sessions, in nanoseconds. The sessions that arrive within it
    /// share one frame per leader.
    private static let openingInterval: UInt64 = 20_000_000
    /// The nanoseconds for which this node may delay telling a leader that a session has ended. The leader's status has
    /// a digest of the subscriptions, and this node must still remember that older digest, or it would reopen the
    /// stream.
    private static let endDelay = DigestHistory.memory / 3
    /// A margin in nanoseconds. News counts as missed from this long before a session began, because a request takes
    /// time to get its response. After a gap the margin is doubled, because the last status may have come from a leader
    /// that was already deposed.
    private static let newsMargin: UInt64 = 2_000_000_000
    /// The most sessions in one open request. Each takes about 100 bytes.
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
    /// For each leader, the id of the earliest request that it has replied to since `expireOpens` last ran, and the
    /// time of its last reply.
    private var progress: [NodeID: (request: UInt64, at: UInt64)] = [:]
    private var subscriptions: OwnSubscriptions
    /// For each partition, the number of ticks since this node last heard of its leader. Counting ticks and not time
    /// means that a pause of this node does not count as silence.
    private var silences: [Int]
    /// For each partition, the time at which its stream was last known to have no gap.
    private var wholeAt: [UInt64]
    /// For each partition, the log index up to which its news has been sent. `offered` is the highest index that a
    /// batch has named, and `whole` is the highest that is known to have no gap before it.
    private var toldIndexes: [(offered: UInt64, whole: UInt64)]
    /// The earliest time for the next open request for new sessions. `isWaiting` says whether a timer is set for that
    /// time.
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

    /// Returns the known leaders of the partitions, without duplicates.
    func leaders(of partitions: some Sequence<PartitionID>) -> [NodeID] {
        var found: [NodeID] = []
        for partition in partitions {
            if let leader = leader(of: partition), !found.contains(leader) { found.append(leader) }
        }
        return found
    }

    func partitions(ledBy node: NodeID?) -> [PartitionID] { context.allPartitions.filter { leader(of: $0) == node } }

    /// The ticks of silence after which a partition counts as leaderless. That is longer than a lost status or an
    /// election would explain.
    private var leaderlessTicks: Int {
        max(3 * configuration.timing.streamStatusMilliseconds, 5 * configuration.timing.electionMilliseconds) / 100 + 1
    }

    func isLeaderless(_ partition: PartitionID) -> Bool {
        Int(partition.value) < silences.count && silences[Int(partition.value)] >= leaderlessTicks
    }

    /// Counts the silence of each partition, every 100 ms. If a partition stays silent for long, the sessions of the
    /// users whose accounts it holds subscribe to all partitions. Just before it failed, it may have recorded that such
    /// a user has joined a conversation in a further partition.
    func tick() {
        for index in silences.indices { silences[index] += 1 }
        let limit = 3 * leaderlessTicks
        guard silences.contains(limit) else { return }
        let all = PartitionSet(count: silences.count)
        for device in users.allDevices where silences[Int(context.partition(of: device.user.id).value)] == limit {
            device.onCore { $0.follow(all) }
        }
    }

    /// Records the leader that Raft has named for a partition. Returns true if this node did not know that yet.
    func leaderKnown(_ leader: NodeID, of partition: PartitionID, term: UInt64) -> Bool {
        let index = Int(partition.value)
        guard index < receivers.count, receivers[index].leaderKnown(leader, term: term) else { return false }
        silences[index] = 0
        scheduleReopen()
        return true
    }

    /// Handles the report that the local replica knows of no leader, or has been removed. The stream is closed unless
    /// its leader is another node that can still be reached.
    func leaderUnknown(of partition: PartitionID) {
        let index = Int(partition.value)
        let former = leader(of: partition) ?? me
        if index < receivers.count, former == me || !links.isReachable(former) { receivers[index].close() }
    }

    /// Switches to the leader `hint`, if the node that named it is the partition's supposed leader.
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
            let rest = open.outstanding.filter { leader(of: $0.partition) != node }
            if rest.isEmpty { underWay[id] = nil } else { underWay[id]?.outstanding = rest }
        }
    }

    // MARK: Opening

    /// Subscribes a device to the partitions. The open requests are sent at the end of the event loop's turn. Returns
    /// the partitions that the device had not subscribed to before.
    /// - Parameter atOnce: whether the requests need not wait for other sessions, because packets leave for the same
    ///   leaders in this turn anyway.
    @discardableResult
    func join(_ device: Device, to partitions: PartitionSet, atOnce: Bool = false) -> [PartitionID] {
        if atOnce { notBefore = 0 }
        life.needTurn()
        return subscriptions.add(device.subscription, to: partitions, now: now)
    }

    func leave(_ device: Device) {
        let end = SubscriptionEnd(slot: device.slot, session: device.session)
        for (leader, _) in byLeader(subscriptions.remove(device.subscription, now: now), where: { $0 != .closed }) {
            links.send(end: end, to: leader, by: now + Self.endDelay)
        }
    }

    /// Sends the open requests for new sessions. It does so at once, unless the last such requests were sent less than
    /// `openingInterval` ago.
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
        // A stream that is still opening gets a request too, because its first request did not include these sessions.
        let asked = byLeader(partitions) { $0 != .closed }
        let addressees = asked.map(\.key)
        for (leader, list) in asked {
            for group in OwnSubscriptions.groups(of: list, fresh) {
                sendOpen(group, to: leader, reset: false, witnessedAmong: addressees)
            }
        }
        // A closed stream needs no request here, because reopening it subscribes all sessions, including the new
        // sessions.
        if partitions.contains(where: { receivers[Int($0.value)].phase == .closed }) { reopen() }
    }

    /// Groups partitions by their leader. It keeps only the partitions whose stream is in a wanted phase, and whose
    /// leader can be reached.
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

    /// Sends the open requests for a group of sessions. Many sessions are split over several requests, of which only
    /// the first resets the stream.
    /// - Parameter addressees: the nodes that get a packet in this turn anyway. They are preferred as *witnesses*, the
    ///   replicas that confirm that the leader still leads. If it is nil, the leader must prove that by itself.
    private func sendOpen(
        _ group: OwnSubscriptions.Group, to leader: NodeID, reset: Bool, witnessedAmong addressees: [NodeID]? = nil
    ) {
        let partitions = group.partitions
        let sessions = group.sessions.map { withUntoldTime($0, in: partitions, isReopened: reset) }
        let resumption = reset ? resumption(of: partitions) : nil
        // The timeout grows with the number of sessions, because the leader needs some time for each.
        let timeout = 1_000_000_000 + UInt64(sessions.count) * 200_000
        // A request is sent even if there are no sessions, because it ends any subscriptions that the leader still has.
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
                outstanding: awaited, reset: resets, isReopening: reset, leader: leader, timeout: timeout,
                deadline: now + timeout)
            for partition in partitions {
                if resets {
                    receivers[Int(partition.value)].opening(request: id)
                } else {
                    receivers[Int(partition.value)].joinBegan()
                }
            }
            var request = OpenRequest(id: id, partitions: partitions, sessions: part, reset: resets)
            request.resumption = resumption
            let named = awaited.map { $0.witness?.node }
            let isWitnessed = named.contains { $0 != nil }
            links.send(
                stream: isWitnessed ? .witnessedOpen(WitnessedOpen(request, witnesses: named)) : .open(request),
                to: leader)
        }
    }

    private func withUntoldTime(
        _ given: SubscribedSession, in partitions: [PartitionID], isReopened: Bool
    ) -> SubscribedSession {
        guard let device = users.device(given.slot) else { return given }
        let answered = device.onCore { $0.partitions.answered }
        var session = given
        session.isResumed = isReopened && partitions.allSatisfy { answered[$0] && toldIndexes[Int($0.value)].whole > 0 }
        session.wantsNotices = device.wantsNotices && links.spoken >= NoticeTerms.since
        guard device.wantsState else { return session }
        let wholeAt: UInt64 = isReopened ? partitions.map { self.wholeAt[Int($0.value)] }.min() ?? 0 : 0
        let untold = min(now - device.openedAt, now - wholeAt + Self.newsMargin) + Self.newsMargin
        session.untoldMilliseconds = untold / 1_000_000
        session.isLean = device.isLean
        return session
    }

    private func resumption(of partitions: [PartitionID]) -> Resumption {
        Resumption(
            toldIndexes: partitions.map { toldIndexes[Int($0.value)].whole },
            neededMilliseconds: (now - users.occupiedSince + Self.newsMargin) / 1_000_000)
    }

    /// Opens all closed streams whose leaders are known. It does nothing if this node has no sessions.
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

    /// Closes the streams whose open request has timed out, so that they are reopened. A stream is left alone if a
    /// newer request has replaced the expired request.
    private func expireOpens() {
        // A leader replies to requests in order, so each reply extends the deadlines of later requests. If an earlier
        // request still has no reply, either the request or its reply was lost.
        for (id, open) in underWay {
            guard let (request, time) = progress[open.leader], request <= id else { continue }
            underWay[id]?.deadline = max(open.deadline, time + open.timeout)
        }
        progress.removeAll()
        let now = context.clock.now()
        for (id, open) in underWay where now > open.deadline {
            underWay[id] = nil
            for awaited in open.outstanding {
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
        guard index < receivers.count, let (reset, isLast, witness) = noteReply(reply) else { return }
        let isReset = reset && receivers[index].phase == .opening(request: reply.id)
        switch reply.outcome {
        case .notLeader:
            if reset ? isReset : receivers[index].leader == node { receivers[index].close() }
        case .opened(let term, let position, _, let unread):
            let isStream =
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

    /// Counts the reply towards its open request. Returns nil if no request is waiting for this reply.
    private func noteReply(_ reply: OpenReply) -> (reset: Bool, isLast: Bool, witness: Witnesses.Witness?)? {
        // The request is removed from the dictionary for the moment, so that its array can be changed without a copy.
        guard var open = underWay.removeValue(forKey: reply.id) else { return nil }
        defer { if !open.outstanding.isEmpty { underWay[reply.id] = open } }
        guard let place = open.outstanding.firstIndex(where: { $0.partition == reply.partition }) else { return nil }
        progress[open.leader] = (min(reply.id, progress[open.leader]?.request ?? .max), now)
        open.outstanding[place].sessions -= reply.slots.count
        let awaited = open.outstanding[place]
        if awaited.sessions <= 0 { open.outstanding.remove(at: place) }
        return (open.reset, awaited.sessions <= 0, awaited.witness)
    }

    /// Tells sessions their unread conversations in a partition. The leader's leadership must be proven by now. A
    /// session may read its backlog from any replica that has reached the heads (last seqs) named here, and a deposed
    /// leader's heads may lie before a deletion.
    private func tell(_ slots: [UInt32], _ unread: [UnreadConversation], in partition: PartitionID) {
        for item in unread {
            users.device(item.slot)?.onCore {
                $0.unread(item.conversation, cursor: item.cursor, head: item.head, lost: item.lost)
            }
        }
        for slot in slots { users.device(slot)?.onCore { $0.opened(by: partition) } }
    }

    // MARK: Receiving

    /// Returns whether a batch has the next position in the partition's stream. A gap closes the stream, which is then
    /// opened again.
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

    /// Subscribes users' sessions to the further partitions in which the users now have conversations. If the batch is
    /// dropped here, the leader sends the same information again when the stream is reopened.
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
            // The message is encoded once for all its receivers on this node.
            let tail = MessageFrame.encodeTail(item.message)
            for target in item.targets {
                users.device(target.slot)?.onCore { $0.deliver(item.message, to: target, tail: tail) }
            }
        }
    }

    /// Handles the status that a leader sends once a second, with its stream's position and subscriptions. If they
    /// differ from this node's, the stream is opened again, so even the loss of the last batch is noticed. Returns true
    /// if the status has changed the known leader.
    func received(_ status: StreamStatus, from node: NodeID) -> Bool {
        let index = Int(status.partition.value)
        guard index < receivers.count else { return false }
        silences[index] = 0
        if configuration.planted.contains(.statusIgnored) { return false }
        let before = receivers[index].leader
        let again = receivers[index].status(
            from: node, term: status.term, position: status.position, matches: subscriptions.matches(status, now: now))
        if !again, receivers[index].isOpen, receivers[index].leader == node, !hasPendingReopening(status.partition) {
            toldIndexes[index].whole = toldIndexes[index].offered
            if receivers[index].joining == 0 { wholeAt[index] = now }
        }
        if again && users.deviceCount > 0 {
            receivers[index].close()
            scheduleReopen()
        }
        return receivers[index].leader != before
    }

    /// Returns whether some sessions have yet to be told what they missed while the stream was closed.
    private func hasPendingReopening(_ partition: PartitionID) -> Bool {
        underWay.values.contains { $0.isReopening && $0.outstanding.contains { $0.partition == partition } }
    }

    func checkInvariants() -> [String] { subscriptions.checkInvariants(users.allDevices.map(\.subscription)) }
}
