package import RoostModel

/// The totals that a poll had when somebody left its conversation, or blocked its other member. They are shown
/// nothing newer, and only the newest totals are stored with the poll. The row is deleted with the message.
package struct FrozenTotals: MergedRow {
    package static let table = CheckedTable(
        75, "frozen_totals", key: ["conversation", "target", "left_at"], values: ["seq", "counts"])

    private let conversation: ConversationID
    private let target: UInt64
    /// The last seq of the member who had left last. The row also serves earlier ones who have none of their own.
    private let leftAt: UInt64
    /// The seq of the change that has replaced these totals.
    private let seq: UInt64
    package let counts: [UInt32]

    /// Nil unless the change is of a poll that a former member can read.
    init?(before change: SendCommand, at row: MessageRow, in state: PartitionState) {
        guard let counts = change.terms?.formerTotals, let position = state.position(of: row.conversation) else {
            return nil
        }
        let members: MemberTable = state.conversations[position].members
        let users: [UserID] =
            state.conversations[position].isDirect ? Array(members.users) : members.former(leavingSince: row.target)
        guard let end = users.map(members.changesEnd).filter({ $0 >= row.target && $0 < row.seq }).max() else {
            return nil
        }
        conversation = row.conversation
        target = row.target
        leftAt = end
        seq = row.seq
        self.counts = counts
    }

    package init(columns row: some StoredColumns, in conversation: ConversationID) throws {
        (self.conversation, target, leftAt, seq) = try (conversation, row.bits(1), row.bits(2), row.bits(3))
        counts = try row.text(4).split(separator: " ").compactMap { UInt32($0) }
    }

    package var keyCells: [Cell] { [.id(conversation), .bits(target), .bits(leftAt)] }
    package var valueCells: [Cell] { [.bits(seq), .text(counts.map(String.init).joined(separator: " "))] }

    /// Only the first change after a departure counts.
    package func merged(with previous: Self?) -> Self? { previous?.keyCells == keyCells ? nil : self }
}

extension SendCommand {
    /// The leader calls this for each change, because a member may leave before its entry is applied.
    package mutating func noteTotals(of message: Message) {
        guard change?.kind.tally is PollChange, let poll = message.details?.poll else { return }
        changeTerms { $0.formerTotals = poll.counts }
    }
}
