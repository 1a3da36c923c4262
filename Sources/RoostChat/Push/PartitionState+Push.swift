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
        position(of: target.conversation).map { conversations[$0].pushMark(target) } ?? PushMark(target)
    }

    /// Whether a device of the user still shows a message of the conversation that they have read.
    package func needsClearing(_ user: UserID, in conversation: ConversationID) -> Bool {
        position(of: conversation).map { conversations[$0].needsClearing(user) } ?? false
    }

    // MARK: What may be owed

    /// Of the next `limit` members, those who have something unread or a notification to take back, sorted. `last` is
    /// where to continue, or nil at the end.
    package func pushCandidates(
        in conversation: ConversationID, after user: UserID?, limit: Int
    ) -> (users: [UserID], last: UserID?) {
        guard let state = position(of: conversation).map({ conversations[$0] }) else { return ([], nil) }
        var page: [UserID] = []
        let last = visitMembers(of: conversation, after: user) {
            page.append($0)
            return page.count < limit
        }
        let users = page.filter {
            state.members.changesEnd(for: $0) == .max
                && (state.readMark(of: $0) < state.lastSeq || state.needsClearing($0))
        }
        return (users, last)
    }

    /// Cached conversations in which a former leader may have left something undone, latest activity first.
    package func conversationsToPush(activeSince stamp: Int64) -> [ConversationID] {
        let found = conversations.values.filter { conversation in
            conversation.activeAt >= stamp || conversation.deviceRows.userCount > limits.rowsAtOnce
                || conversation.deviceRows.users.contains(where: conversation.needsClearing)
        }
        return found.map { ConversationPlace(activeAt: $0.activeAt, conversation: $0.id) }.sorted().map(\.conversation)
    }

    /// Of the `limit` conversations with the latest activity, those that count for the user's badge.
    /// - Parameter now: microseconds since 1970.
    package func unreadRanges(
        of user: UserID, unmutedAt now: Int64, limit: Int
    ) -> [(conversation: ConversationID, range: SeqRange, hidden: [UInt64])] {
        conversations(of: user, limit: limit).compactMap { place in
            viewing(place.conversation, as: user) { conversation in
                let settings = conversation.members.settings(of: user)
                guard settings.mutedUntil <= now else { return nil }
                return conversation.unreadRange(of: user).map { (conversation.id, $0, settings.hidden) }
            }
        }
    }
}

extension ConversationState {
    func pushMark(_ target: PushTarget) -> PushMark {
        deviceRows.first(of: target.user) { (mark: PushMark) in mark.device == target.device } ?? PushMark(target)
    }

    func readMark(of user: UserID) -> UInt64 { cursors.seq(user: user, device: .reader) ?? 0 }

    func needsClearing(_ user: UserID) -> Bool {
        deviceRows.first(of: user) { (mark: PushMark) in mark.needsClearing(read: readMark(of: user)) } != nil
    }

    /// What a member can see above their read mark. What they missed before they came back is not unread.
    func unreadRange(of user: UserID) -> SeqRange? {
        guard let membership = members.ranges(of: user).last, membership.through == nil else { return nil }
        return readable(by: user, after: max(membership.after, readMark(of: user))).last
    }
}
