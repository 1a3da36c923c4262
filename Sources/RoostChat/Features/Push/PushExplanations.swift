package import RoostCore
package import RoostModel

/// What a node remembers of one try to push.
package struct PushAttempt: Sendable, Equatable, WireRecord {
    package enum Outcome: UInt8, Sendable, CaseIterable, WireTag {
        case sent = 1
        case rejected = 2
        case dropped = 3
        case failed = 4
    }

    package var target: PushTarget
    /// Of the message; 0 if a notification was taken back.
    package var seq: UInt64
    /// Microseconds since 1970.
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

/// For each device of these users, the last attempt of the node that is asked, and its last one for this message.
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

/// Why these devices are not owed a push of a message. The tokens of the subscriptions may be left out.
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

    /// In the order of the recipients' devices. Nil for one that is still owed the push.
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
            (later.wanted, later.before, later.descending) = (.everything, head + 1, false)
            (later.limit, later.maxBytes) = (Self.eventsToEnd, ReadLimits.bytes)
            let events = message?.details?.stream == nil ? [] : try store.page(later).messages
            let end = events.first { $0.message.seq == seq && $0.endSeq != nil }?.endSeq
            let line: PushRules.Line? = try store.lines(of: message.map { [$0] } ?? [], shown: [], query).first?.value
            return rules.map { $0.exemption(from: message, at: end ?? seq, in: line, now: now) }
        }
    }

    /// How far the end of a streamed answer is looked for.
    private static let eventsToEnd = 256
}

extension PushRules {
    /// In an operator's words, why `decide` does not push this message. Nil if it does, now or later.
    /// - Parameter place: its seq, or that of its end if it was streamed.
    package func exemption(from message: Message?, at place: UInt64, in line: Line? = nil, now: Int64) -> String? {
        guard let message, message.state?.isDeleted != true else { return "it is a change, deleted or expired" }
        let user: UserID = mark.target.user
        let thread: Attention.ThreadPart = line?.participants[user] ?? Attention.ThreadPart()
        let (read, hidden): (UInt64, UInt64) =
            message.isInMainLine ? (max(read, thread.seen), hidden) : (thread.read, joinedAfter)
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
