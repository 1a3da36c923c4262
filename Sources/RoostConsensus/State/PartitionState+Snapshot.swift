internal import RoostModel
internal import RoostProtocol

extension PartitionState {
    /// Everything in a fixed order, so that equal states have equal snapshots: by id, members and cursors by
    /// conversation first, sends by index.
    package func snapshot() -> StateSnapshot {
        let byID = conversations.indices.sorted { conversations[$0].id < conversations[$1].id }
        return StateSnapshot(
            appliedIndex: appliedIndex,
            accounts: accounts,
            devices: devicesByUser.keys.sorted().flatMap { devices(of: $0) },
            files: files.records,
            pushSetup: pushSetup,
            pushMarks: pushMarks.all.sorted { $0.target < $1.target },
            conversations: byID.map { conversations[$0].row },
            members: byID.flatMap { position in
                let conversation = conversations[position]
                return conversation.members.everyone.compactMap { user in
                    conversation.members.row(of: user).map { (conversation.id, $0) }
                }
            },
            cursors: byID.flatMap { cursors(at: $0) },
            feeds: feeds.values.sorted { $0.name < $1.name },
            sendOrders: sendOrders.rows,
            calls: calls.rows,
            apiKeys: apiKeys,
            signingKeys: keys,
            ring: ring,
            reports: reports,
            hidingReceipts: hidingReceipts.sorted(),
            lastStamp: lastStamp)
    }

    /// Rows in any order; of two with one key the first counts, and those without their conversation are left out.
    mutating func restore(_ snapshot: StateSnapshot) {
        for record in snapshot.accounts where accountsByUser[record.user] == nil {
            accountsByUser[record.user] = record
            cleanups[record.user] = record.cleanup
        }
        for record in snapshot.devices {
            let position = devicesByUser[record.user, default: []].lowerBound { $0.device < record.device }
            let present = devicesByUser[record.user, default: []]
            if position < present.count && present[position].device == record.device { continue }
            devicesByUser[record.user, default: []].insert(record, at: position)
        }
        for key in snapshot.signingKeys where !keys.contains(where: { $0.id == key.id }) {
            keys.insert(key, at: keys.lowerBound { $0.id < key.id })
        }
        apiKeys = snapshot.apiKeys
        ring = snapshot.ring
        reports = snapshot.reports.sorted(by: Self.isReportedBefore)
        hidingReceipts = Set(snapshot.hidingReceipts)
        conversations.reserveCapacity(snapshot.conversations.count)
        activity.reserveCapacity(snapshot.conversations.count)
        positions.reserveCapacity(snapshot.conversations.count)
        for row in snapshot.conversations where positions[row.id] == nil {
            _ = add(row)
            lastSentAt = max(lastSentAt, row.lastSentAt)
        }
        for (id, row) in snapshot.members {
            guard let position = position(of: id), !conversations[position].members.isCurrentOrFormer(row.user) else {
                continue
            }
            conversations[position].members.restore(row)
            created[conversations[position].creator, default: (0, 0)].members += 1
            memberships[row.user, default: Memberships()].join(position)
            if !row.isCurrent { memberships[row.user]?.leave(position) }
        }
        for cursor in snapshot.cursors {
            guard let position = position(of: cursor.conversation) else { continue }
            let device = deviceNames.intern(cursor.device)
            _ = conversations[position].cursors.advance(user: cursor.user, device: device, to: cursor.seq)
        }
        files = FileTable(snapshot.files)
        pushSetup = snapshot.pushSetup
        for mark in snapshot.pushMarks { pushMarks.merge(mark) }
        sendOrders.restore(snapshot.sendOrders)
        calls.restore(snapshot.calls)
        feeds = Dictionary(snapshot.feeds.map { ($0.name, $0) }) { first, _ in first }
    }
}

extension StateSnapshot: Equatable {
    package static func == (a: StateSnapshot, b: StateSnapshot) -> Bool {
        a.appliedIndex == b.appliedIndex && a.lastStamp == b.lastStamp && a.accounts == b.accounts
            && a.devices == b.devices && a.files == b.files && a.conversations == b.conversations
            && a.apiKeys == b.apiKeys
            && a.pushSetup == b.pushSetup && a.pushMarks == b.pushMarks
            && a.members.elementsEqual(b.members, by: ==) && a.cursors == b.cursors && a.sendOrders == b.sendOrders
            && a.calls == b.calls && a.signingKeys == b.signingKeys && a.ring == b.ring && a.feeds == b.feeds
            && a.reports == b.reports && a.hidingReceipts == b.hidingReceipts
    }
}
