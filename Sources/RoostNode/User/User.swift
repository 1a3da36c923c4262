import RoostChat
import RoostCore
import RoostProtocol

/// One person at this node: their connected devices, the rates that those share, and whom they watch.
actor User: CoreActor {
    /// A device's presence subscription and its permission check. Checks run one at a time, at most once a second. If
    /// several lists arrive in the meantime, only the newest is kept.
    private struct Watch {
        static let interval: UInt64 = 1_000_000_000

        let device: Device
        var waiting: ClientSubscription?
        var isUnderWay = false
        /// On the node's clock.
        var notBefore: UInt64 = 0
        var timer: (any ScheduledTimer)?
        /// What the device watches.
        var users: [UserID] = []
        /// Those who have blocked the user, and were reported as offline.
        var blocking: Set<UserID> = []
    }

    nonisolated let context: NodeContext
    nonisolated let id: UserID
    nonisolated var unownedExecutor: UnownedSerialExecutor { context.executor.asUnownedSerialExecutor() }

    /// In the order they came.
    private(set) var devices: [Device] = []
    private var rates = UserRates()
    /// By the device's slot.
    private var watches: [UInt32: Watch] = [:]

    init(_ id: UserID, context: NodeContext) { (self.id, self.context) = (id, context) }

    // MARK: Devices

    var isConnected: Bool { !devices.isEmpty }
    func has(_ device: Device) -> Bool { devices.contains { $0 === device } }

    /// A device has one session at most. Of two, the older is closed; returns false if that is this one.
    func admit(_ device: Device) -> Bool {
        let other = devices.first { $0.id == device.id }
        let isNewer = other.map { $0.generation < device.generation || $0.isLimited } ?? true
        if isNewer { devices.append(device) }
        (isNewer ? other : device)?.onCore { $0.replace() }
        return isNewer
    }

    /// A session of one of the devices is known, here or elsewhere.
    func endOlder(than entry: PresenceEntry) {
        devices.first { $0.id == entry.device && $0.generation < entry.generation }?.onCore { $0.replace() }
    }

    func remove(_ device: Device) {
        devices.removeAll { $0 === device }
        watches.removeValue(forKey: device.slot)?.timer?.cancel()
        if devices.isEmpty { rates.disconnected() }
    }

    /// These partitions have something of the user's, or soon may.
    func follow(_ footprint: PartitionSet) { for device in devices { device.onCore { $0.follow(footprint) } } }

    func signOut() {
        for device in devices {
            device.onCore { $0.close(code: 4401, reason: "the account was disabled or the token revoked") }
        }
    }

    func judge(_ revocations: TokenRevocations) { for device in devices { device.onCore { $0.judge(revocations) } } }

    func stop() { (devices, watches) = ([], [:]) }

    // MARK: Rates

    /// Whether a new `User` would be allowed no more than this one.
    var isRested: Bool { rates.isRested(at: context.clock.now()) }

    /// Charges a message. Returns the nanoseconds to wait if it is over the limit.
    func takeMessage(of size: Int, isPiece: Bool = false) -> UInt64? {
        rates.takeMessage(of: size, isPiece: isPiece, context.configuration.limits, now: context.clock.now())
    }

    /// Nanoseconds until the user may have more of it; nil: at once.
    func wait(for share: UserRates.Share) -> UInt64? {
        rates.wait(for: share, context.configuration.limits, now: context.clock.now())
    }

    /// Goes into debt if necessary.
    func charge(_ share: UserRates.Share, _ count: Int, now: UInt64) {
        rates.charge(share, count, context.configuration.limits, now: now)
    }

    /// Charges the user, unless they have to wait.
    func take(_ share: UserRates.Share, _ count: Int) -> Bool {
        guard wait(for: share) == nil else { return false }
        charge(share, count, now: context.clock.now())
        return true
    }

    // MARK: Watching

    func subscribe(_ device: Device, to subscription: ClientSubscription) {
        let limit = context.configuration.limits.maxPresenceSubscriptions
        let (users, frame) = (Set(subscription.users).sorted(), subscription.id)
        guard users.count <= limit else {
            return device.onCore { $0.refuse(.invalidField, "presence: at most \(limit) users", id: frame) }
        }
        watches[device.slot, default: Watch(device: device)].waiting = subscription
        watches[device.slot]?.waiting?.users = users
        check(device.slot)
    }

    private func check(_ slot: UInt32) {
        guard let watch = watches[slot], !watch.isUnderWay, let wanted = watch.waiting else { return }
        let now = context.clock.now()
        let wait = now < watch.notBefore ? watch.notBefore - now : rates.takeCheck(of: wanted.users.count, now: now)
        if let wait { return setTimer(of: slot, after: wait) { $0.check(slot) } }
        watches[slot]?.waiting = nil
        watches[slot]?.isUnderWay = true
        watches[slot]?.notBefore = now + Watch.interval
        watch.device.node.onCore {
            Contacts.of($0).find(of: self.id, among: wanted.users) { [weak self] contacts, blocking in
                self?.onCore { $0.checked(slot, wanted, contacts, blocking: blocking) }
            }
        }
    }

    private func checked(_ slot: UInt32, _ wanted: ClientSubscription, _ contacts: [UserID]?, blocking: [UserID]) {
        guard let watch = watches[slot] else { return }
        defer { afterCheck(slot) }
        guard let contacts else {
            return watch.device.onCore {
                $0.refuse(
                    .unavailable, "presence: the users you may watch cannot be looked up right now", id: wanted.id,
                    retryAfter: $0.random(in: 500...1_500))
            }
        }
        guard watch.device.node.onCore({ $0.watchers.subscribe(slot, to: contacts) }) else {
            return watch.device.onCore {
                $0.refuse(
                    .rateLimited, "presence: this node watches too many users", id: wanted.id,
                    retryAfter: $0.random(in: 5_000...15_000))
            }
        }
        watches[slot]?.users = contacts
        watches[slot]?.blocking = Set(blocking)
        let known = Set(contacts + blocking)
        watch.device.onCore { device in
            // Strangers and nonexistent users get the same answer.
            device.write(SubscribedFrame(id: wanted.id, refused: wanted.users.filter { !known.contains($0) }))
            // A refusal would give the block away. They look like somebody who is offline and hides since when.
            let untold = blocking.filter { !watch.blocking.contains($0) }
            device.tell(untold.map { PresenceFrame(user: $0, status: .offline(lastSeen: nil)) })
        }
    }

    /// Checks a waiting list, or schedules the periodic recheck.
    private func afterCheck(_ slot: UInt32) {
        watches[slot]?.isUnderWay = false
        guard let watch = watches[slot], watch.waiting == nil else { return check(slot) }
        watch.timer?.cancel()
        guard !watch.users.isEmpty else { return }
        let interval = UInt64(context.configuration.timing.presenceRecheckSeconds) * 1_000_000_000
        // Jitter, so that devices that connected together are not rechecked together.
        setTimer(of: slot, after: watch.device.onCore { $0.random(in: interval / 2...interval) }) { $0.recheck(slot) }
    }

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
        // If the lookup failed, keep the list until the next recheck.
        if let contacts, let watch = watches[slot] {
            let known = Set(contacts)
            let lost = watch.users.filter { !known.contains($0) }
            watches[slot]?.users = contacts
            if !lost.isEmpty { watch.device.node.onCore { $0.watchers.revoke(lost, from: slot) } }
        }
        afterCheck(slot)
    }

    private func setTimer(of slot: UInt32, after delay: UInt64, _ body: @escaping @Sendable (isolated User) -> Void) {
        watches[slot]?.timer?.cancel()
        watches[slot]?.timer = schedule(after: delay, body)
    }
}
