import DequeModule
import RoostCore
import RoostModel
import RoostProtocol

/// Works out the news that a session may have missed. News tells a session that something other than a message is out
/// of date, such as a profile or receipts. A leader does not queue news. When a session subscribes, the leader derives
/// the news from its journals, which record the log entries that last changed each conversation and profile.
extension PartitionState {
    /// Returns the news that brings the session up to date.
    /// - Parameter index: the log index up to which the session has had all news.
    func missedNews(of session: SubscribedSession, after index: UInt64) -> [SessionNews] {
        var missed: [SessionNews] = []
        var groups: [(id: ConversationID, isNamed: Bool)] = []
        forEachConversation(of: session.user) { conversation in
            let kinds = missedNews(of: session, in: conversation, after: index)
            missed += kinds.map { SessionNews($0, in: conversation.id, for: [session.slot]) }
            if index < news.members.floor, !conversation.isDirect, conversation.members.isCurrent(session.user) {
                groups.append((conversation.id, conversation.isNamedGroup))
            }
        }
        // If the journal has forgotten whose profiles have changed, sending a group's whole description makes up for
        // that, provided that it lists all members. Otherwise only the client knows which people it shows, so it is
        // told to start a new session and look them up.
        let incomplete = groups.first {
            session.isResumed && ($0.isNamed && session.isLean || hasUnlistedMembers($0.id))
        }
        if let incomplete { return [SessionNews(.everything, in: incomplete.id, for: [session.slot])] }
        return missed + missedProfiles(of: session, after: index)
    }

    private func missedNews(
        of session: SubscribedSession, in conversation: ConversationState, after index: UInt64
    ) -> [SessionNews.Kind] {
        let user = session.user
        // A direct chat that was blocked before its first message is not in the user's list, and news of it would make
        // the client add it.
        guard conversation.members.settings(of: user).hiddenAbove != 0 else { return [] }
        let wantsState = session.untoldMilliseconds != nil
        var kinds: [SessionNews.Kind] = []
        if wantsState, conversation.hasWithheldChanges(from: user, on: session.device) {
            kinds.append(.outdated(.messages))
        }
        let isListed = conversation.isListed(for: user, isPinned: nil)
        let hasLostProfiles = isListed && session.isResumed && index < news.members.floor
        guard hasLostProfiles || journal.lastChange(of: conversation.id, for: user, isMember: isListed) > index else {
            return kinds
        }
        let needsDescription =
            hasLostProfiles
            || isListed && journal.hasNewDescription(of: conversation.id, for: user, after: index)
            || !wantsState && journal.hasOwnChange(of: user, in: conversation.id, after: index)
        if needsDescription {
            kinds.append(.changed)
        } else if wantsState {
            kinds.append(.outdated(.counts))
        }
        guard isListed, journal.hasNewMarks(in: conversation.id, after: index) else { return kinds }
        let isLastSender = conversation.summary?.lastSender.map { $0 == user } ?? true
        return kinds + [.receipts(needsFocus: session.isLean && conversation.isNamedGroup && !isLastSender)]
    }

    private func missedProfiles(of session: SubscribedSession, after index: UInt64) -> [SessionNews] {
        let changes = news.members.after(index).filter { $0.key.part == .profile && $0.key.user != session.user }
        guard !changes.isEmpty else { return [] }
        var starts: [ConversationID: UInt64] = [:]
        forEachConversation(of: session.user) {
            if $0.members.isCurrent(session.user) { starts[$0.id] = $0.historyStart(for: session.user) }
        }
        return changes.compactMap { change in
            let user = change.key.user
            let shared = change.value.first { id in
                starts[id].flatMap { start in viewing(id, as: user) { $0.shows(user, after: start) } } == true
            }
            return shared.map { SessionNews(.profile(user), in: $0, for: [session.slot]) }
        }
    }

    /// Returns whether the conversation's description may omit members whose changes of profile are announced to
    /// sessions.
    private func hasUnlistedMembers(_ id: ConversationID) -> Bool {
        !loadIfLight(id) || memberCount(of: id) > ConversationState.membersShown && !isHuge(id)
    }
}

extension ConversationState {
    /// Returns whether messages that the device may have stored can have changed while the user had blocked the other
    /// member of a direct chat. Former members of a group are not covered here: they learn of such changes from an
    /// `UpdatingBacklogRead`.
    fileprivate func hasWithheldChanges(from user: UserID, on device: DeviceID) -> Bool {
        guard isDirect else { return false }
        if let end = members.settings(of: user).hiddenAbove { return end > 0 && lastSeq > end }
        // The time during which the user had blocked the other member is stored as a gap between two ranges of
        // membership.
        let ranges = members.ranges(of: user)
        return ranges.count > 1 && cursors.seq(user: user, device: device) ?? 0 <= ranges.last?.after ?? 0
    }
}

/// Remembers how far a replica had applied its log at recent times. Times are nanoseconds of the node's clock.
package struct AppliedTimes: Sendable {
    private static let grain: UInt64 = 250_000_000
    /// The most batches that are remembered. At four a second, they cover at least a minute.
    private static let capacity: Int = 256

    /// The time and the last index of the final batch of entries in each quarter of a second in which any were applied.
    private var batches: Deque<(time: UInt64, index: UInt64)> = []

    package init() {}

    package mutating func note(_ index: UInt64, now: UInt64) {
        if let last = batches.last, last.time / Self.grain == now / Self.grain { batches.removeLast() }
        batches.append((now, index))
        if batches.count > Self.capacity { batches.removeFirst() }
    }

    /// Returns a log index that had been applied `milliseconds` before `now`, or 0 if that is too long ago to know.
    package func index(milliseconds: UInt64, before now: UInt64) -> UInt64 {
        guard milliseconds <= now / 1_000_000 else { return 0 }
        return batches.last { $0.time <= now - milliseconds * 1_000_000 }?.index ?? 0
    }
}
