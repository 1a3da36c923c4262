import NIOCore
internal import RoostChat
import RoostModel
import RoostProtocol

/// Numbers a session's sends to one conversation, so that they are applied in order.
struct SendPipeline: Sendable {
    private(set) var run: UInt32
    private var next: UInt64 = 1
    /// Counters not yet answered, ascending, with the call that carries each.
    private(set) var unanswered: [(counter: UInt64, call: UInt64)] = []
    private var halt: SendHalt?
    /// The recipient has let the user write to them. A send that names only the conversation does not ask that.
    var isWelcome: Bool = false

    /// Whether it can be dropped, provided that its successor uses a later run.
    func isForgettable(now: UInt64, isBehind: Bool) -> Bool {
        unanswered.isEmpty && halt?.isOver(now: now, isBehind: isBehind) ?? true
    }

    init(run: UInt32) { self.run = run }

    /// All counters below are answered.
    var base: UInt64 { unanswered.first?.counter ?? next }

    /// The order of the next send.
    mutating func take(session: SessionID) -> SendOrder {
        defer { next += 1 }
        return SendOrder(session: session, run: run, counter: next, base: base)
    }

    mutating func began(counter: UInt64, call: UInt64) { unanswered.append((counter, call)) }

    mutating func answered(counter: UInt64) { unanswered.removeAll { $0.counter == counter } }

    /// A send was refused, to be sent again: until it is, later ones are refused as well (see `SendHalt`).
    mutating func refused(_ id: MessageID?, _ reason: SendHalt.Reason, now: UInt64) {
        if halt == nil { halt = SendHalt(reason, now: now) }
        halt?.refuse(id)
    }

    /// Why a send must be refused, or nil if it may proceed.
    /// - Parameter isBehind: the client may have written it before it saw the refusal (see `SendBarriers`).
    mutating func refusal(of id: MessageID?, now: UInt64, isBehind: Bool = false) -> SendHalt.Reason? {
        guard let halted = halt else { return nil }
        if halt?.ends(with: id, now: now, isBehind: isBehind) ?? true {
            halt = nil
            return nil
        }
        return halted.reason
    }

    /// Abandons sends and returns their calls: all of them if one's outcome is unknown, or this and later ones if it
    /// was rate limited. A new run locks out stragglers.
    mutating func giveUp(_ counter: UInt64, for reason: SendHalt.Reason) -> [UInt64] {
        // Already abandoned together with another send.
        guard unanswered.contains(where: { $0.counter == counter }) else { return [] }
        let first = reason == .rateLimited ? counter : 0
        let calls = unanswered.filter { $0.counter >= first }.map(\.call)
        unanswered.removeAll { $0.counter >= first }
        run += 1
        return calls
    }
}
