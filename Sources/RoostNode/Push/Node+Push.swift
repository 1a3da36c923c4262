import NIOCore
import OrderedCollections
internal import RoostChat
internal import RoostCore
import RoostModel

/// A node's work on push notifications. All of it may be lost: what is owed follows from the replicated state.
struct PushState {
    var sender: PushSender?
    var schedule = PushSchedule()
    /// Large conversations that take several rounds, and the last member that was looked at.
    var unfinished: OrderedDictionary<ConversationID, UserID> = [:]
    var window = PushWindow()
    var activity = ActivityTable()
    /// One at a time.
    var round: PushRound?
    /// Marks that are gathered for their partition's next entry.
    var marks: [PartitionID: [PushMark]] = [:]
    var counts = (sent: 0, rejected: 0, dropped: 0, failed: 0)
}

/// A push is sent first and marked afterwards. Its target stays in the window until the mark is committed.
extension Node {
    private static let markGatherMilliseconds = 5

    package func sendPushes(by sender: @escaping PushSender) { push.sender = sender }

    /// Begins no more pushes, and gives those under way two seconds to be recorded, so that no successor repeats them.
    package func finishPushes() async {
        (push.sender, push.round) = (nil, nil)
        for _ in 0..<40 where push.window.count > 0 {
            await withCheckedContinuation { (continuation: CheckedContinuation<Void, Never>) in
                schedule(afterMilliseconds: 50) { _ in continuation.resume() }
            }
        }
    }

    func tickPush(_ tick: UInt64) {
        let now = context.clock.now()
        if tick % 600 == 0 {
            push.activity.prune(now: now)
            push.window.prune(now: now)
        }
        push.schedule.advance(to: now)
        beginPushRound()
    }

    /// - Parameter delay: microseconds.
    func schedulePush(_ conversation: ConversationID, after delay: Int64) {
        push.schedule.add(conversation, at: context.clock.now() + UInt64(clamping: delay) * 1_000)
    }

    func activeDevices(_ read: ActiveDevicesRead) -> ReadAnswer {
        let now = context.clock.now()
        return read.answer(read.users.map { push.activity.devices(of: $0, now: now) })
    }

    func send(_ pushes: [Push], key: ByteBuffer) {
        push.sender?(pushes, key) { [weak self] sent, outcome in self?.onCore { $0.pushed(sent, outcome) } }
    }

    private func pushed(_ sent: Push, _ outcome: Push.Outcome) {
        guard !isStopped else { return }
        let (target, token) = (sent.target, sent.subscription.token)
        var mark = sent.mark
        if outcome != .sent { mark.shown = 0 }
        switch outcome {
        case .sent:
            push.counts.sent += 1
            push.window.succeeded(target)
        case .rejected:
            push.counts.rejected += 1
            call(.propose(Command(UnsubscribePushCommand(user: target.user, device: target.device, token: token)))) {
                _ in
            }
        case .dropped:
            push.counts.dropped += 1
        case .failed(let seconds):
            push.counts.failed += 1
            if push.window.failed(target, token: token, retryAfterSeconds: seconds, now: context.clock.now()) {
                push.window.end(target)
                return schedulePush(target.conversation, after: 1_000_000)
            }
        }
        commit(mark)
    }

    func commit(_ mark: PushMark) {
        if push.marks.isEmpty {
            schedule(afterMilliseconds: Self.markGatherMilliseconds) { $0.proposePushMarks() }
        }
        push.marks[PartitionID(of: mark.target.conversation.uuid, count: partitionCount), default: []].append(mark)
    }

    /// To whoever leads by now, so a change of leader loses no mark.
    private func proposePushMarks() {
        let gathered = push.marks.sorted { $0.key < $1.key }
        push.marks = [:]
        for (partition, marks) in gathered where !isStopped {
            call(.propose(Command(AdvancePushMarksCommand(marks))), partition: partition) { [weak self] outcome in
                self?.onCore { node in
                    for mark in marks { node.push.window.end(mark.target) }
                    if case .applied(.done) = outcome { return }
                    for mark in marks { node.schedulePush(mark.target.conversation, after: PushRules.delay) }
                }
            }
        }
    }

    var pushFamilies: [MetricsView.Family] {
        let counts = push.counts
        let outcomes = [
            ("sent", counts.sent), ("rejected", counts.rejected), ("dropped", counts.dropped),
            ("failed", counts.failed),
        ]
        return [
            .init(
                name: "roost_pushes_total", help: "Attempts to push to a device, by outcome.", kind: .counter,
                samples: outcomes.map { .init(labels: [("outcome", $0.0)], value: Double($0.1)) }),
            .init(
                name: "roost_pushes_underway", help: "Pushes that are being sent or recorded.", kind: .gauge,
                samples: [.init(value: Double(push.window.count))]),
            .init(
                name: "roost_push_conversations_waiting", help: "Conversations in which a push may be due soon.",
                kind: .gauge, samples: [.init(value: Double(push.schedule.count))]),
        ]
    }
}
