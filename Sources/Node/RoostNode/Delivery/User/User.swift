import RoostChat
import RoostCore
import RoostProtocol

/// One person at this node: their connected devices, the rate limits that those devices share, and whose presence they
/// watch.
actor User: CoreActor {
    nonisolated let context: NodeContext
    nonisolated let id: UserID
    nonisolated var unownedExecutor: UnownedSerialExecutor { context.executor.asUnownedSerialExecutor() }

    /// The user's devices at this node, in the order in which they connected.
    private(set) var devices: [Device] = []
    var rates = UserRates()
    /// The presence subscription of each device, by its slot (the number of its session on this node).
    var watches: [UInt32: Watch] = [:]

    init(_ id: UserID, context: NodeContext) {
        self.id = id
        self.context = context
    }

    // MARK: Devices

    var isConnected: Bool { !devices.isEmpty }
    func has(_ device: Device) -> Bool { devices.contains { $0 === device } }

    /// Adds a device's new session. A device has at most one session, so if it has another one here, the older of the
    /// two is closed. Returns false if the new session is the one that was closed.
    func admit(_ device: Device) -> Bool {
        let other = devices.first { $0.id == device.id }
        let isNewer = other.map { $0.generation < device.generation || $0.isLimited } ?? true
        if isNewer { devices.append(device) }
        (isNewer ? other : device)?.onCore { $0.replace() }
        return isNewer
    }

    /// Closes a device's session here if `entry`, from the cluster's presence table, shows that the same device has a
    /// newer session on any node.
    func endOlder(than entry: PresenceEntry) {
        devices.first { $0.id == entry.device && $0.generation < entry.generation }?.onCore { $0.replace() }
    }

    func remove(_ device: Device) {
        devices.removeAll { $0 === device }
        watches.removeValue(forKey: device.slot)?.timer?.cancel()
        if devices.isEmpty { rates.disconnected() }
    }

    /// Subscribes the user's devices to the partitions in `footprint`, in which the user is or may soon be a member of
    /// a conversation.
    func follow(_ footprint: PartitionSet) { for device in devices { device.onCore { $0.follow(footprint) } } }

    func signOut() { for device in devices { device.onCore { $0.signOut() } } }

    func judge(_ revocations: TokenRevocations) { for device in devices { device.onCore { $0.judge(revocations) } } }

    func stop() {
        devices = []
        watches = [:]
    }

    // MARK: Rates

    /// Whether the user's rate limits have fully recovered, so that discarding this actor would not give them a fresh
    /// allowance.
    var isRested: Bool { rates.isRested(at: context.clock.now()) }

    /// Charges a message to the user's rate limits. If the user is over a limit, returns the nanoseconds to wait
    /// instead.
    func chargeRateLimit(of size: Int, isPiece: Bool = false) -> UInt64? {
        rates.chargeRateLimit(of: size, isPiece: isPiece, context.configuration.limits, now: context.clock.now())
    }

    /// Returns the nanoseconds until the user may cause more work of this kind, or nil if they need not wait.
    func wait(for share: UserRates.Share) -> UInt64? {
        rates.wait(for: share, context.configuration.limits, now: context.clock.now())
    }

    /// Charges `count` units of work to the user, even if that takes them over their limit.
    func charge(_ share: UserRates.Share, _ count: Int, now: UInt64) {
        rates.charge(share, count, context.configuration.limits, now: now)
    }

    /// Charges `count` units of work to the user and returns true, unless they are already over their limit.
    func take(_ share: UserRates.Share, _ count: Int) -> Bool {
        guard wait(for: share) == nil else { return false }
        charge(share, count, now: context.clock.now())
        return true
    }
}
