package import RoostCore
package import RoostModel
package import RoostProtocol

/// Records whether a user hides their read receipts. The command is sent to every partition, because any may hold the
/// user's conversations.
package struct HideReceiptsCommand: Sendable, Equatable, StoredCommand, WireRecord {
    package var partition: PartitionID
    package var user: UserID
    package var isHidden: Bool
    package init(_ user: UserID, _ isHidden: Bool, in partition: PartitionID) {
        self.partition = partition
        self.user = user
        self.isHidden = isHidden
    }

    package static let tag = CommandTag(26, "hideReceipts")
    package static var needsIdentity: Bool { true }
    package var home: HomePartition { .at(partition) }
    package static var fields: some WireFields<Self> {
        FieldList({ ($0.partition, $0.user, $0.isHidden) }) { Self($1, $2, in: $0) }
    }

    package func apply(to state: inout PartitionState, stamp: Int64, into output: inout ApplyOutput) -> CommandResult {
        guard isHidden != state.hidesReceipts(user) else { return .done }
        let conversations = state.touchConversations(of: user, cause: .profile)
        if isHidden {
            state.resident[ReceiptsHidden.self].write(ReceiptsHidden(user: user), into: &output)
        } else {
            state.resident[ReceiptsHidden.self].delete(ReceiptsHidden(user: user), into: &output)
            for id in conversations { state.journal.noteMarks(in: id) }
            state.news.note(MemberChange(user: user, part: .receipts), in: conversations, at: state.appliedIndex)
        }
        return .done
    }
}

/// A row for a user who hides how far they have read, whether they have conversations in this partition or not.
struct ReceiptsHidden: SortedRow {
    var user: UserID

    static let table = CheckedTable(25, "receipts_hidden", key: ["partition", "user"])
    var keyCells: [Cell] { [.id(user)] }
    var valueCells: [Cell] { [] }
    func precedes(_ other: Self) -> Bool { user < other.user }
}

extension ReceiptsHidden {
    init(columns row: some StoredColumns) throws { user = UserID(try row.uuid(1)) }
}

/// The rules for showing read receipts. Users who hide their own do not see other people's.
extension PartitionState {
    package func hidesReceipts(_ user: UserID) -> Bool {
        resident[ReceiptsHidden.self].contains(ReceiptsHidden(user: user))
    }

    /// Returns how far the given members or former members have received and read the conversation.
    /// - Parameter viewer: the user who is shown the marks, or nil for any user who does not hide their own receipts.
    package func marks(of conversation: ConversationID, _ users: [UserID], for viewer: UserID? = nil) -> [MemberMark] {
        guard let position = position(of: conversation) else { return [] }
        return users.map { user in
            var mark = conversations[position].shownMark(of: user)
            // Only a direct conversation's marks list the seqs that were never sent to the member. In a group, those
            // change only when its members do, and then the whole conversation is sent again.
            if conversations[position].isDirect { mark.missed = conversations[position].missed(by: user) }
            if isHidden(user, from: viewer) { mark.read = 0 }
            return mark
        }
    }

    func shown(_ conversation: ConversationState, to viewer: UserID?) -> ConversationSnapshot {
        var snapshot = conversation.snapshot(for: viewer)
        snapshot.members = shown(snapshot.members, to: viewer)
        return snapshot
    }

    func shown(_ members: [MemberSnapshot], to viewer: UserID?) -> [MemberSnapshot] {
        guard !resident[ReceiptsHidden.self].rows.isEmpty else { return members }
        return members.map { member in
            var member = member
            if isHidden(member.user, from: viewer) { member.read = 0 }
            return member
        }
    }

    private func isHidden(_ user: UserID, from viewer: UserID?) -> Bool {
        user != viewer && (hidesReceipts(user) || viewer.map(hidesReceipts) ?? false)
    }
}
