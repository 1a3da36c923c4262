internal import RoostCore
internal import RoostModel

extension StateChange {
    private enum Key: Hashable {
        case conversation(ConversationID)
        case member(ConversationID, UserID)
        case cursor(ConversationID, UserID, DeviceID)
        case feed(String)
        case pushMark(PushTarget)
        case sendOrder(ConversationID, SessionID)
        case account(UserID)
        case quota(UserID)
        case device(UserID, DeviceID)
        case call(RaftPeer, UInt64)
        case file(FileID)
        case apiKeys
        case signingKey(String)
        case report(ConversationID, UInt64, UserID)
        case receiptsHidden(UserID)
    }

    /// Keeps only the last version of each row, so that a busy conversation's row is written once per batch, not once
    /// per message.
    package static func coalesced(_ changes: [StateChange]) -> [StateChange] {
        var kept: [StateChange] = []
        kept.reserveCapacity(changes.count)
        var seen: Set<Key> = []
        seen.reserveCapacity(changes.count)
        for change in changes.reversed() {
            // The writer finds the cursors through the members' rows, so those must not move past it.
            if case .cursorsDropped = change { seen = [] }
            if let key = change.replaceableKey, !seen.insert(key).inserted { continue }
            kept.append(change)
        }
        kept.reverse()
        return kept
    }

    /// Whether this is a row that every plain message or acknowledgement makes. Those are written late: the log has
    /// them already. All others, deletions above all, are written at once.
    package var isRoutine: Bool {
        switch self {
        case .message(let row): row.target == 0
        case .conversation, .sendOrder, .sendOrderExpired, .cursor: true
        default: false
        }
    }

    /// Nil if a row is written only once.
    private var replaceableKey: Key? {
        switch self {
        case .account(let record): .account(record.user)
        case .conversation(let row): .conversation(row.id)
        case .member(let conversation, let row): .member(conversation, row.user)
        case .cursor(let cursor): .cursor(cursor.conversation, cursor.user, cursor.device)
        case .feed(let cursor): .feed(cursor.name)
        case .sendOrder(let row): .sendOrder(row.conversation, row.session)
        case .sendOrderExpired(let session, let conversation): .sendOrder(conversation, session)
        case .quota(let user, _): .quota(user)
        case .pushMark(let mark): .pushMark(mark.target)
        case .pushSetup, .cursorsDropped: nil
        case .device(let record): .device(record.user, record.device)
        case .deviceForgotten(let user, let device): .device(user, device)
        case .call(let row): .call(row.caller, row.id)
        case .callForgotten(let caller, let id): .call(caller, id)
        case .file(let record): .file(record.id)
        case .fileForgotten(let id): .file(id)
        case .apiKeys: .apiKeys
        case .signingKey(let key): .signingKey(key.id)
        case .signingKeyRemoved(let id): .signingKey(id)
        case .report(let report), .reportClosed(let report):
            .report(report.conversation, report.seq, report.reporter)
        case .receiptsHidden(let user, _): .receiptsHidden(user)
        case .message, .changed, .ring, .stripped, .sendStripped, .announcementStripped, .idsForgotten: nil
        }
    }
}
