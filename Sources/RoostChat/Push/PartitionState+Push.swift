package import RoostModel
internal import RoostProtocol

/// Push subscriptions live with their devices, in the user's partition. Marks live with their conversations.
extension PartitionState {
    // MARK: Subscriptions

    /// Nil if none of the user's devices has subscribed.
    package func pushRecipient(_ user: UserID) -> PushRecipient? {
        let subscribed = devices(of: user).compactMap { record in
            record.push.map { PushRecipient.Device(record.device, $0) }
        }
        guard !subscribed.isEmpty, let account = self[user: user].record else { return nil }
        return PushRecipient(user: user, blocked: account.blocked, devices: subscribed)
    }

    // MARK: Marks

    package func pushMark(_ target: PushTarget) -> PushMark {
        firstMark(of: target.user, in: target.conversation) { $0.target == target } ?? PushMark(target)
    }

    private func firstMark(of user: UserID, in id: ConversationID, where matches: (PushMark) -> Bool) -> PushMark? {
        guard let position = position(of: id) else { return nil }
        let rows = conversations[position].deviceRows
        return rows.first(of: user, where: matches)
    }

    /// Whether a device of the user still shows a message of the conversation that they have read.
    package func needsClearing(_ user: UserID, in conversation: ConversationID) -> Bool {
        firstMark(of: user, in: conversation) { $0.needsClearing(read: cursor(user, .reader, conversation) ?? 0) }
            != nil
    }

    // MARK: What may be owed

    /// Of the next `limit` members, those who have something unread or a notification to take back, sorted. `last` is
    /// where to continue, or nil at the end.
    package func pushCandidates(
        in conversation: ConversationID, after user: UserID?, limit: Int
    ) -> (users: [UserID], last: UserID?) {
        guard let head = lastSeq(of: conversation) else { return ([], nil) }
        var page: [UserID] = []
        let last = visitMembers(of: conversation, after: user) {
            page.append($0)
            return page.count < limit
        }
        let users = page.filter {
            changesEnd(for: $0, in: conversation) == .max
                && (cursor($0, .reader, conversation) ?? 0 < head || needsClearing($0, in: conversation))
        }
        return (users, last)
    }

    /// Cached conversations in which a former leader may have left something undone, latest activity first.
    package func conversationsToPush(activeSince stamp: Int64) -> [ConversationID] {
        let found = conversations.values.filter { conversation in
            conversation.activeAt >= stamp || conversation.deviceRows.userCount > limits.rowsAtOnce
                || conversation.deviceRows.users.contains { needsClearing($0, in: conversation.id) }
        }
        return found.map { ConversationPlace(activeAt: $0.activeAt, conversation: $0.id) }.sorted().map(\.conversation)
    }

    /// Microseconds since 1970.
    package func mutedUntil(_ user: UserID, in conversation: ConversationID) -> Int64 {
        viewing(conversation, as: user) { $0.members.settings(of: user).mutedUntil } ?? 0
    }

    /// What a member can see above their read mark. What they missed before they came back is not unread.
    package func unreadRange(of user: UserID, in conversation: ConversationID) -> SeqRange? {
        guard let membership = readableRanges(user, conversation).last, membership.through == nil else { return nil }
        let read = cursor(user, .reader, conversation) ?? 0
        return readable(user, conversation, after: max(membership.after, read)).last
    }

    /// Of the `limit` conversations with the latest activity, those that count for the user's badge.
    package func unreadRanges(of user: UserID, unmutedAt now: Int64, limit: Int) -> [(ConversationID, SeqRange)] {
        conversations(of: user, limit: limit).map(\.conversation).compactMap { id in
            mutedUntil(user, in: id) > now ? nil : unreadRange(of: user, in: id).map { (id, $0) }
        }
    }
}
