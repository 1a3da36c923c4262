package import RoostModel

/// A device shows the last message that it was pushed, and counts the unread ones in its badge. These rules correct
/// both when such a message is read, deleted or hidden from the user. Times are in microseconds.
extension PushRules {
    /// The message that was pushed last, as it is now.
    package struct ShownMessage: Sendable {
        /// The `shown` of the mark for which it was looked up.
        package var place: UInt64
        /// Nil if the log no longer has it.
        package var message: Message?
        /// Whether it, or any message before it, is unread.
        package var leavesUnread: Bool
        package init(at place: UInt64, _ message: Message?, leavesUnread: Bool) {
            self.place = place
            self.message = message
            self.leavesUnread = leavesUnread
        }
    }

    /// Whether only the message itself can tell if its notification may stay.
    var dependsOnShownMessage: Bool { mark.isShowing && unreadAfter < mark.shown }

    /// Takes the notification back if it is outdated and nothing is left to correct afterwards.
    /// - Parameter settled: 0 while a newer message waits for its push.
    package func withdrawal(_ tail: Tail, now: Int64, settled: UInt64 = 0) -> Decision? {
        guard mark.isShowing, !isReadPending else { return nil }
        let cleared = PushMark(mark.target, settled: settled, cleared: mark.shown)
        guard dependsOnShownMessage else { return tell(takingBack(mark.shown), then: cleared) }
        guard let shown = shownMessage(in: tail) else { return nil }
        if let message = shown.message, isUnread(message, tail.lines) {
            let isUnwanted = blocked.contains(message.sender) || mutedUntil > now && isMuted(message)
            return isUnwanted ? tell(.withdrawn(mark.shown), then: cleared) : nil
        }
        // The tail lacks what the device has acknowledged. An app that has run since then sets its badge itself.
        let tracksBadge = shown.leavesUnread && countsInBadge && acknowledged <= mark.settled
        return tracksBadge ? nil : tell(takingBack(shown.message?.seq ?? mark.shown), then: cleared)
    }

    /// What to tell a device that is owed no message. Nil if what it shows is still right.
    func correction(_ tail: Tail, now: Int64) -> Decision? {
        if let withdrawal = withdrawal(tail, now: now, settled: tail.head) { return withdrawal }
        guard mark.isShowing else { return nil }
        // The message is missing if the device was still owed a newer one when the tail was read.
        guard !isReadPending, let shown = shownMessage(in: tail) else { return .wait(Self.delay) }
        guard unreadAfter > mark.cleared || hasDeletion(in: tail) else { return nil }
        // The mark goes on showing, because the badge still counts messages of this conversation.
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
