import NIOCore
import RoostChat
internal import RoostCore
import RoostModel

/// Keeps the push notifications that a node has planned or is sending.
///
/// A push goes to a *target*, which is one device in one conversation. It is sent first, and then a *mark* in the log
/// records how far the target has been notified. Until the mark is committed, the target stays in `window`, which holds
/// back further pushes to it.
final class PushOutbox: NodePart {
    private static let markGatherMilliseconds = 30

    let life: NodeLife
    private let leaders: LeaderCalls
    private let clock: ClusterClock
    private(set) var journal = PushJournal()
    /// The function that delivers pushes to the push services. While it is nil, no push is started.
    var sender: PushSender?
    private var agenda = PushSchedule()
    private var window = PushWindow()
    /// The marks that wait to be proposed together, in one log entry for each partition.
    private var marks: [PartitionID: [PushMark]] = [:]
    private var counts = (sent: 0, rejected: 0, dropped: 0, failed: 0)

    init(_ parts: FeatureParts) {
        life = parts.life
        leaders = parts.leaders
        clock = parts.clock
    }
    static func of(_ node: isolated Node) -> PushOutbox { node.features.push.outbox }

    var isIdle: Bool { window.count == 0 }

    func tick(_ tick: UInt64) {
        if tick % 600 == 0 {
            window.prune(now: now)
            journal.prune(now: clock.time)
        }
        agenda.advance(to: now)
    }

    /// Schedules a check of whether the conversation needs pushes, after `delay` microseconds.
    func look(at conversation: ConversationID, after delay: Int64) {
        agenda.add(conversation, at: now + UInt64(clamping: delay) * 1_000)
    }

    var hasDue: Bool { agenda.hasDue }
    func nextDue() -> ConversationID? { agenda.next() }

    /// Returns whether a push to the target of `rules` may start now. If not, it schedules another check of the
    /// conversation for the time at which one may.
    func mayPush(_ rules: PushRules) -> Bool {
        let target = rules.mark.target
        guard let time = window.blockedUntil(target, token: rules.subscription.token, now: now)
        else { return true }
        agenda.add(target.conversation, at: time)
        return false
    }

    func send(_ pushes: [Push], key: ByteBuffer) {
        let pushed: @Sendable ((Push, Push.Report)) -> Void = callback { $0.pushed($1.0, $1.1) }
        if !pushes.isEmpty { sender?(pushes, key) { pushed(($0, $1)) } }
    }

    /// Decides for each target of a conversation whether it gets a push now. Returns those pushes, which the caller
    /// must pass to `send`.
    func decide(_ all: [PushRules], in conversation: Push.Conversation, _ tail: PushRules.Tail, time: Int64) -> [Push] {
        var pushes: [Push] = []
        for rules in all where mayPush(rules) {
            switch decision(by: rules, tail, time: time) {
            case .nothing: break
            case .wait(let delay): look(at: rules.mark.target.conversation, after: delay)
            case .skip(let mark):
                begin(mark, of: tail)
                commit(mark)
            case .push(let notice, let mark):
                begin(mark, of: tail)
                pushes.append(
                    Push(notice, in: conversation, to: rules.subscription, mark: mark, blocked: rules.blocked))
            }
        }
        return pushes
    }

    /// Returns what to do for one target. While the push of a new message is postponed, the notification of an earlier
    /// message can still be withdrawn.
    private func decision(by rules: PushRules, _ tail: PushRules.Tail, time: Int64) -> PushRules.Decision {
        func isPostponed(_ decision: PushRules.Decision) -> Bool {
            let target = rules.mark.target
            guard case .push(let notice, _) = decision,
                let retryTime = window.postponedUntil(notice, to: target, token: rules.subscription.token, now: now)
            else { return false }
            agenda.add(target.conversation, at: retryTime)
            return true
        }
        let decision = rules.decide(tail, now: time)
        guard isPostponed(decision) else { return decision }
        guard let withdrawal = rules.withdrawal(tail, now: time), !isPostponed(withdrawal) else { return .nothing }
        return withdrawal
    }

    // MARK: Marks

    private func begin(_ mark: PushMark, of tail: PushRules.Tail) {
        window.begin(mark.target)
        // The mark does not cover the newest message, as when an old notification is withdrawn while a newer message
        // still waits. So the conversation must be checked again.
        if mark.settled < tail.head { look(at: mark.target.conversation, after: PushRules.delay) }
    }

    /// Counts an attempt to push, and removes the subscription if its push service has rejected it.
    func record(_ report: Push.Report, of sent: Push) {
        let target = sent.target
        switch report.outcome {
        case .sent: counts.sent += 1
        case .rejected:
            counts.rejected += 1
            let command = UnsubscribePushCommand(
                user: target.user, device: target.device, token: sent.subscription.token)
            leaders.call(.propose(Command(command))) { _ in }
        case .dropped: counts.dropped += 1
        case .failed, .postponed: counts.failed += 1
        case .skipped: return
        }
        journal.note(report, of: target, seq: sent.notice.message?.seq ?? 0, now: clock.time)
    }

    private func pushed(_ sent: Push, _ report: Push.Report) {
        guard !life.isStopped else { return }
        let target = sent.target
        let token = sent.subscription.token
        let outcome = report.outcome
        record(report, of: sent)
        var mark = sent.mark
        // The push did not arrive, so the mark must not change its record of which notification the device shows.
        if outcome != .sent, sent.notice.message != nil {
            mark.shown = 0
            mark.cleared = 0
            mark.line = nil
        }
        func retries(only notice: PushRules.Notice?, after seconds: Int?) -> Bool {
            guard window.failed(target, only: notice, token: token, retryAfterSeconds: seconds, now: now) else {
                return false
            }
            window.end(target)
            look(at: target.conversation, after: 1_000_000)
            return true
        }
        switch outcome {
        case .sent: window.succeeded(target)
        case .failed(let seconds): if retries(only: nil, after: seconds) { return }
        case .postponed(let seconds): if retries(only: sent.notice, after: seconds) { return }
        case .rejected, .dropped, .skipped: break
        }
        commit(mark)
    }

    private func commit(_ mark: PushMark) {
        if marks.isEmpty { schedule(afterMilliseconds: Self.markGatherMilliseconds) { $0.proposeMarks() } }
        marks[context.partition(of: mark.target.conversation), default: []].append(mark)
    }

    /// Proposes the gathered marks. They go to each partition's current leader, so a change of leader loses no mark.
    private func proposeMarks() {
        for (partition, marks) in exchange(&marks, with: [:]).sorted(by: { $0.key < $1.key }) where !life.isStopped {
            let lines = marks.compactMap { mark in mark.line.map { LineMarks(mark.target, [$0]) } }
            // This command is proposed first, because a target leaves the window as soon as the next command has its
            // result.
            if !lines.isEmpty { leaders.call(.propose(Command(AdvanceLineMarksCommand(lines)))) { _ in } }
            let command = Command(AdvancePushMarksCommand(marks))
            leaders.call(.propose(command), partition: partition, callback { $0.recorded(marks, $1.result) })
        }
    }

    private func recorded(_ marks: [PushMark], _ result: CommandResult) {
        for mark in marks { window.end(mark.target) }
        if result != .done { for mark in marks { look(at: mark.target.conversation, after: PushRules.delay) } }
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
            .gauge("roost_push_alerts", "Push services that need an operator.", Double(journal.alerts.count)),
            .gauge("roost_pushes_underway", "Pushes that are being sent or recorded.", Double(window.count)),
            .gauge(
                "roost_push_conversations_waiting", "Conversations in which a push may be due soon.",
                Double(agenda.count)),
        ]
    }
}
