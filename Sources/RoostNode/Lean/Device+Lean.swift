import NIOCore
internal import RoostChat
internal import RoostCore
import RoostModel
import RoostProtocol

/// Spares a session what it has asked to do without. See docs/internals/decisions/0065-lean-answers.md.
extension Device {
    /// So many `user` frames are remembered.
    private static let maxToldProfiles: Int = 8

    /// Every partition in which two people meet tells of a new profile, but a lean session is told once. The user's own comes from
    /// one partition, and comes again unchanged to say that their blocks or their account have changed.
    func isRepeatedProfile(_ text: ByteBuffer, in conversation: ConversationID) -> Bool {
        guard isLean, text.readableBytesView.starts(with: #"{"op":"user""#.utf8),
            conversation != ConversationID(direct: user.id, user.id)
        else { return false }
        let hash = StableHash.of(text.readableBytesView)
        guard !toldProfiles.contains(hash) else { return true }
        toldProfiles = toldProfiles.suffix(Self.maxToldProfiles - 1) + [hash]
        return false
    }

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
