import DequeModule
import RoostCore
import RoostModel
import RoostProtocol

/// A leader keeps no news for later. When a session subscribes, the journals say what it may have missed.
extension PartitionState {
    /// - Parameter index: the session has had the news of all entries up to this one.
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
        // The journal has forgotten whose profiles have changed. A description makes up for that if it has all members.
        // Otherwise only the client knows whom it shows, and it looks them up in a new session.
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
        // A direct chat that was blocked before its first message is in no list, and a frame would put it there.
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

    /// Whether members whose profiles are kept up to date may be missing from the conversation's description.
    private func hasUnlistedMembers(_ id: ConversationID) -> Bool {
        !loadIfLight(id) || memberCount(of: id) > ConversationState.membersShown && !isLarge(id)
    }
}

extension ConversationState {
    /// Whether messages that the device may have stored have changed during a block. A former member finds that out
    /// with an `UpdatingBacklogRead`.
    fileprivate func hasWithheldChanges(from user: UserID, on device: DeviceID) -> Bool {
        guard isDirect else { return false }
        if let end = members.settings(of: user).hiddenAbove { return end > 0 && lastSeq > end }
        // A block that has ended leaves a gap between two memberships.
        let ranges: [SeqRange] = members.ranges(of: user)
        return ranges.count > 1 && cursors.seq(user: user, device: device) ?? 0 <= ranges.last?.after ?? 0
    }
}

/// Remembers how far a replica had applied its log at recent times. Times are nanoseconds of the node's clock.
package struct AppliedTimes: Sendable {
    private static let grain: UInt64 = 250_000_000
    /// That covers at least a minute.
    private static let capacity: Int = 256

    /// The last batch of each quarter of a second in which there was one.
    private var batches: Deque<(time: UInt64, index: UInt64)> = []

    package init() {}

    package mutating func note(_ index: UInt64, now: UInt64) {
        if let last = batches.last, last.time / Self.grain == now / Self.grain { batches.removeLast() }
        batches.append((now, index))
        if batches.count > Self.capacity { batches.removeFirst() }
    }

    /// An index that was applied so many milliseconds ago. It is 0 if that is too long ago to know.
    package func index(milliseconds: UInt64, before now: UInt64) -> UInt64 {
        guard milliseconds <= now / 1_000_000 else { return 0 }
        return batches.last { $0.time <= now - milliseconds * 1_000_000 }?.index ?? 0
    }
}
