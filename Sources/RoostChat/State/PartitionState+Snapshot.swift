internal import RoostModel

extension PartitionState {
    /// Everything in a fixed order, so that equal states have equal snapshots: by id, members and cursors by
    /// conversation first, sends by index. For tests and simulations: it reads all tables.
    package func snapshot() -> StateSnapshot {
        var snapshot = StateSnapshot(
            appliedIndex: appliedIndex,
            files: files.records,
            pushSetup: pushSetup,
            feeds: feeds.values.sorted { $0.name < $1.name },
            sendOrders: sendOrders.rows,
            calls: calls.rows,
            apiKeys: apiKeys,
            signingKeys: keys,
            ring: ring,
            reports: reports,
            hidingReceipts: hidingReceipts.sorted(),
            lastStamp: lastStamp)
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
        for key in snapshot.signingKeys where !keys.contains(where: { $0.id == key.id }) {
            keys.insert(key, at: keys.lowerBound { $0.id < key.id })
        }
        apiKeys = snapshot.apiKeys
        ring = snapshot.ring
        reports = snapshot.reports.sorted(by: Self.isReportedBefore)
        hidingReceipts = Set(snapshot.hidingReceipts)
        files = FileTable(snapshot.files)
        pushSetup = snapshot.pushSetup
        sendOrders.restore(snapshot.sendOrders)
        calls.restore(snapshot.calls)
        feeds = Dictionary(snapshot.feeds.map { ($0.name, $0) }) { first, _ in first }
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
    }

    private mutating func restoreConversations(_ snapshot: StateSnapshot) {
        for row in snapshot.conversations where position(of: row.id) == nil {
            conversations.insert(ConversationState(row), for: row.id)
            conversationCount += 1
            self[quotaOf: row.creator].conversations += 1
            lastSentAt = max(lastSentAt, row.lastSentAt)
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
        for mark in snapshot.pushMarks {
            if let position = position(of: mark.target.conversation) { conversations[position].merge(mark) }
        }
    }
}

extension StateSnapshot: Equatable {
    /// Adds the accounts and conversations, sorted.
    package mutating func add(_ rows: StateRows) {
        for (_, account) in rows.accounts.sorted(by: { $0.user < $1.user }) {
            if let record = account.record { accounts.append(record) }
            devices += account.devices
        }
        for conversation in rows.conversations.compactMap(\.conversation).sorted(by: { $0.id < $1.id }) {
            conversations.append(conversation.row)
            members += conversation.members.everyone.compactMap(conversation.members.row).map { (conversation.id, $0) }
            cursors += conversation.cursors.slots.map {
                CursorAdvance(user: $0.user, device: $0.device, conversation: conversation.id, seq: $0.seq)
            }
            pushMarks += conversation.pushMarks.values.joined().sorted { $0.target < $1.target }
        }
    }

    package static func == (a: StateSnapshot, b: StateSnapshot) -> Bool {
        a.appliedIndex == b.appliedIndex && a.lastStamp == b.lastStamp && a.accounts == b.accounts
            && a.devices == b.devices && a.files == b.files && a.conversations == b.conversations
            && a.apiKeys == b.apiKeys && a.totals == b.totals && a.cleanups == b.cleanups
            && a.pushSetup == b.pushSetup && a.pushMarks == b.pushMarks
            && a.members.elementsEqual(b.members, by: ==) && a.cursors == b.cursors && a.sendOrders == b.sendOrders
            && a.calls == b.calls && a.signingKeys == b.signingKeys && a.ring == b.ring && a.feeds == b.feeds
            && a.reports == b.reports && a.hidingReceipts == b.hidingReceipts
    }
}
