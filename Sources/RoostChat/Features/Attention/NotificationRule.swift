package import RoostCore
package import RoostModel

/// Decides whether a message notifies one member. Both pushes and the notices to open sessions ask it. See
/// docs/internals/decisions/0070-notices.md.
struct NotificationRule {
    var member: Attention.Member
    /// Microseconds since 1970.
    var mutedUntil: Int64
    var level: NotifyLevel
    /// The leader's clock. A message's `sentAt` may be ahead of it.
    var now: Int64

    func notifies(of candidate: NotificationCandidate) -> Bool {
        Attention(to: candidate.subject, of: member) != .nothing && !member.blocked.contains(candidate.subject.sender)
            && !isMuted(candidate) && !isBelowLevel(candidate)
    }

    /// A mention gets through although the conversation is muted.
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
    /// The root of its thread.
    package var root: UInt64?
    var sentAt: Int64
}

extension NotificationCandidate: WireRecord {
    /// - Parameter event: a message, or the end of a streamed one.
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
            (subject.isInMainLine, subject.mentionsMember, subject.isVoid, subject.isReminder) = ($2, $3, $4, $5)
            return subject
        }
    }
}
