import RoostChat
import RoostCore
import RoostModel
import RoostProtocol

/// Sends the pieces of streamed answers (bots' messages that arrive in pieces) to their conversations' leaders.
/// `AnswerOutbox` batches the pieces into rounds, and this class runs the timer for those rounds.
final class AnswerSender: NodeFeature {
    let life: NodeLife
    private var outbox = AnswerOutbox()
    private var alarm = Alarm()

    init(_ parts: FeatureParts) { life = parts.life }
    static func of(_ node: isolated Node) -> AnswerSender { node.features.answers }

    func tick(_ tick: UInt64) { if tick % 100 == 0 { outbox.prune(now: now) } }
    func stop() { alarm.cancel() }
    var metrics: [MetricsView.Family] { [] }
    func duties(seeds: inout SeededGenerator) -> [any AnyAssignment] { [] }

    /// Adds a piece to a streamed answer. Returns for how many nanoseconds the node should stop reading from the
    /// sender's session.
    func add(_ piece: TextPiece, to answer: OpenAnswer) -> UInt64 {
        send(outbox.add(piece, to: answer, now: now))
        return outbox.pause
    }

    func end(_ answer: OpenAnswer) { send(outbox.end(answer)) }

    /// Sends the text of a streamed answer again from `offset` on, for a leader that lacks it. Returns false if this
    /// node does not have that text.
    func resend(_ answer: OpenAnswer, from offset: UInt32) -> Bool {
        guard let rest = outbox.rest(of: answer, from: offset) else { return false }
        send([rest])
        return true
    }

    private func send(_ signals: [UserSignal]) {
        if !signals.isEmpty { report { $0.send(signals) } }
        guard let due = outbox.due, !alarm.isSet else { return }
        let ring = callback {
            $0.alarm.hasRung()
            $0.send($0.outbox.round(now: $0.now))
        }
        alarm.set(due, context.clock, ring)
    }
}
