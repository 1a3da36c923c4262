package import RoostCore
package import RoostModel

/// Decides whether a message notifies one member. Both push notifications and the notices that open sessions get follow
/// this rule. See docs/internals/decisions/0058-the-node-tells.md.
struct NotificationRule {
    var member: Attention.Member
    /// The time until which the member has muted the conversation, in microseconds since 1970.
    var mutedUntil: Int64
    var level: NotifyLevel
    /// The time on the leader's clock. A message's `sentAt` may be ahead of it.
    var now: Int64

    func notifies(of candidate: NotificationCandidate) -> Bool {
        Attention(to: candidate.subject, of: member) != .nothing && !member.blocked.contains(candidate.subject.sender)
            && !isMuted(candidate) && !isBelowLevel(candidate)
    }

    /// Returns whether muting suppresses the notification. A mention notifies even in a muted conversation.
    func isMuted(_ candidate: NotificationCandidate) -> Bool {
        min(candidate.sentAt, now) < mutedUntil && !candidate.subject.mentionsMember
    }

    func isBelowLevel(_ candidate: NotificationCandidate) -> Bool {
        level == .mentions && !candidate.subject.mentionsMember && !member.thread.isFollowing
    }
}

/// What `NotificationRule` needs to know of a message.
package struct NotificationCandidate: Sendable, Equatable {
    package var subject: Attention.Subject
    /// The seq of the first message of the message's thread, or nil if it is in no thread.
    package var root: UInt64?
    var sentAt: Int64
}

extension NotificationCandidate: WireRecord {
    /// Describes an event as it concerns one member.
    /// - Parameter event: a message, or the edit that ends a streamed answer (a bot's message that arrives in pieces).
    package init(_ event: Message, for member: UserID) {
        self.init(
            subject: Attention.Subject(event, for: member), root: event.details?.thread?.root, sentAt: event.sentAt)
        subject.seq = event.change?.target ?? event.seq
        if event.details?.isSilent == true || event.details?.stream == .open { subject.isVoid = true }
    }

    package static var fields: some WireFields<Self> {
        FieldList({ ($0.subject, $0.root, $0.sentAt) }, Self.init(subject:root:sentAt:))
    }
}

extension Attention.Subject: WireRecord {
    package static var fields: some WireFields<Self> {
        FieldList({ ($0.seq, $0.sender, $0.isInMainLine, $0.mentionsMember, $0.isVoid, $0.isReminder) }) {
            var subject = Self(seq: $0, sender: $1)
            subject.isInMainLine = $2
            subject.mentionsMember = $3
            subject.isVoid = $4
            subject.isReminder = $5
            return subject
        }
    }
}
