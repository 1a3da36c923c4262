import RoostChat
import RoostCore
import RoostModel

/// The state tables as a database would hold them: the last row of each key.
struct StateTables {
    private var accounts: [UserID: AccountRecord] = [:]
    private var conversations: [ConversationID: ConversationRow] = [:]
    private var newest: [ConversationID: MessageRow] = [:]
    private var members: [String: (conversation: ConversationID, member: MemberRow)] = [:]
    private var cursors: [String: CursorAdvance] = [:]
    private var sendOrders: [String: SendOrderRow] = [:]
    /// By the table's name and the key.
    private var rows: [[Cell]: any TableRow] = [:]

    init(_ changes: [StateChange]) {
        for change in changes {
            switch change {
            case .row(let change):
                rows[[.text(change.table.name)] + change.row.keyCells] = change.isDeletion ? nil : change.row
            case .account(let row): accounts[row.user] = row
            case .cursorsDropped(let dropped):
                cursors = cursors.filter { !dropped.contains($1.device, of: $1.user) }
                rows = rows.filter { _, row in
                    (row as? any DeviceRow).map { dropped.contains($0.device, of: $0.user) } != true
                }
            case .conversation(let row): conversations[row.id] = row
            case .member(let conversation, let row): members["\(conversation) \(row.user)"] = (conversation, row)
            case .message(let row): newest[row.conversation] = row
            case .changed, .stripped, .entryStripped, .idsForgotten, .unsigned, .quota, .journal: break
            case .cursor(let row): cursors["\(row.conversation) \(row.user) \(row.device)"] = row
            case .sendOrder(let row): sendOrders["\(row.session) \(row.conversation)"] = row
            case .sendOrderExpired(let session, let conversation): sendOrders["\(session) \(conversation)"] = nil
            }
        }
    }

    /// In no order: restoring must not depend on one.
    func snapshot(appliedIndex: UInt64, lastStamp: Int64) -> StateSnapshot {
        var snapshot = StateSnapshot(appliedIndex: appliedIndex, lastStamp: lastStamp)
        snapshot.accounts = Array(accounts.values)
        snapshot.devices = rows.values.compactMap { $0 as? DeviceRecord }
        snapshot.conversations = conversations.values.map { stored in
            guard let event = newest[stored.id] else { return stored }
            var row = stored
            (row.lastSeq, row.lastSentAt, row.lastNumber) = (event.seq, event.sentAt, event.number)
            row.lastMessageAt = event.target == 0 ? event.sentAt : event.lastMessageAt
            return row
        }
        snapshot.members = Array(members.values)
        snapshot.cursors = Array(cursors.values)
        snapshot.sendOrders = Array(sendOrders.values)
        snapshot.deviceRows = rows.values.compactMap { $0 as? any DeviceRow }
        func restore<Row: ResidentRow>(_ kind: Row.Type) {
            snapshot.resident.restore(rows.values.compactMap { $0 as? Row })
        }
        for case let kind as any ResidentRow.Type in Features.rows { restore(kind) }
        return snapshot
    }
}
