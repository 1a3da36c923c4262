package import RoostModel

/// A row of the state tables that applying an entry changed. Written by every replica in its next storage batch,
/// together with the index it is as of.
package enum StateChange: Sendable, Equatable {
    /// Of any feature: see `write` and `delete`. The other cases are written by hand, because every message makes them
    /// or because they touch several tables.
    indirect case row(RowChange)
    indirect case account(AccountRecord)
    /// Not needed for a new event: the tables take a conversation's last seq and times from its newest `message`.
    indirect case conversation(ConversationRow)
    indirect case member(conversation: ConversationID, MemberRow)
    /// Points to the event, which is stored in the log at `index`.
    case message(MessageRow)
    /// A change to a message. Text that it replaces is stripped from the log.
    indirect case changed(ChangeRow)
    case cursor(CursorAdvance)
    /// Deletes these devices' cursors and `DeviceRow`s in all conversations.
    case cursorsDropped(DroppedDevices)
    case quota(UserID, Quota)
    /// Strips type and content of these messages from the log.
    case stripped(conversation: ConversationID, SeqRange)
    /// Replaces an entry with `Command.stripped(hash:)`, where retention would never reach it: that of a send that
    /// never became a message, for one.
    case entryStripped(index: UInt64, hash: UInt64)
    /// These messages' ids are no longer known. Their rows go, except the last, which marks the gap in the log.
    case idsForgotten(conversation: ConversationID, SeqRange)
    /// Rewrites these events' log entries without the name of their device.
    indirect case unsigned(UnsignCommand)
    case sendOrder(SendOrderRow)
    case sendOrderExpired(session: SessionID, conversation: ConversationID)
    /// A replica adds these rows when it writes the others. They differ between replicas.
    case journal([JournalRow])
}

extension StateChange {
    private enum Key: Hashable {
        case conversation(ConversationID)
        case member(ConversationID, UserID)
        case cursor(ConversationID, UserID, DeviceID)
        case sendOrder(ConversationID, SessionID)
        case account(UserID)
        case quota(UserID)
        case row(table: UInt64, [Cell])

        /// See `TableHash`.
        func _rawHashValue(seed: Int) -> Int {
            switch self {
            case .cursor(let conversation, let user, let device):
                return CursorKey(user: user, device: device, conversation: conversation)._rawHashValue(seed: seed)
            case .sendOrder(let id, let session): return id._rawHashValue(seed: session._rawHashValue(seed: seed))
            case .conversation(let id): return id._rawHashValue(seed: seed)
            case .member(let id, let user): return id._rawHashValue(seed: user._rawHashValue(seed: seed))
            case .account(let user), .quota(let user): return user._rawHashValue(seed: seed)
            case .row(let table, let cells): return cells._rawHashValue(seed: TableHash.of(table, seed: seed))
            }
        }
    }

    /// Keeps only the last version of each row, so that a busy sender's rows are written once per batch, not once per
    /// message.
    package static func coalesced(_ changes: [StateChange]) -> [StateChange] {
        var kept: [StateChange] = []
        var seen: Set<Key> = []
        // Most rows repeat the last one of their kind, which is cheaper to find out than their key.
        var lastOrder: SendOrderRow?
        var lastCursor: CursorAdvance?
        for change in changes.reversed() {
            switch change {
            case .message:
                kept.append(change)
                continue
            case .sendOrder(let row):
                if row.session == lastOrder?.session, row.conversation == lastOrder?.conversation { continue }
                lastOrder = row
            case .cursor(var cursor):
                cursor.seq = 0
                if cursor == lastCursor { continue }
                lastCursor = cursor
            // The writer finds the cursors through the members' rows, so those must not move past it.
            case .cursorsDropped: (seen, lastOrder, lastCursor) = ([], nil, nil)
            default: break
            }
            if let key: Key = change.replaceableKey, !seen.insert(key).inserted { continue }
            kept.append(change)
        }
        kept.reverse()
        return kept
    }

    /// Whether this is a row that every plain message, acknowledgement or push makes. Those are written late: the log
    /// has them already. All others, deletions above all, are written at once.
    package var isRoutine: Bool {
        switch self {
        case .message(let row): row.target == 0
        case .conversation, .sendOrder, .sendOrderExpired, .cursor: true
        case .row(let change): !change.isDeletion && type(of: change.row).isRoutine
        default: false
        }
    }

    /// Nil if every version of a row is written.
    private var replaceableKey: Key? {
        switch self {
        case .account(let record): .account(record.user)
        case .conversation(let row): .conversation(row.id)
        case .member(let conversation, let row): .member(conversation, row.user)
        case .cursor(let cursor): .cursor(cursor.conversation, cursor.user, cursor.device)
        case .sendOrder(let row): .sendOrder(row.conversation, row.session)
        case .sendOrderExpired(let session, let conversation): .sendOrder(conversation, session)
        case .quota(let user, _): .quota(user)
        // A push mark changes too seldom to be worth the search.
        case .row(let change):
            isRoutine || change.isMerged ? nil : .row(table: change.table.number, change.row.keyCells)
        case .message, .changed, .cursorsDropped, .stripped, .entryStripped, .idsForgotten, .unsigned, .journal: nil
        }
    }
}
