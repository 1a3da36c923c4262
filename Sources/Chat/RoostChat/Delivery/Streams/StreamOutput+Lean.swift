internal import NIOCore
internal import RoostModel

/// Sends news so that lean sessions are spared whatever changes nothing on their screens. A lean session has asked for
/// `features=lean`, and its list of conversations leaves out the members of named groups.
extension StreamOutput {
    /// Tells sessions that conversations have changed. If members of a named group have changed, a lean session is told
    /// only if its own user is among them, because the event itself is enough otherwise.
    mutating func tellChanged(after applied: ApplyOutput, _ state: PartitionState) {
        guard !applied.news.isEmpty else { return }
        var concerned: [ConversationID: Set<UserID>] = [:]
        for event in applied.committed {
            guard case .members(let change)? = event.message.change?.kind else { continue }
            concerned[event.message.conversation, default: []].formUnion(change.users)
        }
        for (id, users) in applied.news {
            let few = concerned[id].flatMap { state.viewing(id, as: nil) { $0.isNamedGroup } == true ? $0 : nil }
            tell(listeners(users) { !$1.isLean || few?.contains($0) ?? true }, .changed, in: id)
        }
    }

    /// Sends a frame of receipts. A lean session gets the receipts of a named group only while it has the group on
    /// screen, or if its user has sent the last message.
    mutating func tell(_ users: [UserID], receipts: ByteBuffer, in id: ConversationID, _ state: PartitionState) {
        let sender: UserID? = state.viewing(id, as: nil) { $0.isNamedGroup ? $0.summary?.lastSender : nil }
        guard let sender else { return tell(users, .text(receipts), in: id) }
        tell(listeners(users) { !$1.isLean || $0 == sender }, .text(receipts), in: id)
        tell(listeners(users) { $1.isLean && $0 != sender }, .text(receipts, needsFocus: true), in: id)
    }
}
