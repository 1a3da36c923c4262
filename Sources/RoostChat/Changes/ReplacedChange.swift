package import RoostCore
package import RoostModel

/// Remembers the answer to a change that has no event of its own, because another event has included or overridden it.
/// The row is deleted with its message.
package struct ReplacedChange: TableRow {
    package static let table = CheckedTable(
        70, "replaced_changes", key: ["conversation", "target", "user", "id"],
        values: ["content_hash", "seq", "sent_at"])

    private var conversation: ConversationID
    private var target: UInt64
    package private(set) var identity: ChangeIdentity
    /// The seq and the time are those of the event that has replaced it.
    private var seq: UInt64
    private var sentAt: Int64

    init(_ identity: ChangeIdentity, by event: MessageRow) {
        (conversation, target, self.identity) = (event.conversation, event.target, identity)
        (seq, sentAt) = (event.seq, event.sentAt)
    }

    package init(columns row: some StoredColumns, in conversation: ConversationID) throws {
        identity = try ChangeIdentity(user: UserID(row.uuid(2)), id: MessageID(row.uuid(3)), contentHash: row.bits(4))
        (self.conversation, target, seq, sentAt) = try (conversation, row.bits(1), row.bits(5), row.integer(6))
    }

    package var keyCells: [Cell] { [.id(conversation), .bits(target), .id(identity.key.user), .id(identity.key.id)] }
    package var valueCells: [Cell] { [.bits(identity.contentHash), .bits(seq), .integer(sentAt)] }

    /// The answer to a change that has this row's id.
    package func answer(to change: ChangeIdentity) -> CommandResult {
        change == identity ? .sent(conversation: conversation, seq: seq, sentAt: sentAt) : .rejected(.idReused)
    }
}

package protocol ReplacedChangeStore {
    /// Returns the rows of those among `keys` that have been replaced.
    func replacedChanges(
        among keys: Set<ChangeIdentity.Key>, partition: PartitionID, conversation: ConversationID, target: UInt64
    ) throws(StoreError) -> [ChangeIdentity.Key: ReplacedChange]
}

enum ChangesFeature: Feature {
    static let rows: [any TableRow.Type] = [ReplacedChange.self]
    static let extensions: [any MessageExtension.Type] = [ReplacedChangesExtension.self, EditsExtension.self]
}

private enum ReplacedChangesExtension: MessageExtension {
    static var tables: [(table: CheckedTable, column: String)] { [(ReplacedChange.table, "target")] }

    static func record(
        _ send: SendCommand, as row: MessageRow, in state: inout PartitionState, into output: inout ApplyOutput
    ) {
        for identity in send.terms?.replaced ?? [] { output.changes.append(.write(ReplacedChange(identity, by: row))) }
    }
}
