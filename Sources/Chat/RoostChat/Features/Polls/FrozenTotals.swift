package import RoostModel

/// The vote counts that a poll had when somebody left its conversation, or blocked the other member of a direct chat.
/// That user must not be shown newer counts, and the poll itself stores only the newest. The row is deleted with the
/// poll's message.
package struct FrozenTotals: MergedRow {
    package static let table = CheckedTable(
        75, "frozen_totals", key: ["conversation", "target", "left_at"], values: ["seq", "counts"])

    private let conversation: ConversationID
    private let target: UInt64
    /// The last seq that the most recently departed member may see. The row also serves members who left earlier and
    /// have no row of their own.
    private let leftAt: UInt64
    /// The seq of the change that has replaced these totals.
    private let seq: UInt64
    package let counts: [UInt32]

    /// Records the counts from before a change. Returns nil unless the change is of a poll that a former member can
    /// read.
    init?(before change: SendCommand, at row: MessageRow, in state: PartitionState) {
        guard let counts = change.terms?.formerTotals, let position = state.position(of: row.conversation) else {
            return nil
        }
        let members = state.conversations[position].members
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
        self.conversation = conversation
        target = try row.bits(1)
        leftAt = try row.bits(2)
        seq = try row.bits(3)
        counts = try row.text(4).split(separator: " ").compactMap { UInt32($0) }
    }

    package var keyCells: [Cell] { [.id(conversation), .bits(target), .bits(leftAt)] }
    package var valueCells: [Cell] { [.bits(seq), .text(counts.map(String.init).joined(separator: " "))] }

    /// Drops this row if `previous` has the same key, because only the first change after a departure has the counts
    /// that the former member saw.
    package func merged(with previous: Self?) -> Self? { previous?.keyCells == keyCells ? nil : self }
}

extension SendCommand {
    /// Stores a poll's current counts in a command that changes them. The leader calls this for every change, because a
    /// member may leave before the change's log entry is applied.
    package mutating func noteTotals(of message: Message) {
        guard change?.kind.tally is PollChange, let poll = message.details?.poll else { return }
        changeTerms { $0.formerTotals = poll.counts }
    }
}
