import DequeModule
import RoostChat
import RoostCore

/// Keeps the `User` and `Device` actors of this node. Each device has a *slot*, the number by which the partitions'
/// leaders address its session.
final class Users {
    /// The most users without a device here who get a `User` actor of their own. Further ones share a single actor and
    /// its rate limits, so that inventing users gains nothing.
    private static let maxAbsent = 65_536
    /// How long a new session waits for a partition without a leader, in nanoseconds.
    private static let openingPatience: UInt64 = 5_000_000_000
    /// How long a new session waits for the `overview` frame that its client has announced, in nanoseconds. After that,
    /// the session opens without it.
    private static let overviewPatience: UInt64 = 1_000_000_000

    private let life: NodeLife
    private var present: [UserID: User] = [:]
    /// The users without a device here. They are kept until their rate limits have recovered, because reconnecting
    /// would otherwise reset the limits.
    private var absent: [UserID: User] = [:]
    private let crowd: User
    private var sweptAt: UInt64 = 0
    private var devices: [UInt32: Device] = [:]
    private var nextSlot: UInt32
    /// The time, on the node's clock, since which the node has always had at least one session.
    private(set) var occupiedSince: UInt64 = 0
    /// The sessions' next heartbeats, in the order in which they are due. A queue costs less than a timer for each
    /// session.
    private var heartbeats: Deque<(due: UInt64, slot: UInt32)> = []
    private var openings: Deque<(due: UInt64, slot: UInt32)> = []
    private var held: Deque<(due: UInt64, slot: UInt32)> = []
    /// The devices that have frames to write at the end of this turn of the event loop.
    private var marked: [Device] = []

    init(_ life: NodeLife) {
        self.life = life
        crowd = User(UserID(.zero), context: life.context)
        // Start at a random slot, so that frames for sessions from before a restart miss the new ones.
        nextSlot = UInt32(truncatingIfNeeded: life.generator.next()) & 0x0fff_ffff
    }

    private var now: UInt64 { life.context.clock.now() }

    // MARK: Users

    func connected(_ id: UserID) -> User? { present[id] }

    /// Returns the actor that holds a user's rate limits, whether the user is connected here or not.
    subscript(id: UserID) -> User {
        if let user = present[id] ?? absent[id] { return user }
        if absent.count >= Self.maxAbsent { sweep() }
        guard absent.count < Self.maxAbsent else { return crowd }
        let user = User(id, context: life.context)
        absent[id] = user
        return user
    }

    /// Forgets the absent users whose rate limits have recovered. Runs at most once a second, because it visits every
    /// absent user.
    func sweep() {
        guard sweptAt == 0 || now >= sweptAt + 1_000_000_000 else { return }
        sweptAt = now
        absent = absent.filter { !$0.value.onCore { $0.isRested } }
    }

    // MARK: Devices

    var deviceCount: Int { devices.count }
    /// All devices, sorted by slot.
    var allDevices: [Device] { devices.values.sorted { $0.slot < $1.slot } }
    func device(_ slot: UInt32) -> Device? { devices[slot] }

    func takeSlot() -> UInt32 {
        repeat { nextSlot &+= 1 } while devices[nextSlot] != nil || nextSlot == 0
        return nextSlot
    }

    func add(_ admitted: AdmittedSession, on socket: any SessionSocket) -> Device {
        if devices.isEmpty { occupiedSince = now }
        let id = admitted.request.user
        let user = present[id] ?? absent.removeValue(forKey: id) ?? User(id, context: life.context)
        let device = Device(admitted, of: user, on: socket)
        present[id] = user
        devices[device.slot] = device
        scheduleHeartbeat(of: device.slot)
        openings.append((now + Self.openingPatience, device.slot))
        if device.onCore({ $0.isHeld }) { held.append((now + Self.overviewPatience, device.slot)) }
        return device
    }

    /// Removes a device. Returns false if it was not registered here.
    func remove(_ device: Device) -> Bool {
        guard devices[device.slot] === device else { return false }
        devices[device.slot] = nil
        let user = device.user
        user.onCore { $0.remove(device) }
        if !user.onCore({ $0.isConnected }) {
            present[user.id] = nil
            if !user.onCore({ $0.isRested }) { absent[user.id] = user }
        }
        return true
    }

    private func scheduleHeartbeat(of slot: UInt32) {
        heartbeats.append((now + UInt64(life.context.configuration.timing.heartbeatSeconds) * 1_000_000_000, slot))
    }

    func tick() {
        let now = now
        while let (due, slot) = held.first, due <= now {
            held.removeFirst()
            devices[slot]?.onCore { $0.release() }
        }
        while let (due, slot) = openings.first, due <= now {
            openings.removeFirst()
            devices[slot]?.onCore { $0.openIncomplete() }
        }
        while let (due, slot) = heartbeats.first, due <= now {
            heartbeats.removeFirst()
            guard let device = devices[slot] else { continue }
            scheduleHeartbeat(of: slot)
            device.onCore { $0.heartbeat() }
        }
    }

    func stop() {
        for user in present.values { user.onCore { $0.stop() } }
        present = [:]
        devices = [:]
        marked = []
    }

    func checkInvariants() -> [String] {
        var broken: [String] = []
        for device in allDevices {
            broken += device.onCore { $0.window.checkInvariants() }.map { "session \(device.session): \($0)" }
            if present[device.user.id]?.onCore({ $0.has(device) }) != true {
                broken.append("session \(device.session): not among those of its user")
            }
        }
        return broken
    }

    // MARK: The end of the turn

    var hasMarked: Bool { !marked.isEmpty }

    func mark(_ device: Device) {
        marked.append(device)
        life.needTurn()
    }

    func flush() { for device in exchange(&marked, with: []) { device.onCore { $0.flush() } } }
}
