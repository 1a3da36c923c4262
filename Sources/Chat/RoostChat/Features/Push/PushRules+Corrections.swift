package import RoostModel

/// A device shows a notification of the last message that was pushed to it, and counts the unread messages in its
/// badge. These rules correct both when such a message is read, deleted or hidden from the user. They decide from a
/// `Tail`, which holds the conversation's newest messages, and a `PushMark`, which records what was pushed to the
/// device. Times are in microseconds.
extension PushRules {
    /// The message that was pushed last, as it is now.
    package struct ShownMessage: Sendable {
        /// The seq by which the message was looked up, which is `shown` in the device's push mark.
        package var place: UInt64
        /// The message, or nil if the log no longer has it.
        package var message: Message?
        /// Whether the message, or any message before it, is unread.
        package var leavesUnread: Bool
        package init(at place: UInt64, _ message: Message?, leavesUnread: Bool) {
            self.place = place
            self.message = message
            self.leavesUnread = leavesUnread
        }
    }

    /// Whether the pushed message must be looked up to decide if its notification may stay.
    var dependsOnShownMessage: Bool { mark.isShowing && unreadAfter < mark.shown }

    /// Returns the decision to take the notification back, if it is outdated and the badge needs no later correction.
    /// - Parameter settled: the seq up to which the messages are recorded as handled. It is 0 while a newer message
    ///   waits for its push.
    package func withdrawal(_ tail: Tail, now: Int64, settled: UInt64 = 0) -> Decision? {
        guard mark.isShowing, !isReadPending else { return nil }
        let cleared = PushMark(mark.target, settled: settled, cleared: mark.shown)
        guard dependsOnShownMessage else { return tell(takingBack(mark.shown), then: cleared) }
        guard let shown = shownMessage(in: tail) else { return nil }
        if let message = shown.message, isUnread(message, tail.lines) {
            let isUnwanted = blocked.contains(message.sender) || mutedUntil > now && isMuted(message)
            return isUnwanted ? tell(.withdrawn(mark.shown), then: cleared) : nil
        }
        // The badge is no longer corrected once the device has acknowledged later messages, because the tail lacks
        // those. Its app has run since the push, and sets the badge itself.
        let tracksBadge = shown.leavesUnread && countsInBadge && acknowledged <= mark.settled
        return tracksBadge ? nil : tell(takingBack(shown.message?.seq ?? mark.shown), then: cleared)
    }

    /// Returns the correction for a device to which no new message must be pushed. Returns nil if its notification and
    /// its badge are still right.
    func correction(_ tail: Tail, now: Int64) -> Decision? {
        if let withdrawal = withdrawal(tail, now: now, settled: tail.head) { return withdrawal }
        guard mark.isShowing else { return nil }
        // The shown message was not looked up if a newer one was still to be pushed when the tail was read.
        guard !isReadPending, let shown = shownMessage(in: tail) else { return .wait(Self.delay) }
        guard unreadAfter > mark.cleared || hasDeletion(in: tail) else { return nil }
        // `cleared` stays below `shown`, because the badge still counts messages of this conversation.
        let told = PushMark(mark.target, settled: tail.head, cleared: unreadAfter)
        guard let message = shown.message, isUnread(message, tail.lines) else {
            return tell(takingBack(shown.message?.seq ?? mark.shown), then: told)
        }
        return countsInBadge ? tell(.badge, then: told) : .skip(told)
    }

    private func shownMessage(in tail: Tail) -> ShownMessage? {
        tail.shown[mark.target].flatMap { $0.place == mark.shown ? $0 : nil }
    }

    /// Whether a message that the badge counts may have been deleted since the last decision.
    private func hasDeletion(in tail: Tail) -> Bool {
        guard floor < tail.head else { return false }
        guard tail.hasAllDeletions, floor >= tail.after else { return true }
        return tail.deletions.contains { event in
            guard let change = event.change, event.seq > floor else { return false }
            let isForUser = change.kind == .delete || event.sender == mark.target.user
            return isForUser && change.target > unreadAfter && change.target <= mark.settled
        }
    }

    private func takingBack(_ seq: UInt64) -> Notice { read >= seq ? .read(read) : .withdrawn(seq) }

    func tell(_ notice: Notice, then mark: PushMark) -> Decision {
        subscription.clears ? .push(notice, then: mark) : .skip(mark)
    }
}
