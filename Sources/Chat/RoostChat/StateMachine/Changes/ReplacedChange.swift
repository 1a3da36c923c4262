package import RoostCore
package import RoostModel

/// Remembers the result of a change of a message that has no event of its own, because another event has included or
/// overridden it. If the change is repeated, it gets that result and has no effect. The row is deleted with its
/// message.
package struct ReplacedChange: TableRow {
    package static let table = CheckedTable(
        70, "replaced_changes", key: ["conversation", "target", "user", "id"],
        values: ["content_hash", "seq", "sent_at"])

    package let identity: ChangeIdentity
    /// The event that has included or overridden the change.
    private let event: ChangeEvent

    init(_ identity: ChangeIdentity, by event: ChangeEvent) {
        self.identity = identity
        self.event = event
    }

    package init(columns row: some StoredColumns, in conversation: ConversationID) throws {
        identity = try ChangeIdentity(user: UserID(row.uuid(2)), id: MessageID(row.uuid(3)), contentHash: row.bits(4))
        event = try ChangeEvent(
            conversation: conversation, target: row.bits(1), seq: row.bits(5), sentAt: row.integer(6))
    }

    package var keyCells: [Cell] {
        [.id(event.conversation), .bits(event.target), .id(identity.key.user), .id(identity.key.id)]
    }
    package var valueCells: [Cell] { [.bits(identity.contentHash), .bits(event.seq), .integer(event.sentAt)] }

    /// Returns the result for a change that has this row's id. It is a refusal if the id is reused for other content.
    package func answer(to change: ChangeIdentity) -> CommandResult {
        change == identity ? event.result : .rejected(.idReused)
    }
}

/// An event that has changed the message `target`.
struct ChangeEvent: Sendable, Equatable, WireRecord {
    var conversation: ConversationID
    var target: UInt64
    var seq: UInt64
    var sentAt: Int64

    var result: CommandResult { .sent(conversation: conversation, seq: seq, sentAt: sentAt) }

    static var fields: some WireFields<Self> {
        FieldList({ ($0.conversation, $0.target, $0.seq, $0.sentAt) }, Self.init)
    }
}

/// Accepts changes that an earlier event has already overridden, and records them, so that a repetition has no effect
/// either.
struct OverrideChangesCommand: Sendable, Equatable, StoredCommand, WireRecord {
    var changes: [ChangeIdentity]
    var event: ChangeEvent

    static let tag = CommandTag(101, "overrideChanges")
    var home: HomePartition { .of(event.conversation) }
    var conversations: [ConversationID] { [event.conversation] }
    static var fields: some WireFields<Self> { FieldList({ ($0.changes, $0.event) }, Self.init) }

    func apply(to state: inout PartitionState, stamp: Int64, into output: inout ApplyOutput) -> CommandResult {
        guard state.position(of: event.conversation) != nil else {
            return .rejected(.noConversation(event.conversation))
        }
        for change in changes { output.changes.append(.write(ReplacedChange(change, by: event))) }
        return event.result
    }
}

package protocol ReplacedChangeStore {
    /// Returns the rows of those changes in `keys` that another event has included or overridden.
    func replacedChanges(
        among keys: Set<ChangeIdentity.Key>, partition: PartitionID, conversation: ConversationID, target: UInt64
    ) throws(StoreError) -> [ChangeIdentity.Key: ReplacedChange]
    /// Returns when each of these users made their current edit, reaction, vote or pin of the message, depending on
    /// `kind`.
    func choiceTimes(
        of users: Set<UserID>, kind: MessageChange.Kind, partition: PartitionID, conversation: ConversationID,
        target: UInt64
    ) throws(StoreError) -> [UserID: StoredChoiceTime]
}

/// Lists the command and the tables that keep late and repeated changes of messages from undoing newer ones.
enum ChangesFeature: Feature {
    static let commands: [any StoredCommand.Type] = [OverrideChangesCommand.self]
    static let tables: [CheckedTable] = [StoredChoiceTime.table]
    static let rows: [any TableRow.Type] = [ReplacedChange.self]
    static let extensions: [any MessageExtension.Type] = [ReplacedChangesExtension.self, EditsExtension.self]
}

private enum ReplacedChangesExtension: MessageExtension {
    static var tables: [(table: CheckedTable, column: String)] {
        [(ReplacedChange.table, "target"), (StoredChoiceTime.table, "target")]
    }

    static func record(
        _ send: SendCommand, as row: MessageRow, in state: inout PartitionState, into output: inout ApplyOutput
    ) {
        guard let terms = send.terms, let kind = send.change?.kind else { return }
        let event = ChangeEvent(conversation: row.conversation, target: row.target, seq: row.seq, sentAt: row.sentAt)
        for identity in terms.replaced { output.changes.append(.write(ReplacedChange(identity, by: event))) }
        for time in terms.times { output.changes.append(.write(StoredChoiceTime(time, of: kind, in: event))) }
    }
}
