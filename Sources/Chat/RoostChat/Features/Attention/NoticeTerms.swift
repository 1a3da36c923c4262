internal import RoostCore
package import RoostModel
internal import RoostProtocol

/// What a conversation's leader knows about whether a new message notifies a member. The leader sends it with the
/// delivery. The rest depends on the member's account, which the session's node knows.
package enum NoticeTerms: UInt8, Sendable, CaseIterable {
    /// The session's node must ask, with a `NoticesRead`.
    case unknown
    case never
    /// The message notifies if the level of the member's account is `all`.
    case atLevelAll
    case atAnyLevel

    /// The version of the peer protocol from which a session may ask for these terms.
    package static let since: UInt16 = PeerFrameCodec.roost2

    /// Judges a message that has just been applied, which the member therefore cannot have read or hidden yet. Changes
    /// and replies in threads are left to the read.
    init(of event: Message, for user: UserID, in conversation: ConversationState) {
        let mutedUntil = conversation.members.settings(of: user).mutedUntil
        // Only the leader's clock can tell whether a mute has ended, because `sentAt` may be ahead of it.
        guard event.change == nil, event.details?.thread == nil, mutedUntil == 0 || mutedUntil > event.sentAt,
            conversation.members.isCurrent(user)
        else {
            self = .unknown
            return
        }
        let candidate = NotificationCandidate(event, for: user)
        func notifies(at level: NotifyLevel) -> Bool {
            let own = conversation.notifyLevel(of: user, inAccount: level)
            return NotificationRule(member: .init(user), mutedUntil: mutedUntil, level: own, now: event.sentAt)
                .notifies(of: candidate)
        }
        self = notifies(at: .mentions) ? .atAnyLevel : notifies(at: .all) ? .atLevelAll : .never
    }

    /// Returns whether the message notifies, or nil if that takes a read.
    /// - Parameter preferences: those of the member's account, if they are known.
    package func notifies(of sender: UserID, by preferences: NotifyPreferences?) -> Bool? {
        guard self != .never else { return false }
        guard self != .unknown, let preferences else { return nil }
        return !preferences.isQuiet && !preferences.blocked.contains(sender)
            && (self == .atAnyLevel || preferences.level == .all)
    }
}
