internal import RoostCore
package import RoostModel
internal import RoostProtocol

extension PartitionState {
    /// Nil if there is no such conversation.
    package func pushState(of conversation: ConversationID) -> PushState? {
        position(of: conversation).map { PushState(state: conversations[$0], limits: limits) }
    }
}

extension PushRecipient {
    /// Nil if none of the user's devices has subscribed.
    package init?(_ user: UserID, in replica: ReplicaView) {
        let records: [DeviceRecord] = replica.state.devices(of: user).filter { $0.push != nil }
        guard !records.isEmpty, let account = replica.state.account(user) else { return nil }
        var subscribed: [Device] = records.compactMap { record in
            let pushes = replica.signIns.pushes(to: record, of: account, at: replica.time)
            guard var subscription = record.push, pushes != .none else { return nil }
            subscription.terms = PushTerms(
                level: account.quiet.level, isAnonymous: pushes == .anonymous,
                key: record.tokens.recent.last?.origin.key)
            return Device(record.device, subscription)
        }
        guard !subscribed.isEmpty else { return nil }
        // The marks pass what comes meanwhile, so the morning brings no flood.
        if replica.isQuiet(account) {
            for place in subscribed.indices { subscribed[place].subscription.since = PushSubscription.never }
        }
        self.init(user: user, blocked: account.blocked, devices: subscribed)
    }
}

/// What push knows of one conversation. Marks live with their conversations, and subscriptions with their devices, in the
/// user's partition.
package struct PushState {
    let state: ConversationState
    let limits: StateLimits

    package func mark(of target: PushTarget) -> PushMark { state.pushMark(target) }

    /// Whether any device may show something of the conversation.
    var mayBeShown: Bool {
        state.deviceRows.userCount > limits.rowsAtOnce || state.deviceRows.users.contains(where: state.isShown)
    }

    /// Looks at the next `limit` members, and returns in order those who have something unread or whose devices show
    /// something. Former members are included for the latter. `last` is where to continue, or nil at the end.
    package func candidates(after user: UserID?, limit: Int) -> (users: [UserID], last: UserID?) {
        var users: [UserID] = []
        var room = limit * Self.formerMembersAPlace
        let last = state.members.visit(since: state.deviceRows.userCount > 0 ? 0 : .max, after: user) {
            let isMember = state.members.isCurrent($0)
            let isBehind =
                isMember && state.members.changesEnd(for: $0) == .max && state.mayHaveUnread(for: $0)
            let isCandidate = isBehind || state.isShown(to: $0)
            if isCandidate { users.append($0) }
            room -= isMember || isCandidate ? Self.formerMembersAPlace : 1
            return room > 0
        }
        return (users, last)
    }

    /// Passing over a former member is cheap, so this many of them take the place of one member in a page.
    private static let formerMembersAPlace: Int = 16
}

extension PushDuty {
    /// Cached conversations in which a former leader may have left something undone, latest activity first.
    static func conversations(in state: PartitionState, activeSince stamp: Int64) -> [ConversationID] {
        let found = state.conversations.values.filter { conversation in
            max(conversation.activeAt, conversation.lastSentAt) >= stamp
                || conversation.deviceRows.userCount > state.limits.rowsAtOnce
                || conversation.deviceRows.users.contains { conversation.correctionDelay(for: $0) != nil }
        }
        return found.map { ConversationPlace(activeAt: $0.activeAt, conversation: $0.id) }.sorted().map(\.conversation)
    }
}

extension MemberSettings {
    /// The SDKs sum up their total of unread messages by the same rule.
    func countsInBadge(at now: Int64) -> Bool { mutedUntil <= now && !isArchived }
}

extension ConversationState {
    func pushMark(_ target: PushTarget) -> PushMark {
        deviceRows.first(of: target.user) { (mark: PushMark) in mark.device == target.device } ?? PushMark(target)
    }

    func mayCountInBadge(of user: UserID, at time: Int64) -> Bool {
        mayHaveUnread(for: user) && members.isCurrent(user) && members.settings(of: user).countsInBadge(at: time)
    }

    func readMark(of user: UserID) -> UInt64 { cursors.seq(user: user, device: .reader) ?? 0 }

    func isShown(to user: UserID) -> Bool {
        deviceRows.first(of: user) { (mark: PushMark) in mark.isShowing } != nil || isLineShown(to: user)
    }

    /// No message up to this seq may have a notification: the user has read it, cannot see it, or has left or blocked.
    /// - Parameter read: stands in for their read mark.
    func notifiedAfter(of user: UserID, read: UInt64? = nil) -> UInt64 {
        members.changesEnd(for: user) == .max ? unreadRange(of: user, read: read)?.after ?? lastSeq : lastSeq
    }

    /// A notification that must go is taken back at once. All else waits, so that a run of changes makes one push.
    func correctionDelay(for user: UserID) -> Int64? {
        guard isShown(to: user) else { return nil }
        let (after, isMuted) = (notifiedAfter(of: user), members.settings(of: user).mutedUntil > lastSentAt)
        func isAnyShowing(where matches: (PushMark) -> Bool) -> Bool {
            deviceRows.first(of: user) { (mark: PushMark) in mark.isShowing && matches(mark) } != nil
        }
        if isAnyShowing(where: { $0.shown <= after }) { return 0 }
        return isMuted || isAnyShowing { $0.cleared < after || $0.settled < lastSeq } ? PushRules.delay : nil
    }

    /// What a member can see above their read mark. What they missed before they came back is not unread.
    func unreadRange(of user: UserID, read: UInt64? = nil) -> SeqRange? {
        guard let membership = members.ranges(of: user).last, membership.through == nil else { return nil }
        return readable(by: user, after: max(membership.after, read ?? readMark(of: user))).last
    }
}
