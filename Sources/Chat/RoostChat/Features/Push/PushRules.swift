package import RoostModel
internal import RoostProtocol

/// When a device is sent a push notification for a conversation, and when not. Times are in microseconds.
///
/// A push mark does not record the badge, so a change that leaves no event or read mark, such as archiving, is not
/// corrected before the next push. If a node dies before it has recorded a push, and the message is then deleted, its
/// notification stays. Every correction is a `push.read` with a `reason`, because apps may fail on a type that they do
/// not know.
package struct PushRules: Sendable {
    /// A connected device has this long to acknowledge a message.
    package static let delay: Int64 = 1_500_000
    /// A user who is busy on another device has this long to read it there.
    package static let delayWhileActive: Int64 = 30_000_000
    /// Older messages are not pushed.
    package static let lifetime: Int64 = 86_400_000_000

    /// The end of a conversation, as it is now.
    package struct Tail: Sendable {
        /// Newest first.
        package var messages: [Message]
        /// It holds all messages with `after` < seq <= `head`.
        package var after: UInt64
        package var head: UInt64
        package init(_ messages: [Message], after: UInt64, head: UInt64) {
            (self.messages, self.after, self.head) = (messages, after, head)
        }

        /// A streamed message is new when it ends. These are the seqs of the ends, by those of the messages.
        private var ends: [UInt64: UInt64] = [:]
        /// The events that have deleted a message, for everybody or for their sender.
        package var deletions: [Message] = []
        /// False if there were too many changes to read, so that `deletions` may lack some.
        package var hasAllDeletions: Bool = true
        /// What has become of the messages that devices show. A device that is owed a newer message may be missing.
        package var shown: [PushTarget: ShownMessage] = [:]
        /// The threads of its messages, and of those that devices show.
        package var lines: [UInt64: Line] = [:]

        func place(of message: Message) -> UInt64 { ends[message.seq] ?? message.seq }
        func time(of message: Message) -> Int64 {
            ends[message.seq].flatMap { _ in message.state?.editedAt } ?? message.sentAt
        }

        package mutating func add(_ answer: Message, endedBy seq: UInt64) {
            ends[answer.seq] = seq
            messages.removeAll { $0.seq == answer.seq }
            messages.insert(answer, at: messages.firstIndex { place(of: $0) < seq } ?? messages.count)
        }
    }

    package enum Notice: Sendable, Equatable {
        /// Show this message in place of earlier ones. `mention` covers those too.
        case message(Message, mention: Bool)
        /// Take the notification back: the user has read up to this seq.
        case read(UInt64)
        /// Take back the notification of any message up to this seq, although the user may not have read it.
        case withdrawn(UInt64)
        /// Leave the notification as it is, and correct the badge.
        case badge

        package var message: Message? { if case .message(let message, _) = self { message } else { nil } }

        package var seq: UInt64 {
            switch self {
            case .message(let message, _): message.seq
            case .read(let seq), .withdrawn(let seq): seq
            case .badge: 0
            }
        }
    }

    package enum Decision: Sendable, Equatable {
        case nothing
        /// Decide again after so long.
        case wait(Int64)
        /// Push nothing and record that, so that unmuting or unblocking brings no old messages back.
        case skip(PushMark)
        /// Record the mark once the notice has been handed over.
        case push(Notice, then: PushMark)
    }

    package var mark: PushMark
    package var subscription: PushSubscription
    /// The device's cursor.
    package var acknowledged: UInt64 = 0
    /// The user's read mark.
    package var read: UInt64 = 0
    /// Whether `read` is not committed yet. A badge that is counted now would be too high.
    package var isReadPending: Bool = false
    /// Messages up to here are hidden from the user, for example because they joined later.
    package var hidden: UInt64 = 0
    /// Like `hidden`, but without the read mark of the main line, which does not count for threads.
    package var joinedAfter: UInt64 = 0
    /// The conversation's last reply in a thread.
    package var lastReplySeq: UInt64 = 0
    /// The threads of which the device shows a notification.
    package var shownLines: [LineMark] = []
    /// The seqs of messages that the user has deleted for themselves.
    package var deleted: [UInt64] = []
    package var mutedUntil: Int64 = 0
    /// When these rules were read from the state.
    package var readAt: Int64 = .max
    package var level: NotifyLevel = .all
    /// Whether the badge counts the conversation's unread messages.
    package var countsInBadge: Bool = true
    package var blocked: [UserID] = []
    /// The user's devices that they have used lately.
    package var activeDevices: [DeviceID] = []

    package init(_ mark: PushMark, _ subscription: PushSubscription) {
        (self.mark, self.subscription) = (mark, subscription)
    }

    /// No message up to this seq is pushed.
    package var floor: UInt64 {
        let threadFloor: UInt64 = max(mark.settled, acknowledged, joinedAfter)
        return lastReplySeq > threadFloor ? threadFloor : max(threadFloor, unreadAfter)
    }

    /// No message up to this seq is unread.
    var unreadAfter: UInt64 { max(read, hidden) }

    package func decide(_ tail: Tail, now: Int64) -> Decision {
        let target = mark.target
        let owed = Array(owed(in: tail, now: now))
        // Each line has its own push. The one whose newest message is the oldest goes first, so that the mark can pass it.
        var lines: Set<UInt64?> = []
        let newestOfLines: [Message] = owed.filter { lines.insert($0.notifiedLine).inserted }
        guard let newest = newestOfLines.last, let oldest = owed.last else {
            return lineWithdrawal(tail) ?? correction(tail, now: now)
                ?? (floor < tail.head ? .skip(PushMark(target, settled: tail.head)) : .nothing)
        }
        let delay = activeDevices.contains { $0 != target.device } ? Self.delayWhileActive : Self.delay
        // The oldest message sets the time, or a busy conversation would put its push off for ever. So would messages
        // that have dropped out of the tail, or that a wrong clock has dated in the future.
        let age = now - tail.time(of: oldest)
        if abs(age) < delay, floor >= tail.after {
            return lineWithdrawal(tail) ?? withdrawal(tail, now: now) ?? .wait(delay - age)
        }
        var next = PushMark(target, settled: newestOfLines.count > 1 ? tail.place(of: newest) : tail.head)
        if subscription.clears, let line = newest.notifiedLine {
            next.line = LineMark(id: line, shown: newest.seq)
        } else if subscription.clears {
            (next.shown, next.cleared) = (tail.place(of: newest), hidden)
        }
        let isMention: Bool = owed.contains {
            $0.notifiedLine == newest.notifiedLine && attention(to: $0, tail.lines) == .mention
        }
        return .push(.message(newest, mention: isMention), then: next)
    }

    /// The messages that the device has yet to be told of, newest first.
    func owed(in tail: Tail, now: Int64) -> some Sequence<Message> {
        tail.messages.lazy.prefix { tail.place(of: $0) > floor }.filter { wants($0, in: tail, now: now) }
    }

    /// - Parameter lines: they must include the message's thread.
    func rule(for message: Message, _ lines: [UInt64: Line]) -> NotificationRule {
        var member = Attention.Member(mark.target.user)
        (member.start, member.read, member.hidden, member.blocked) = (joinedAfter, unreadAfter, deleted, blocked)
        member.thread = message.details?.thread.flatMap { lines[$0.root]?.participants[member.user] } ?? member.thread
        return NotificationRule(member: member, mutedUntil: mutedUntil, level: level, now: readAt)
    }

    func attention(to message: Message, _ lines: [UInt64: Line]) -> Attention {
        Attention(to: Attention.Subject(message, for: mark.target.user), of: rule(for: message, lines).member)
    }

    func isMuted(_ message: Message) -> Bool {
        rule(for: message, [:]).isMuted(NotificationCandidate(message, for: mark.target.user))
    }

    func isUnread(_ message: Message, _ lines: [UInt64: Line]) -> Bool { attention(to: message, lines) != .nothing }

    private func wants(_ message: Message, in tail: Tail, now: Int64) -> Bool {
        message.sentAt >= max(subscription.since, now - Self.lifetime) && message.change == nil
            && rule(for: message, tail.lines).notifies(of: NotificationCandidate(message, for: mark.target.user))
    }
}

extension PushState {
    /// For each subscribed device, by the state of now. Cursors count before they are committed.
    package func rules(
        for recipients: [PushRecipient], activeDevices: [UserID: [DeviceID]], pending: PendingCursors, now: Int64
    ) -> [PushRules] {
        let conversation: ConversationID = state.id
        let ignoresMarks = limits.planted.contains(.pushMarksIgnored)
        return recipients.flatMap { recipient -> [PushRules] in
            let user = recipient.user
            func seq(_ device: DeviceID) -> UInt64 {
                max(state.cursors.seq(user: user, device: device) ?? 0, pending[user, device, conversation] ?? 0)
            }
            let hidden = state.notifiedAfter(of: user)
            let settings = state.members.settings(of: user)
            let joinedAfter: UInt64 = state.notifiedAfter(of: user, read: 0)
            return recipient.devices.map { device in
                let target = PushTarget(conversation: conversation, user: user, device: device.id)
                var rules = PushRules(ignoresMarks ? PushMark(target) : state.pushMark(target), device.subscription)
                rules.acknowledged = seq(device.id)
                rules.read = min(seq(.reader), state.lastSeq)
                rules.isReadPending = rules.read > hidden
                (rules.hidden, rules.joinedAfter, rules.lastReplySeq) = (hidden, joinedAfter, state.lastReplySeq)
                rules.shownLines = state.lineMarks(target).lines.filter(\.isShowing)
                rules.deleted = settings.hidden
                rules.mutedUntil = settings.mutedUntil
                rules.readAt = now
                rules.level = state.notifyLevel(of: user, inAccount: device.subscription.level)
                rules.countsInBadge = settings.countsInBadge(at: now)
                rules.blocked = recipient.blocked
                rules.activeDevices = activeDevices[user] ?? []
                return rules
            }
        }
    }
}
