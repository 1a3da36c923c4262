package import RoostModel
internal import RoostProtocol

/// When a device is sent a push notification for a conversation, and when not. Times are in microseconds.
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
    /// Messages up to here are hidden from the user, for example because they joined later.
    package var hidden: UInt64 = 0
    /// The seqs of messages that the user has deleted for themselves.
    package var deleted: [UInt64] = []
    package var mutedUntil: Int64 = 0
    package var blocked: [UserID] = []
    /// The user's devices that they have used lately.
    package var activeDevices: [DeviceID] = []

    package init(_ mark: PushMark, _ subscription: PushSubscription) {
        (self.mark, self.subscription) = (mark, subscription)
    }

    /// No message up to this seq is pushed.
    package var floor: UInt64 { max(mark.settled, acknowledged, read, hidden) }

    package func decide(_ tail: Tail, now: Int64) -> Decision {
        let target = mark.target
        let owed = tail.messages.prefix { tail.place(of: $0) > floor }.filter { wants($0, now: now) }
        guard let newest = owed.first, let oldest = owed.last else {
            return clear(settled: tail.head)
                ?? (floor < tail.head ? .skip(PushMark(target, settled: tail.head)) : .nothing)
        }
        let delay = activeDevices.contains { $0 != target.device } ? Self.delayWhileActive : Self.delay
        // The oldest message sets the time, or a busy conversation would put its push off for ever. So would messages
        // that have dropped out of the tail, or that a wrong clock has dated in the future.
        let age = now - tail.time(of: oldest)
        if abs(age) < delay, floor >= tail.after { return clear(settled: 0) ?? .wait(delay - age) }
        let mention = owed.contains { $0.details?.mentions.contains { $0 == target.user || $0 == .everybody } == true }
        let shown = subscription.clears ? newest.seq : 0
        return .push(.message(newest, mention: mention), then: PushMark(target, settled: tail.head, shown: shown))
    }

    private func wants(_ message: Message, now: Int64) -> Bool {
        message.sentAt >= max(subscription.since, mutedUntil, now - Self.lifetime)
            && message.sender != mark.target.user && !blocked.contains(message.sender) && !deleted.contains(message.seq)
            && message.change == nil && message.details?.isSilent != true && message.state?.isDeleted != true
            && message.details?.stream != .open && message.seq > max(read, hidden)
    }

    private func clear(settled: UInt64) -> Decision? {
        guard mark.needsClearing(read: read) else { return nil }
        let cleared = PushMark(mark.target, settled: settled, cleared: mark.shown)
        return subscription.clears ? .push(.read(read), then: cleared) : .skip(cleared)
    }
}

extension PartitionState {
    /// For each subscribed device, by the state of now. Cursors count before they are committed.
    package func pushRules(
        in conversation: ConversationID, for recipients: [PushRecipient], activeDevices: [UserID: [DeviceID]],
        pending: PendingCursors
    ) -> [PushRules] {
        guard let state = position(of: conversation).map({ conversations[$0] }) else { return [] }
        let ignoresMarks = limits.planted.contains(.pushMarksIgnored)
        return recipients.flatMap { recipient -> [PushRules] in
            let user = recipient.user
            func seq(_ device: DeviceID) -> UInt64 {
                max(state.cursors.seq(user: user, device: device) ?? 0, pending[user, device, conversation] ?? 0)
            }
            let isReceiver = state.members.changesEnd(for: user) == .max
            let hidden = isReceiver ? state.unreadRange(of: user)?.after : nil
            let settings = state.members.settings(of: user)
            return recipient.devices.map { device in
                let target = PushTarget(conversation: conversation, user: user, device: device.id)
                var rules = PushRules(ignoresMarks ? PushMark(target) : state.pushMark(target), device.subscription)
                rules.acknowledged = seq(device.id)
                rules.read = min(seq(.reader), state.lastSeq)
                rules.hidden = hidden ?? state.lastSeq
                rules.deleted = settings.hidden
                rules.mutedUntil = settings.mutedUntil
                rules.blocked = recipient.blocked
                rules.activeDevices = activeDevices[user] ?? []
                return rules
            }
        }
    }
}

extension ReplicaView {
    private static let tailMessages = 256
    private static let tailBytes = 256 << 10

    package func pushTail(of conversation: ConversationID, after seq: UInt64) -> ReadStep<PushRules.Tail> {
        let head = state.lastSeq(of: conversation) ?? 0
        guard seq < head else { return .answer(PushRules.Tail([], after: head, head: head)) }
        let query = MessageQuery(
            partition: partition, conversation: conversation, wanted: .messages(for: nil), at: time, after: seq,
            before: head + 1, descending: true, limit: Self.tailMessages, maxBytes: Self.tailBytes)
        return .lookUp(for: nil, .messages(in: [conversation])) { store in
            let page = try store.page(query)
            let messages = page.messages.map(\.message)
            var tail = PushRules.Tail(
                messages, after: page.isWhole ? seq : messages.last.map { $0.seq - 1 } ?? head, head: head)
            guard head - tail.after > messages.count else { return tail }
            var changes = query
            changes.wanted = .everything
            for found in try store.page(changes).messages {
                if let end = found.endSeq { tail.add(found.message, endedBy: end) }
            }
            return tail
        }
    }
}
