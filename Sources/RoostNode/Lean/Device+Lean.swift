import NIOCore
internal import RoostChat
internal import RoostCore
import RoostModel
import RoostProtocol

/// Spares a session what it has asked to do without. See docs/internals/decisions/0065-lean-answers.md.
extension Device {
    /// Takes a read of the backlog from the session's budget. If the conversation's rest does not fit, this ends the read
    /// with a `reload` and returns false. The cursor moves only when the client has acknowledged that frame.
    func affordsBacklog(of conversation: ConversationID, after: UInt64, limit: Int) -> Bool {
        let head = window.openingHead(of: conversation)
        guard let budget = backlogBudget, head > after else { return true }
        guard head - after > budget else {
            backlogBudget = budget - min(head - after, UInt64(limit))
            return true
        }
        let decision = window.readMessage(conversation: conversation, seq: head, own: false, into: &windowActions)
        if case .write(let n) = decision { reload(conversation, as: n) }
        window.readEnded(conversation: conversation, through: nil, last: after, into: &windowActions)
        return false
    }
}
