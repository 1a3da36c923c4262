import NIOCore
import OrderedCollections
import RoostChat
import RoostCore
import RoostModel

/// Finds out which push notifications this node must send. All its state may be lost, because the pushes that are owed
/// follow from the replicated state.
///
/// It works in *rounds* of several steps. A round finds the members who may be owed a push (the *candidates*), asks
/// which of them have subscribed, confirms that this node still leads, reads the newest messages, and lets `PushRules`
/// decide. One round covers all partitions that this node leads, so that each read serves many conversations. Whatever
/// a round cannot find out is left for a later one.
final class PushNotifier: NodeFeature {
    /// What the current round has found out so far about its conversations.
    private struct Round {
        enum Step { case candidates, recipients, proofs, tails }

        var step = Step.candidates
        /// The number of results that the current step still waits for. Only one round runs at a time, and 0 means that
        /// none is running.
        var missing = 0
        var candidates: OrderedDictionary<ConversationID, [UserID]> = [:]
        var recipients: [UserID: PushRecipient] = [:]
        /// The users whose push subscriptions could not be read from their partition's leader.
        var unknown: Set<UserID> = []
        var activeDevices: [UserID: [DeviceID]] = [:]
        /// The partitions for which this round has confirmed that this node is still the leader.
        var proven: Set<PartitionID> = []
        var key = ByteBuffer()
        var tails: [ConversationID: (tail: PushRules.Tail, floor: UInt64)] = [:]
    }

    private static let conversationsARound = 128
    /// The range of the number of candidates in one round. A round's steps hold up messages on the event loop, so
    /// rounds start small. Their size doubles every `doublingTime` nanoseconds while work piles up.
    private static let candidatesARound = 64...2_048
    private static let doublingTime: UInt64 = 500_000_000
    /// The pauses in milliseconds. They let the event loop handle messages, so that no message waits for more than one
    /// step.
    private static let pause = (afterStep: 1, afterRound: 15, afterGrownRound: 5, afterTick: 20)
    private static let recipientsARead = 64

    let life: NodeLife
    let outbox: PushOutbox
    let urgent: UrgentNotifier
    private let parts: FeatureParts
    private var activity = ActivityTable()
    /// The large conversations that take several rounds, each with the last member that a round has looked at.
    private var unfinished: OrderedDictionary<ConversationID, UserID> = [:]
    private var round = Round()
    /// The time since which every round has left work for the next one, or nil if there is no backlog.
    private var behindSince: UInt64?

    init(_ parts: FeatureParts) {
        life = parts.life
        outbox = PushOutbox(parts)
        self.parts = parts
        urgent = UrgentNotifier(parts, outbox: outbox)
    }
    static func of(_ node: isolated Node) -> PushNotifier { node.features.push }

    func tick(_ tick: UInt64) {
        if tick % 600 == 0 { activity.prune(now: now) }
        outbox.tick(tick)
        guard hasWork, !life.isRehearsal else { return }
        // A node writes rows on its tick, and nodes that were started together tick together. So each node begins its
        // round at a different offset from the tick.
        let turn = (100 - Self.pause.afterTick) * parts.links.rank / max(1, parts.links.count)
        schedule(afterMilliseconds: Self.pause.afterTick + turn) { $0.beginRound() }
    }

    func stop() { outbox.sender = nil }
    var metrics: [MetricsView.Family] { outbox.metrics }
    var alerts: [NodeView.Alert] { outbox.journal.alerts }

    func duties(seeds: inout SeededGenerator) -> [any AnyAssignment] {
        let plan: @Sendable (PushDuty.Errand) -> Void = outbox.callback { outbox, due in
            for (conversation, delay) in due { outbox.look(at: conversation, after: delay) }
        }
        return [Assignment(PushDuty()) { due, _ in plan(due) }]
    }

    /// Notes that the user is active on a device. Pushes to their other devices are delayed meanwhile.
    func noteActivity(of user: UserID, on device: DeviceID) { activity.note(user, device, now: now) }

    func answer(_ call: ReadCall, from origin: NodeID) -> Bool {
        if let read = call.request.read as? PushAttemptsRead {
            parts.links.answer(call.id, of: origin, with: read.answer(outbox.journal.attempts(read)))
            return true
        }
        guard let read = call.request.read as? ActiveDevicesRead else { return false }
        parts.links.answer(
            call.id, of: origin, with: read.answer(read.users.map { activity.devices(of: $0, now: now) }))
        return true
    }

    // MARK: Rounds

    private var hasWork: Bool { outbox.hasDue || !unfinished.isEmpty }
    private var doublings: UInt64 { behindSince.map { min(8, (now - $0) / Self.doublingTime) } ?? 0 }

    private func beginRound() {
        guard round.missing == 0, outbox.sender != nil, life.phase == .serving else { return }
        take(.candidates) { findCandidates() }
    }

    private func findCandidates() {
        let size = min(Self.candidatesARound.lowerBound << doublings, Self.candidatesARound.upperBound)
        let limit = min(size / 2, StateLimits.largeConversation)
        var room = size
        if let (id, last) = unfinished.elements.first {
            unfinished[id] = nil
            room -= addCandidates(in: id, after: last, limit: limit)
        }
        while round.candidates.count < Self.conversationsARound, room > 0, let id = outbox.nextDue() {
            if unfinished[id] == nil, round.candidates[id] == nil {
                room -= addCandidates(in: id, after: nil, limit: limit)
            } else {
                outbox.look(at: id, after: PushRules.delay)
            }
        }
    }

    /// Adds up to `limit` candidates of a conversation to the round, beginning after `user`. Returns how much of the
    /// round's capacity that uses.
    private func addCandidates(in id: ConversationID, after user: UserID?, limit: Int) -> Int {
        guard let partition = parts.replicas.leading(id) else { return 1 }
        let missing = round.missing
        round.missing += 1
        let note = callback { (notifier, page: (users: [UserID], last: UserID?)?) in
            if page == nil { notifier.outbox.look(at: id, after: PushRules.delay) }
            notifier.unfinished[id] = page?.last
            if let users = page?.users, !users.isEmpty { notifier.round.candidates[id] = users }
            notifier.answered()
        }
        partition.onCore {
            $0.withLoaded(id, for: nil, failed: { _ in note(nil) }) {
                note($0.state.pushState(of: id)?.candidates(after: user, limit: limit) ?? ([], nil))
            }
        }
        return 1 + (round.missing > missing ? limit : round.candidates[id]?.count ?? 0)
    }

    private func take(_ step: Round.Step, _ questions: () -> Void) {
        // Starting the reads counts as one missing result, so that the step cannot end before all of them are started.
        round.step = step
        round.missing = 1
        questions()
        answered()
    }

    private func answered() {
        // The last result counts as missing until the pause is over, so that no new round begins meanwhile.
        guard round.missing == 1 else { return round.missing -= 1 }
        schedule(afterMilliseconds: Self.pause.afterStep) { $0.endStep() }
    }

    private func endStep() {
        guard outbox.sender != nil else { return round = Round() }
        switch round.step {
        case .candidates where round.candidates.isEmpty: endRound()
        case .candidates: take(.recipients) { askForRecipients() }
        case .recipients: take(.proofs) { askForProofsAndActivity() }
        case .proofs: take(.tails) { for id in round.candidates.keys { readTail(of: id) } }
        case .tails:
            outbox.send(round.candidates.keys.flatMap { decide($0) }, key: round.key)
            endRound()
        }
    }

    private func endRound() {
        round = Round()
        behindSince = hasWork ? behindSince ?? now : nil
        guard behindSince != nil else { return }
        let pause = doublings == 0 ? Self.pause.afterRound : Self.pause.afterGrownRound
        schedule(afterMilliseconds: pause) { $0.beginRound() }
    }

    /// Returns a callback for a result that the current step must wait for.
    private func awaited<Answer: Sendable>(
        _ note: @escaping @Sendable (inout Round, Answer) -> Void
    ) -> @Sendable (Answer) -> Void {
        round.missing += 1
        return callback { notifier, result in
            note(&notifier.round, result)
            notifier.answered()
        }
    }

    private func ask<Read: PartitionRead>(
        _ read: Read, of partition: PartitionID, at node: NodeID? = nil, milliseconds: UInt64 = 2_000,
        _ note: @escaping @Sendable (inout Round, Result<Read.Answer, Rejection>) -> Void
    ) {
        parts.leaders.ask(read, of: partition, at: node, deadline: now + milliseconds * 1_000_000, awaited(note))
    }

    private func askForRecipients() {
        let groups = Dictionary(grouping: Set(round.candidates.values.joined()).sorted()) { context.partition(of: $0) }
        for (partition, users) in groups.sorted(by: { $0.key < $1.key }) {
            // Skip a partition without a reachable leader, because waiting for it would slow every round.
            guard let leader = parts.streams.leader(of: partition), parts.links.isReachable(leader) else {
                round.unknown.formUnion(users)
                continue
            }
            for chunk in users.chunks(of: Self.recipientsARead) {
                ask(PushRecipientsRead(among: chunk), of: partition) { round, result in
                    guard case .success(let found) = result else { return round.unknown.formUnion(chunk) }
                    for recipient in found { round.recipients[recipient.user] = recipient }
                }
            }
        }
    }

    private func askForProofsAndActivity() {
        for (id, users) in round.candidates where users.contains(where: round.unknown.contains) {
            outbox.look(at: id, after: PushRules.delay)
        }
        round.candidates = round.candidates.filter { $0.value.contains { round.recipients[$0] != nil } }
        guard !round.candidates.isEmpty else { return }
        // Confirm the leadership first. A leader that was replaced without knowing it would send the same pushes as its
        // successor.
        for partition in Set(round.candidates.keys.map { context.partition(of: $0) }).sorted() {
            ask(PushSetupRead(), of: partition, at: me) { round, result in
                guard case .success(let setup?) = result else { return }
                round.proven.insert(partition)
                round.key = setup.key
            }
        }
        let read = ActiveDevicesRead(of: round.recipients.keys.sorted())
        for node in parts.links.nodes where parts.links.isReachable(node) {
            ask(read, of: 0, at: node, milliseconds: 500) { round, result in
                for (user, devices) in zip(read.users, (try? result.get()) ?? []) {
                    round.activeDevices[user, default: []] += devices
                }
            }
        }
    }

    private func readTail(of id: ConversationID) {
        guard let partition = parts.replicas.leading(id), round.proven.contains(partition.id) else { return }
        let ready = rules(in: id, of: partition).filter(outbox.mayPush)
        let floor = ready.map(\.floor).min() ?? .max
        let note = awaited { (round, tail: PushRules.Tail?) in round.tails[id] = tail.map { ($0, floor) } }
        partition.onCore { $0.perform($0.replicaView.pushTail(of: id, for: ready)) { note(try? $1?.get()) } }
    }

    private func decide(_ id: ConversationID) -> [Push] {
        guard let partition = parts.replicas.leading(id) else { return [] }
        guard let (tail, floor) = round.tails[id], let about = partition.onCore({ $0.state.conversation(id) }) else {
            outbox.look(at: id, after: PushRules.delay)
            return []
        }
        // The messages were read only from `floor` on. A device that needs earlier ones was not ready for a push at
        // that time, and a later round is already scheduled for it.
        let rules = rules(in: id, of: partition).filter { $0.floor >= floor }
        return outbox.decide(rules, in: .init(type: about.type, name: about.name), tail, time: parts.clock.time)
    }

    private func rules(in id: ConversationID, of partition: Partition) -> [PushRules] {
        let subscribed = round.candidates[id]?.compactMap { round.recipients[$0] } ?? []
        return partition.onCore { [active = round.activeDevices, time = parts.clock.time] in
            $0.state.pushState(of: id)?.rules(for: subscribed, activeDevices: active, pending: $0.cursors, now: time)
                ?? []
        }
    }
}

extension Node {
    package func sendPushes(by sender: @escaping PushSender) { features.push.outbox.sender = sender }

    /// Starts no more pushes, and waits up to two seconds for those under way to be recorded in the log, so that the
    /// next leader does not repeat them.
    package func finishPushes() async {
        features.push.stop()
        for _ in 0..<40 where !features.push.outbox.isIdle {
            await withCheckedContinuation { (continuation: CheckedContinuation<Void, Never>) in
                schedule(afterMilliseconds: 50) { _ in continuation.resume() }
            }
        }
    }
}
