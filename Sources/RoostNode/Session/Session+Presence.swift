import NIOCore
import RoostModel
import RoostProtocol

/// A session's presence subscription and its permission check. Checks run one at a time, at most once a second. If
/// several lists arrive in the meantime, only the newest is kept.
struct PresenceCheck: Sendable {
    static let interval: UInt64 = 1_000_000_000

    var waiting: ClientSubscription?
    var isUnderWay = false
    /// On the node's clock.
    var notBefore: UInt64 = 0
    /// What the session watches.
    var users: [UserID] = []
    /// Those who have blocked the user, and were reported as offline.
    var blocking: Set<UserID> = []
}

extension Session {
    func subscribe(_ subscription: ClientSubscription) {
        let limit = context.configuration.limits.maxPresenceSubscriptions
        var subscription = subscription
        subscription.users = Set(subscription.users).sorted()
        guard subscription.users.count <= limit else {
            return refuse(.invalidField, "presence: at most \(limit) users", id: subscription.id)
        }
        presenceCheck.waiting = subscription
        checkPresence()
    }

    private func checkPresence() {
        guard socket != nil, !presenceCheck.isUnderWay, let wanted = presenceCheck.waiting else { return }
        let now = context.clock.now()
        guard now >= presenceCheck.notBefore else {
            return schedulePresence(after: presenceCheck.notBefore - now) { $0.checkPresence() }
        }
        let count = wanted.users.count
        if let wait = node.onCore({ $0.users[self.request.user]?.takePresenceCheck(of: count, now: now) }) {
            return schedulePresence(after: wait) { $0.checkPresence() }
        }
        presenceCheck.waiting = nil
        presenceCheck.isUnderWay = true
        presenceCheck.notBefore = now + PresenceCheck.interval
        node.onCore {
            $0.contacts(of: self.request.user, among: wanted.users) { [weak self] contacts, blocking in
                self?.onCore { $0.presenceChecked(wanted, contacts, blocking: blocking) }
            }
        }
    }

    private func presenceChecked(_ wanted: ClientSubscription, _ contacts: [UserID]?, blocking: [UserID]) {
        presenceCheck.isUnderWay = false
        guard socket != nil else { return }
        defer { afterCheck() }
        guard let contacts else {
            return refuse(
                .unavailable, "presence: the users you may watch cannot be looked up right now", id: wanted.id,
                retryAfter: UInt32.random(in: 500...1_500, using: &messageIDs))
        }
        guard node.onCore({ $0.startWatching(self.slot, contacts) }) else {
            return refuse(
                .rateLimited, "presence: this node watches too many users", id: wanted.id,
                retryAfter: UInt32.random(in: 5_000...15_000, using: &messageIDs))
        }
        presenceCheck.users = contacts
        let known = Set(contacts + blocking)
        // Strangers and nonexistent users get the same answer.
        write(SubscribedFrame(id: wanted.id, refused: wanted.users.filter { !known.contains($0) }))
        // A refusal would give the block away. They look like somebody who is offline and hides since when.
        let untold = blocking.filter { !presenceCheck.blocking.contains($0) }
        presenceCheck.blocking = Set(blocking)
        tell(untold.map { PresenceFrame(user: $0, status: .offline(lastSeen: nil)) })
    }

    /// Checks a waiting list, or schedules the periodic recheck.
    private func afterCheck() {
        guard presenceCheck.waiting == nil else { return checkPresence() }
        guard !presenceCheck.users.isEmpty else {
            presenceTimer?.cancel()
            return
        }
        let interval = UInt64(context.configuration.timing.presenceRecheckSeconds) * 1_000_000_000
        // Jitter, so that sessions that connected together are not rechecked together.
        let spread = UInt64.random(in: interval / 2...interval, using: &messageIDs)
        schedulePresence(after: spread) { $0.recheckPresence() }
    }

    private func recheckPresence() {
        guard socket != nil, !presenceCheck.isUnderWay else { return }
        presenceCheck.isUnderWay = true
        let users = presenceCheck.users
        node.onCore {
            $0.stillContacts(of: self.request.user, among: users) { [weak self] contacts in
                self?.onCore { $0.presenceRechecked(contacts) }
            }
        }
    }

    private func presenceRechecked(_ contacts: [UserID]?) {
        presenceCheck.isUnderWay = false
        guard socket != nil else { return }
        // If the lookup failed, keep the list until the next recheck.
        if let contacts {
            let known = Set(contacts)
            let lost = presenceCheck.users.filter { !known.contains($0) }
            presenceCheck.users = contacts
            if !lost.isEmpty { node.onCore { $0.stopWatching(self.slot, lost) } }
        }
        afterCheck()
    }

    private func schedulePresence(after delay: UInt64, _ body: @escaping @Sendable (isolated Session) -> Void) {
        presenceTimer?.cancel()
        presenceTimer = schedule(after: delay) { body($0) }
    }

    func tell(_ frames: [PresenceFrame]) {
        for frame in frames { write(frame) }
        context.counters.presenceTold.increment(by: UInt64(frames.count))
    }
}
