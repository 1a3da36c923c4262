import NIOCore
import OrderedCollections
import RoostChat
internal import RoostCore
import RoostModel

/// A node's work on push notifications, for all partitions that it leads. All of it may be lost: what is owed follows
/// from the replicated state.
///
/// A push is sent first and marked afterwards. Its target stays in the window until the mark is committed.
package actor PushNotifier: CoreActor {
    private static let conversationsARound = 128
    private static let candidatesARound = 2_048
    private static let markGatherMilliseconds = 5

    nonisolated let context: NodeContext
    package nonisolated var unownedExecutor: UnownedSerialExecutor { context.executor.asUnownedSerialExecutor() }
    private unowned let node: Node

    private var sender: PushSender?
    private var agenda = PushSchedule()
    /// Large conversations that take several rounds, and the last member that was looked at.
    private var unfinished: OrderedDictionary<ConversationID, UserID> = [:]
    private var window = PushWindow()
    private var activity = ActivityTable()
    /// One at a time.
    private var round: PushRound?
    /// Marks that are gathered for their partition's next entry.
    private var marks: [PartitionID: [PushMark]] = [:]
    private var counts = (sent: 0, rejected: 0, dropped: 0, failed: 0)
    private var isStopped = false

    init(_ node: Node) {
        self.node = node
        context = node.context
    }

    package func send(by sender: @escaping PushSender) { self.sender = sender }

    /// Begins no more pushes, and gives those under way two seconds to be recorded, so that no successor repeats them.
    package func finish() async {
        (sender, round) = (nil, nil)
        for _ in 0..<40 where window.count > 0 {
            await withCheckedContinuation { (continuation: CheckedContinuation<Void, Never>) in
                schedule(afterMilliseconds: 50) { _ in continuation.resume() }
            }
        }
    }

    // MARK: Rounds

    /// - Parameter delay: microseconds.
    func look(at conversation: ConversationID, after delay: Int64) {
        agenda.add(conversation, at: context.clock.now() + UInt64(clamping: delay) * 1_000)
    }

    private func beginRound() {
        guard round == nil, sender != nil, node.onCore({ $0.isServing }) else { return }
        var candidates: PushRound.Candidates = [:]
        var room = Self.candidatesARound
        if let (id, last) = unfinished.elements.first {
            unfinished[id] = nil
            room -= addCandidates(in: id, after: last, to: &candidates)
        }
        while candidates.count < Self.conversationsARound, room > 0, let id = agenda.next() {
            if unfinished[id] == nil, candidates[id] == nil {
                room -= addCandidates(in: id, after: nil, to: &candidates)
            } else {
                look(at: id, after: PushRules.delay)
            }
        }
        guard !candidates.isEmpty else { return }
        round = PushRound(candidates, for: self, at: node)
        round?.onCore { $0.begin() }
    }

    /// Returns the room that they take.
    private func addCandidates(in id: ConversationID, after user: UserID?, to all: inout PushRound.Candidates) -> Int {
        guard let partition = node.onCore({ $0.replicas.leading(id) }) else { return 1 }
        let (users, last) = partition.onCore {
            $0.state.pushCandidates(in: id, after: user, limit: StateLimits.largeConversation)
        }
        unfinished[id] = last
        if !users.isEmpty { all[id] = users }
        return 1 + users.count
    }

    /// If not, the conversation is scheduled for when it may.
    func mayPush(_ rules: PushRules) -> Bool {
        let target = rules.mark.target
        guard let time = window.blockedUntil(target, token: rules.subscription.token, now: context.clock.now())
        else { return true }
        agenda.add(target.conversation, at: time)
        return false
    }

    func endRound(with findings: [PushRound.Finding], key: ByteBuffer) {
        round = nil
        let pushes = findings.flatMap { decide($0) }
        if !pushes.isEmpty {
            sender?(pushes, key) { [weak self] sent, outcome in self?.onCore { $0.pushed(sent, outcome) } }
        }
        schedule(after: 0) { $0.beginRound() }
    }

    private func decide(_ found: PushRound.Finding) -> [Push] {
        let now = node.onCore { $0.clock.time }
        var pushes: [Push] = []
        for rules in found.rules where mayPush(rules) {
            switch rules.decide(found.tail, now: now) {
            case .nothing: break
            case .wait(let delay): look(at: rules.mark.target.conversation, after: delay)
            case .skip(let mark):
                begin(mark, of: found.tail)
                commit(mark)
            case .push(let notice, let mark):
                begin(mark, of: found.tail)
                pushes.append(Push(notice, in: found.conversation, to: rules.subscription, mark: mark))
            }
        }
        return pushes
    }

    // MARK: Marks

    private func begin(_ mark: PushMark, of tail: PushRules.Tail) {
        window.begin(mark.target)
        // An old notification is cleared while a newer message still waits.
        if mark.settled < tail.head { look(at: mark.target.conversation, after: PushRules.delay) }
    }

    private func pushed(_ sent: Push, _ outcome: Push.Outcome) {
        guard !isStopped else { return }
        let (target, token) = (sent.target, sent.subscription.token)
        var mark = sent.mark
        if outcome != .sent { mark.shown = 0 }
        switch outcome {
        case .sent:
            counts.sent += 1
            window.succeeded(target)
        case .rejected:
            counts.rejected += 1
            let command = Command(UnsubscribePushCommand(user: target.user, device: target.device, token: token))
            node.onCore { _ = $0.leaders.call(.propose(command)) { _ in } }
        case .dropped:
            counts.dropped += 1
        case .failed(let seconds):
            counts.failed += 1
            if window.failed(target, token: token, retryAfterSeconds: seconds, now: context.clock.now()) {
                window.end(target)
                return look(at: target.conversation, after: 1_000_000)
            }
        }
        commit(mark)
    }

    private func commit(_ mark: PushMark) {
        if marks.isEmpty { schedule(afterMilliseconds: Self.markGatherMilliseconds) { $0.proposeMarks() } }
        let partition = PartitionID(of: mark.target.conversation.uuid, count: context.configuration.partitions)
        marks[partition, default: []].append(mark)
    }

    /// To whoever leads by now, so a change of leader loses no mark.
    private func proposeMarks() {
        for (partition, marks) in exchange(&marks, with: [:]).sorted(by: { $0.key < $1.key }) where !isStopped {
            node.onCore {
                _ = $0.leaders.call(.propose(Command(AdvancePushMarksCommand(marks))), partition: partition) {
                    [weak self] outcome in
                    self?.onCore { $0.recorded(marks, outcome.result) }
                }
            }
        }
    }

    private func recorded(_ marks: [PushMark], _ result: CommandResult) {
        for mark in marks { window.end(mark.target) }
        if result != .done { for mark in marks { look(at: mark.target.conversation, after: PushRules.delay) } }
    }
}

// Safe: only code on the core executor calls it, which debug builds check.
extension PushNotifier: @preconcurrency Enterable, @preconcurrency NodeFeature {
    func enter<T: Sendable>(_ body: (isolated PushNotifier) -> T) -> T { body(self) }

    func tick(_ tick: UInt64) {
        let now = context.clock.now()
        if tick % 600 == 0 {
            activity.prune(now: now)
            window.prune(now: now)
        }
        agenda.advance(to: now)
        beginRound()
    }

    func stop() { (sender, round, isStopped) = (nil, nil, true) }

    func duties(seeds: inout SeededGenerator) -> [any AnyAssignment] {
        let duty = Assignment(PushDuty()) { [weak self] due, _ in
            self?.onCore { for (conversation, delay) in due { $0.look(at: conversation, after: delay) } }
        }
        return [duty]
    }

    /// Pushes to the user's other devices wait while they are busy on this one.
    func noteActivity(of user: UserID, on device: DeviceID) { activity.note(user, device, now: context.clock.now()) }

    func answer(_ call: ReadCall, from origin: NodeID) -> Bool {
        guard let read = call.request.read as? ActiveDevicesRead else { return false }
        let now = context.clock.now()
        let answer = read.answer(read.users.map { activity.devices(of: $0, now: now) })
        node.onCore { $0.links.send(reply: ReadReply(id: call.id, outcome: .answered(answer)), to: origin) }
        return true
    }

    var metrics: [MetricsView.Family] {
        let outcomes = [
            ("sent", counts.sent), ("rejected", counts.rejected), ("dropped", counts.dropped),
            ("failed", counts.failed),
        ]
        return [
            .init(
                name: "roost_pushes_total", help: "Attempts to push to a device, by outcome.", kind: .counter,
                samples: outcomes.map { .init(labels: [("outcome", $0.0)], value: Double($0.1)) }),
            .gauge("roost_pushes_underway", "Pushes that are being sent or recorded.", Double(window.count)),
            .gauge(
                "roost_push_conversations_waiting", "Conversations in which a push may be due soon.",
                Double(agenda.count)),
        ]
    }
}
