package import RoostCore
package import RoostModel

/// What a node remembers of one attempt to send a push notification.
package struct PushAttempt: Sendable, Equatable, WireRecord {
    package enum Outcome: UInt8, Sendable, CaseIterable, WireTag {
        case sent = 1
        case rejected = 2
        case dropped = 3
        case failed = 4
    }

    package var target: PushTarget
    /// The seq of the pushed message, or 0 if the push took a notification back.
    package var seq: UInt64
    /// When the attempt was made, in microseconds since 1970.
    package var at: Int64
    package var outcome: Outcome
    package var reason: String
    package init(_ target: PushTarget, seq: UInt64, at: Int64, outcome: Outcome, reason: String) {
        self.target = target
        self.seq = seq
        self.at = at
        self.outcome = outcome
        self.reason = reason
    }

    package static var fields: some WireFields<Self> {
        FieldList({ ($0.target, $0.seq, $0.at, $0.outcome, $0.reason) }, Self.init)
    }
}

/// Asks a node about its attempts to push to these users. For each of their devices, it returns the last attempt for
/// the given message, and the last of all other attempts.
package struct PushAttemptsRead: Sendable, Equatable, NodeRead, WireRecord {
    package var users: [UserID]
    package var conversation: ConversationID?
    package var seq: UInt64
    package init(of users: [UserID], in conversation: ConversationID?, seq: UInt64) {
        self.users = users
        self.conversation = conversation
        self.seq = seq
    }

    package typealias Answer = [PushAttempt]
    static var tag: UInt8 { 108 }
    package static var fields: some WireFields<Self> { FieldList({ ($0.users, $0.conversation, $0.seq) }, Self.init) }

    package func isAboutMessage(_ attempt: PushAttempt) -> Bool {
        attempt.target.conversation == conversation && attempt.seq == seq
    }
}

/// Explains to an operator why the recipients' devices get no push for a message. The read does not need the tokens of
/// the subscriptions, so the caller may leave them out.
package struct PushExemptionsRead: Sendable, Equatable, DeclaredRead, WireRecord {
    package var conversation: ConversationID
    package var seq: UInt64
    package var recipients: [PushRecipient]
    package init(in conversation: ConversationID, seq: UInt64, for recipients: [PushRecipient]) {
        self.conversation = conversation
        self.seq = seq
        self.recipients = recipients
    }

    static var tag: UInt8 { 109 }
    var home: HomePartition { .of(conversation) }
    var needs: StateNeeds { .conversations([conversation], for: nil) }
    package static var fields: some WireFields<Self> {
        FieldList({ ($0.conversation, $0.seq, $0.recipients) }, Self.init)
    }

    /// Returns a reason for each of the recipients' devices, in their order. The reason is nil for a device that is
    /// still due to get the push.
    package func answer(in replica: ReplicaView) -> ReadStep<[String?]> {
        guard let head = replica.state.lastSeq(of: conversation), seq > 0, seq <= head else {
            return .refuse(.unknownMessage)
        }
        let now = replica.time
        let rules =
            replica.state.pushState(of: conversation)?.rules(
                for: recipients, activeDevices: [:], pending: PendingCursors(), now: now) ?? []
        let query = MessageQuery(
            partition: replica.partition, conversation: conversation, wanted: .messages(for: nil), at: now,
            after: seq - 1, before: seq + 1, descending: true, limit: 1, maxBytes: .max)
        return .lookUp(for: nil, .messages(in: [conversation])) { store in
            let message = try store.page(query).messages.first?.message
            var later = query
            later.wanted = .everything
            later.before = head + 1
            later.descending = false
            later.limit = Self.eventsToEnd
            later.maxBytes = ReadLimits.bytes
            let events = message?.details?.stream == nil ? [] : try store.page(later).messages
            let end = events.first { $0.message.seq == seq && $0.endSeq != nil }?.endSeq
            let line: PushRules.Line? = try store.lines(of: message.map { [$0] } ?? [], shown: [], query).first?.value
            return rules.map { $0.exemption(from: message, at: end ?? seq, in: line, now: now) }
        }
    }

    /// The most events that are searched for the end of a streamed answer, which is a bot's message that arrives in
    /// pieces.
    private static let eventsToEnd = 256
}

extension PushRules {
    /// Returns a text for operators that says why `PushRules.decide` does not push the message. Returns nil if the
    /// message is pushed, now or later.
    /// - Parameter place: the message's seq or, if it was streamed in pieces, the seq of the event that ended it.
    package func exemption(from message: Message?, at place: UInt64, in line: Line? = nil, now: Int64) -> String? {
        guard let message, message.state?.isDeleted != true else { return "it is a change, deleted or expired" }
        let user = mark.target.user
        let thread = line?.participants[user] ?? Attention.ThreadPart()
        let read = message.isInMainLine ? max(self.read, thread.seen) : thread.read
        let hidden = message.isInMainLine ? self.hidden : joinedAfter
        let candidate = NotificationCandidate(message, for: user)
        var rule = rule(for: message, [:])
        rule.member.thread = thread
        let reasons = [
            (message.sender == user && !candidate.subject.isReminder, "it is the user's own message"),
            (message.details?.isSilent == true, "it was sent as silent"),
            (subscription.since == PushSubscription.never, "the user has paused notifications, or has quiet hours now"),
            (message.sentAt < subscription.since, "the device subscribed later"),
            (message.details?.stream == .open, "it is still being written"),
            (!message.isInMainLine && !thread.isFollowing, "the user does not follow its thread"),
            (place <= acknowledged, "the device has it"),
            (message.seq <= read, place > message.seq ? "the user's read mark has passed it" : "the user has read it"),
            (message.seq <= hidden, "the user has left the conversation, or cleared it"),
            (deleted.contains(message.seq), "the user has deleted it"),
            (isMuted(message), "the user has muted the conversation"),
            (rule.isBelowLevel(candidate), "the user is notified only of mentions here"),
            (blocked.contains(message.sender), "the user has blocked the sender"),
            (
                [message.seq, place].contains(mark.shown) || shownLines.contains { $0.shown == message.seq },
                "it was pushed already"
            ),
            (place <= mark.settled, "it was pushed, held back or replaced; the nodes no longer remember which"),
            (message.sentAt < now - Self.lifetime, "it is older than 24 hours"),
        ]
        return reasons.first(where: \.0)?.1
    }
}
