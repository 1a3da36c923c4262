import RoostChat
import RoostCore
import RoostModel
import RoostProtocol

/// A device's presence subscription and its permission check. Checks run one at a time, at most once a second. If
/// several lists arrive in the meantime, only the newest is kept.
struct Watch {
    /// The least time between two checks, in nanoseconds.
    static let interval: UInt64 = 1_000_000_000

    let device: Device
    /// The newest list that the client has sent and that has not been checked yet.
    var waiting: ClientSubscription?
    /// The list that the client was last told is in force.
    var accepted: ClientSubscription?
    /// The list that is being checked. If no check is under way, this is the accepted list.
    var wanted: ClientSubscription?
    /// The users who must be checked again, because an event may have changed whether the device may watch them.
    var doubted: Set<UserID> = []
    var isUnderWay = false
    /// The earliest time for the next check, in nanoseconds on the node's clock.
    var notBefore: UInt64 = 0
    /// The time until which a new list needs a check only for the users who are new on it.
    var trustedUntil: UInt64 = 0
    var timer: (any ScheduledTimer)?
    /// The users whose presence the device watches.
    var users: [UserID] = []
    /// The users who have blocked the device's user. They were reported to the device as offline.
    var blocking: Set<UserID> = []
}

/// Decides whose presence each of the user's devices may watch, and keeps that up to date.
extension User {
    func subscribe(_ device: Device, to subscription: ClientSubscription) {
        let limit = context.configuration.limits.maxPresenceSubscriptions
        let users = Set(subscription.users).sorted()
        let frame = subscription.id
        guard users.count <= limit else {
            return device.onCore { $0.refuse(.invalidField, "presence: at most \(limit) users", id: frame) }
        }
        watches[device.slot, default: Watch(device: device)].waiting = subscription
        watches[device.slot]?.waiting?.users = users
        check(device.slot)
    }

    /// Schedules a new check, within about a second, of the users on the device's list for whom `matches` is true.
    func reviewWatched(by device: Device, where matches: (UserID) -> Bool) {
        guard let watch = watches[device.slot] else { return }
        let doubted = watch.wanted?.users.filter(matches) ?? []
        watches[device.slot]?.doubted.formUnion(doubted)
        guard !doubted.isEmpty, watch.doubted.isEmpty, watch.waiting == nil, !watch.isUnderWay else { return }
        scheduleReview(device.slot)
    }

    /// Checks the list that is waiting, if its time has come. The users of the former list are not checked again unless
    /// they are doubted or the periodic check would soon be due, because reviews have kept them up to date.
    func check(_ slot: UInt32) {
        guard let watch = watches[slot], !watch.isUnderWay, let wanted = watch.waiting,
            !watch.device.onCore({ $0.isHeld })
        else { return }
        let now = context.clock.now()
        let isWhole = now >= watch.trustedUntil
        let settled = isWhole ? [] : watch.blocking.union(watch.users).subtracting(watch.doubted)
        let asked = wanted.users.filter { !settled.contains($0) }
        let wait = now < watch.notBefore ? watch.notBefore - now : rates.takeCheck(of: asked.count, now: now)
        if let wait { return setTimer(of: slot, after: wait) { $0.check(slot) } }
        watches[slot]?.waiting = nil
        watches[slot]?.wanted = wanted
        watches[slot]?.doubted = []
        watches[slot]?.isUnderWay = true
        watches[slot]?.notBefore = now + Watch.interval
        if isWhole { watches[slot]?.trustedUntil = now + recheckInterval / 2 }
        watch.device.node.onCore {
            Contacts.of($0).find(for: watch.device, among: asked) { [weak self] contacts, blocking in
                self?.onCore { $0.checked(slot, wanted, among: Set(asked), contacts, blocking: blocking) }
            }
        }
    }

    private func checked(
        _ slot: UInt32, _ wanted: ClientSubscription, among asked: Set<UserID>, _ contacts: [UserID]?,
        blocking: [UserID]
    ) {
        guard let watch = watches[slot] else { return }
        let isAccepted = contacts.map { accept(wanted, among: asked, $0, blocking: blocking, for: watch, isNew: true) }
        watch.device.node.onCore { $0.watchers.endExpecting(by: slot) }
        defer { afterCheck(slot) }
        guard isAccepted != true else { return }
        watches[slot]?.wanted = watch.accepted
        watches[slot]?.doubted = Set(watch.accepted?.users ?? [])
        watch.device.onCore {
            guard contacts == nil else {
                return $0.refuse(
                    .rateLimited, "presence: this node watches too many users", id: wanted.id,
                    retryAfter: $0.random(in: 5_000...15_000))
            }
            $0.refuse(
                .unavailable, "presence: the users you may watch cannot be looked up right now", id: wanted.id,
                retryAfter: $0.random(in: 500...1_500))
        }
    }

    /// Puts the result of a check into force, and tells the device. Returns false if the node would exceed its limit of
    /// presence subscriptions.
    /// - Parameter asked: the users who were checked. The others on the list keep their standing.
    private func accept(
        _ list: ClientSubscription, among asked: Set<UserID>, _ found: [UserID], blocking blockers: [UserID],
        for watch: Watch, isNew: Bool
    ) -> Bool {
        let slot = watch.device.slot
        let listed = Set(list.users)
        let contacts = Set(watch.users).subtracting(asked).union(found).intersection(listed).sorted()
        let blocking = watch.blocking.subtracting(asked).union(blockers).intersection(listed)
        let others = listed.subtracting(contacts)
        guard watch.device.node.onCore({ $0.watchers.subscribe(slot, to: contacts, refusing: others.sorted()) }) else {
            return false
        }
        watches[slot]?.accepted = list
        watches[slot]?.users = contacts
        watches[slot]?.blocking = blocking
        // Strangers and users who do not exist are refused alike, so the client cannot tell them apart.
        let refused = others.subtracting(blocking)
        // A refusal would reveal the block. So users who have blocked this user are shown as offline, with their
        // last-seen time hidden.
        let untold = blocking.subtracting(watch.blocking).subtracting(watch.users).sorted()
        watch.device.onCore { device in
            let former = exchange(&device.refusedToWatch, with: refused)
            if isNew || former != refused && device.wantsState {
                device.write(SubscribedFrame(id: list.id, refused: refused.sorted()))
            }
            device.tell(untold.map { PresenceFrame(user: $0, status: .offline(lastSeen: nil)) })
        }
        return true
    }

    /// Continues after a check: checks the next list if one is waiting, and otherwise schedules a review of the doubted
    /// users or the periodic recheck.
    private func afterCheck(_ slot: UInt32) {
        watches[slot]?.isUnderWay = false
        guard let watch = watches[slot], watch.waiting == nil else { return check(slot) }
        watch.timer?.cancel()
        guard watch.doubted.isEmpty else { return scheduleReview(slot) }
        guard !watch.users.isEmpty else { return }
        let interval = recheckInterval
        // The delay is random, so that devices that connected together are not rechecked together.
        setTimer(of: slot, after: watch.device.onCore { $0.random(in: interval / 2...interval) }) { $0.recheck(slot) }
    }

    private var recheckInterval: UInt64 { UInt64(context.configuration.timing.presenceRecheckSeconds) * 1_000_000_000 }

    /// Schedules a check of the doubted users. The delay lets more of them share the check. The client may also send
    /// its list again meanwhile, which makes the check unnecessary.
    private func scheduleReview(_ slot: UInt32) { setTimer(of: slot, after: Watch.interval) { $0.review(slot) } }

    private func review(_ slot: UInt32) {
        guard let watch = watches[slot], !watch.isUnderWay, !watch.doubted.isEmpty else { return }
        if let wait = rates.takeCheck(of: watch.doubted.count, now: context.clock.now()) {
            return setTimer(of: slot, after: wait) { $0.review(slot) }
        }
        watches[slot]?.doubted = []
        watches[slot]?.isUnderWay = true
        watch.device.node.onCore {
            Contacts.of($0).find(of: self.id, among: watch.doubted.sorted()) { [weak self] contacts, blocking in
                self?.onCore { $0.reviewed(slot, watch.doubted, contacts, blocking: blocking) }
            }
        }
    }

    private func reviewed(_ slot: UInt32, _ asked: Set<UserID>, _ contacts: [UserID]?, blocking: [UserID]) {
        defer { afterCheck(slot) }
        guard let watch = watches[slot], let list = watch.accepted else { return }
        guard let contacts else {
            watches[slot]?.doubted.formUnion(asked)
            return
        }
        _ = accept(list, among: asked, contacts, blocking: blocking, for: watch, isNew: false)
    }

    /// Checks all watched users again. Every change of permission should cause a review, so this periodic check is only
    /// a safety net.
    private func recheck(_ slot: UInt32) {
        guard let watch = watches[slot], !watch.isUnderWay else { return }
        watches[slot]?.isUnderWay = true
        watch.device.node.onCore {
            Contacts.of($0).findAgain(of: self.id, among: watch.users) { [weak self] contacts in
                self?.onCore { $0.rechecked(slot, contacts) }
            }
        }
    }

    private func rechecked(_ slot: UInt32, _ contacts: [UserID]?) {
        if let contacts, let watch = watches[slot] {
            watches[slot]?.doubted.formUnion(Set(watch.users).subtracting(contacts))
        }
        afterCheck(slot)
    }

    private func setTimer(of slot: UInt32, after delay: UInt64, _ body: @escaping @Sendable (isolated User) -> Void) {
        watches[slot]?.timer?.cancel()
        watches[slot]?.timer = schedule(after: delay, body)
    }
}

extension Device {
    /// Has the watched users checked again if `event` may have changed who can be watched. A user can watch the people
    /// who have written in a private conversation that both belong to.
    func reviewWatched(after event: Message) {
        switch event.change?.kind {
        case nil:
            guard !refusedToWatch.isEmpty, refusedToWatch.contains(event.sender) else { return }
            user.onCore { [sender = event.sender] in $0.reviewWatched(by: self) { $0 == sender } }
        case .members(let members):
            let isOwn = members.added.contains(user.id) || members.removed.contains(user.id)
            guard isOwn || !members.removed.isEmpty else { return }
            user.onCore { [removed = Set(members.removed)] in
                $0.reviewWatched(by: self) { isOwn || removed.contains($0) }
            }
        case .conversation where event.change?.update?.changed.contains(.visibility) == true:
            user.onCore { $0.reviewWatched(by: self) { _ in true } }
        default: break
        }
    }
}
