import NIOCore
import OrderedCollections
import RoostChat
import RoostCore
import RoostModel

/// A node's work on push notifications. All of it may be lost: what is owed follows from the replicated state.
///
/// A round asks who has subscribed, proves leadership, reads the newest messages, and lets `PushRules` decide. It
/// covers all partitions led here, so that each question is asked once for many conversations. Whatever it can't find
/// out is left for a later round.
final class PushNotifier: NodeFeature {
    /// What is known so far about some conversations that are due.
    private struct Round {
        enum Step { case candidates, recipients, proofs, tails }

        var step = Step.candidates
        /// Answers that this step still waits for. There is one round at a time, and none while this is 0.
        var missing = 0
        var candidates: OrderedDictionary<ConversationID, [UserID]> = [:]
        var recipients: [UserID: PushRecipient] = [:]
        /// Users whose leader did not answer.
        var unknown: Set<UserID> = []
        var activeDevices: [UserID: [DeviceID]] = [:]
        /// Partitions that this node has proved to lead.
        var proven: Set<PartitionID> = []
        var key = ByteBuffer()
        var tails: [ConversationID: (tail: PushRules.Tail, floor: UInt64)] = [:]
    }

    private static let conversationsARound = 128
    /// Messages wait while a round's steps run, so rounds are small. They grow while the work piles up.
    private static let candidatesARound = 64...2_048
    private static let doublingTime: UInt64 = 500_000_000
    /// Pauses let messages through, so that none waits for more than one step. In milliseconds.
    private static let pause = (afterStep: 1, afterRound: 15, afterGrownRound: 5, afterTick: 20)
    private static let recipientsARead = 64

    let life: NodeLife
    let outbox: PushOutbox
    let urgent: UrgentNotifier
    private let parts: FeatureParts
    private var activity = ActivityTable()
    /// Large conversations that take several rounds, and the last member that was looked at.
    private var unfinished: OrderedDictionary<ConversationID, UserID> = [:]
    private var round = Round()
    /// Since when each round has left work for the next.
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
        guard hasWork else { return }
        // A tick writes rows, and nodes that were started together tick together. Each round gets a time of its own.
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

    /// Pushes to the user's other devices wait while they are busy on this one.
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

    /// Returns the room that they take.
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
        // Asking counts as one answer, so the step can't end before all is asked.
        round.step = step
        round.missing = 1
        questions()
        answered()
    }

    private func answered() {
        // The last answer counts as missing until the pause is over.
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

    /// A callback that the step waits for.
    private func awaited<Answer: Sendable>(
        _ note: @escaping @Sendable (inout Round, Answer) -> Void
    ) -> @Sendable (Answer) -> Void {
        round.missing += 1
        return callback { notifier, answer in
            note(&notifier.round, answer)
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
            // A partition that is down must not slow every round.
            guard let leader = parts.streams.leader(of: partition), parts.links.isReachable(leader) else {
                round.unknown.formUnion(users)
                continue
            }
            for chunk in users.chunks(of: Self.recipientsARead) {
                ask(PushRecipientsRead(among: chunk), of: partition) { round, answer in
                    guard case .success(let found) = answer else { return round.unknown.formUnion(chunk) }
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
        // A leader that was replaced without knowing it would push what its successor pushes too.
        for partition in Set(round.candidates.keys.map { context.partition(of: $0) }).sorted() {
            ask(PushSetupRead(), of: partition, at: me) { round, answer in
                guard case .success(let setup?) = answer else { return }
                round.proven.insert(partition)
                round.key = setup.key
            }
        }
        let read = ActiveDevicesRead(of: round.recipients.keys.sorted())
        for node in parts.links.nodes where parts.links.isReachable(node) {
            ask(read, of: 0, at: node, milliseconds: 500) { round, answer in
                for (user, devices) in zip(read.users, (try? answer.get()) ?? []) {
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
        // A device below the floor was held up when the tail was read, and is scheduled already.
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

    /// Begins no more pushes, and gives those under way two seconds to be recorded, so that no successor repeats them.
    package func finishPushes() async {
        features.push.stop()
        for _ in 0..<40 where !features.push.outbox.isIdle {
            await withCheckedContinuation { (continuation: CheckedContinuation<Void, Never>) in
                schedule(afterMilliseconds: 50) { _ in continuation.resume() }
            }
        }
    }
}
