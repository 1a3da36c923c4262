import RoostChat
import RoostCore
import RoostProtocol

/// One person at this node: their connected devices, the rates that those share, and whom they watch.
actor User: CoreActor {
    nonisolated let context: NodeContext
    nonisolated let id: UserID
    nonisolated var unownedExecutor: UnownedSerialExecutor { context.executor.asUnownedSerialExecutor() }

    /// In the order they came.
    private(set) var devices: [Device] = []
    var rates = UserRates()
    /// By the device's slot.
    var watches: [UInt32: Watch] = [:]

    init(_ id: UserID, context: NodeContext) {
        self.id = id
        self.context = context
    }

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

    func signOut() { for device in devices { device.onCore { $0.signOut() } } }

    func judge(_ revocations: TokenRevocations) { for device in devices { device.onCore { $0.judge(revocations) } } }

    func stop() { (devices, watches) = ([], [:]) }

    // MARK: Rates

    /// Whether a new `User` would be allowed no more than this one.
    var isRested: Bool { rates.isRested(at: context.clock.now()) }

    /// Charges a message. Returns the nanoseconds to wait if it is over the limit.
    func chargeRateLimit(of size: Int, isPiece: Bool = false) -> UInt64? {
        rates.chargeRateLimit(of: size, isPiece: isPiece, context.configuration.limits, now: context.clock.now())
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
}
