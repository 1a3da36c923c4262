package import RoostModel

/// Everything a partition's state machine needs to continue from `appliedIndex`.
package struct StateSnapshot: Sendable {
    package var appliedIndex: UInt64
    /// The newest HLC stamp in the log up to `appliedIndex`.
    package var lastStamp: Int64
    package var resident = ResidentTables()
    package var sendOrders: [SendOrderRow] = []
    package var accounts: [AccountRecord] = []
    package var devices: [DeviceRecord] = []
    package var footprints: [Footprint] = []
    package var conversations: [ConversationRow] = []
    package var members: [(conversation: ConversationID, member: MemberRow)] = []
    package var cursors: [CursorAdvance] = []
    package var deviceRows: [any DeviceRow] = []
    package var groupRows: [any GroupRow] = []
    /// These two stand in for accounts and conversations that are left in the tables.
    package var totals = StateTotals()
    package var cleanups: [UserID: AccountCleanup] = [:]

    package init(appliedIndex: UInt64 = 0, lastStamp: Int64 = 0) {
        (self.appliedIndex, self.lastStamp) = (appliedIndex, lastStamp)
    }
}

extension PartitionState {
    /// Everything in a fixed order, so that equal states have equal snapshots: by id, members and cursors by
    /// conversation first, sends by index. For tests and simulations: it reads all tables.
    package func snapshot() -> StateSnapshot {
        var snapshot = StateSnapshot(appliedIndex: appliedIndex, lastStamp: lastStamp)
        snapshot.resident = resident
        snapshot.sendOrders = sendOrders.rows
        snapshot.totals = StateTotals(accounts: accountCount, conversations: conversationCount, lastSentAt: lastSentAt)
        snapshot.cleanups = cleanups
        var request = source?.everything() ?? StateRequest()
        request.accounts.removeAll { users.peek($0) != nil }
        request.conversations.removeAll { conversations.peek($0) != nil }
        var rows = source?.rows(for: request) ?? StateRows()
        rows.accounts += zip(users.keys, users.values).map { ($0, $1) }
        rows.conversations = rows.conversations.map { ($0.id, $0.conversation.map(withoutDropped)) }
        rows.conversations += conversations.values.map { ($0.id, $0) }
        snapshot.add(rows)
        return snapshot
    }

    /// Rows in any order; of two with one key the first counts, and those without their conversation are left out.
    mutating func restore(_ snapshot: StateSnapshot) {
        if source == nil {
            restoreAccounts(snapshot)
            restoreConversations(snapshot)
        } else {
            (accountCount, conversationCount) = (snapshot.totals.accounts, snapshot.totals.conversations)
            lastSentAt = snapshot.totals.lastSentAt
            cleanups = snapshot.cleanups
        }
        sendOrders.restore(snapshot.sendOrders)
    }

    private mutating func restoreAccounts(_ snapshot: StateSnapshot) {
        for record in snapshot.accounts where account(record.user) == nil {
            self[user: record.user].record = record
            cleanups[record.user] = record.cleanup
            accountCount += 1
        }
        for record in snapshot.devices where place(of: record.device, of: record.user) == nil {
            let place = devices(of: record.user).lowerBound { $0.device < record.device }
            self[user: record.user].devices.insert(record, at: place)
        }
        for footprint in snapshot.footprints { self[user: footprint.user].footprint = footprint.partitions }
    }

    private mutating func restoreConversations(_ snapshot: StateSnapshot) {
        for row in snapshot.conversations where position(of: row.id) == nil {
            conversations.insert(ConversationState(row), for: row.id)
            conversationCount += 1
            self[quotaOf: row.creator].conversations += 1
            lastSentAt = max(lastSentAt, row.lastSentAt)
        }
        for row in snapshot.groupRows {
            if let position = position(of: row.conversation) { row.restore(into: &conversations[position]) }
        }
        for (id, row) in snapshot.members {
            guard let position = position(of: id), !conversations[position].members.isCurrentOrFormer(row.user) else {
                continue
            }
            conversations[position].restore(row)
            self[quotaOf: conversations[position].creator].members += 1
            noteMembership(of: row.user, at: position)
        }
        for cursor in snapshot.cursors {
            if let position = position(of: cursor.conversation) { conversations[position].restore(cursor) }
        }
        for row in snapshot.deviceRows {
            if let position = position(of: row.conversation) { conversations[position].restore(row) }
        }
    }
}

extension StateSnapshot: Equatable {
    /// Adds the accounts and conversations, sorted.
    package mutating func add(_ rows: StateRows) {
        for (user, account) in rows.accounts.sorted(by: { $0.user < $1.user }) {
            if let record = account.record { accounts.append(record) }
            devices += account.devices
            if !account.footprint.isEmpty { footprints.append(Footprint(of: user, account.footprint)) }
        }
        for conversation in rows.conversations.compactMap(\.conversation).sorted(by: { $0.id < $1.id }) {
            conversations.append(conversation.row)
            members += conversation.members.everyone.compactMap(conversation.members.row).map { (conversation.id, $0) }
            cursors += conversation.cursors.slots.map {
                CursorAdvance(user: $0.user, device: $0.device, conversation: conversation.id, seq: $0.seq)
            }
            deviceRows += conversation.deviceRows.sorted
            groupRows += conversation.access.rows(of: conversation.id)
            if let row = conversation.descriptionRow { groupRows.append(row) }
        }
    }

    package static func == (a: StateSnapshot, b: StateSnapshot) -> Bool {
        a.appliedIndex == b.appliedIndex && a.lastStamp == b.lastStamp && a.resident == b.resident
            && a.sendOrders == b.sendOrders && a.accounts == b.accounts && a.devices == b.devices
            && a.conversations == b.conversations && a.members.elementsEqual(b.members, by: ==)
            && a.cursors == b.cursors && a.deviceRows.elementsEqual(b.deviceRows) { $0.equals($1) }
            && a.totals == b.totals && a.cleanups == b.cleanups && a.footprints == b.footprints
            && a.groupRows.elementsEqual(b.groupRows) { $0.equals($1) }
    }
}
