import NIOCore
internal import RoostChat
internal import RoostCore
import RoostModel
import RoostProtocol

/// How many more events of its backlog a session wants, if it has named a number.
struct BacklogBudget: Sendable {
    private var events: UInt64?

    init(events: UInt64?) { self.events = events }

    /// Takes one read from the budget. Returns false, and takes nothing, if the conversation's backlog does not fit.
    mutating func take(upTo limit: Int, of backlog: UInt64) -> Bool {
        guard let left = events else { return true }
        guard backlog <= left else { return false }
        events = left - min(backlog, UInt64(limit))
        return true
    }
}

/// Spares a session what it has asked to do without. See docs/internals/decisions/0065-lean-answers.md.
extension Device {
    /// Takes a read of the backlog from the session's budget. If the conversation's rest does not fit, this ends the read
    /// with a `reload` and returns false. The cursor moves only when the client has acknowledged that frame.
    func affordsBacklog(of conversation: ConversationID, after: UInt64, limit: Int) -> Bool {
        let head = window.openingHead(of: conversation)
        guard head > after, !backlogBudget.take(upTo: limit, of: head - after) else { return true }
        let decision = window.readMessage(conversation: conversation, seq: head, own: false, into: &windowActions)
        if case .write(let n) = decision { reload(conversation, as: n) }
        window.readEnded(conversation: conversation, through: nil, last: after, into: &windowActions)
        return false
    }
}
