internal import NIOCore
internal import RoostModel

/// Sessions with `features=lean` are spared the news that changes nothing in what they show.
extension StreamOutput {
    /// The event itself tells a lean session of a change among the other members of a named group.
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

    /// A lean session gets the receipts of a group only while it shows the chat, or if the last message is its user's.
    mutating func tell(_ users: [UserID], receipts: ByteBuffer, in id: ConversationID, _ state: PartitionState) {
        let sender: UserID? = state.viewing(id, as: nil) { $0.isNamedGroup ? $0.summary?.lastSender : nil }
        guard let sender else { return tell(users, .text(receipts), in: id) }
        tell(listeners(users) { !$1.isLean || $0 == sender }, .text(receipts), in: id)
        tell(listeners(users) { $1.isLean && $0 != sender }, .text(receipts, needsFocus: true), in: id)
    }
}
