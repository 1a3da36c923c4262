import NIOCore
internal import RoostChat
internal import RoostCore
import RoostModel
import RoostProtocol

/// Counts how many more events of its backlog, the events that it missed while offline, a session wants to receive.
/// There is no limit unless the client has named one.
struct BacklogBudget: Sendable {
    private var events: UInt64?

    init(events: UInt64?) { self.events = events }

    /// Charges one read of up to `limit` events to the budget. Returns false, and charges nothing, if the
    /// conversation's whole remaining backlog does not fit.
    mutating func take(upTo limit: Int, of backlog: UInt64) -> Bool {
        guard let left = events else { return true }
        guard backlog <= left else { return false }
        events = left - min(backlog, UInt64(limit))
        return true
    }
}

/// Spares a session the part of its backlog that exceeds its budget.
///
/// The rest of the backlog becomes a numbered `reload`. Only its acknowledgement moves the cursor, so a client that
/// misses the frame is told again, and its store gets no gap.
extension Device {
    /// Charges the next read of a conversation's backlog to the session's budget. If the rest of that backlog does not
    /// fit, this method skips it, tells the client with a `reload` frame to load the conversation itself, and returns
    /// false. The device's cursor moves only when the client has acknowledged that frame.
    func affordsBacklog(of conversation: ConversationID, after: UInt64, limit: Int) -> Bool {
        let head = window.openingHead(of: conversation)
        guard head > after, !backlogBudget.take(upTo: limit, of: head - after) else { return true }
        let decision = window.readMessage(conversation: conversation, seq: head, own: false, into: &windowActions)
        if case .write(let n) = decision { reload(conversation, as: n) }
        window.readEnded(conversation: conversation, through: nil, last: after, into: &windowActions)
        return false
    }
}
