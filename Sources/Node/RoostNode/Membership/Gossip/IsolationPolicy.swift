import RoostModel

/// Decides whether a node is cut off from the majority, and which devices it sends away (disconnects) meanwhile. The
/// node may be the last one alive, so a device that keeps coming back can stay. See
/// docs/internals/decisions/0056-half-dead-machines.md.
///
/// Time is counted in the node's ticks of 100 ms, so a node whose process was paused does not conclude that it is cut
/// off.
///
/// A device is refused several times, because a load balancer may bring it straight back. One that stays is admitted on
/// the strength of its former session, and only with the same token, since its user's leader may be out of reach. So a
/// token that is revoked meanwhile goes on working here, but its device can send nothing, and receives nothing new.
struct IsolationPolicy: Sendable {
    struct DeviceKey: Sendable, Hashable {
        var user: UserID
        var device: DeviceID
    }

    /// A device is sent away at most once in this many ticks.
    private static let interval: Int = 300
    /// For this many ticks after a device was sent away, its new sessions may be refused, because a load balancer may
    /// bring it straight back.
    private static let refusalSpan: Int = 40
    /// The most times that a device is refused. Refusals follow only the first time that it is sent away.
    private static let maxRefusals: Int = 3

    /// The most devices that are remembered. Further ones are not sent away.
    private let capacity: Int
    /// The node is isolated after this many ticks without a majority. That is longer than an election takes, or
    /// reconnecting to a peer.
    private let delay: Int
    private var ticksWithoutMajority: Int = 0
    private var sentAway: [DeviceKey: (tick: Int, refusalsLeft: Int)] = [:]

    init(capacity: Int, electionMilliseconds: Int) {
        self.capacity = capacity
        delay = max(25, 2 * electionMilliseconds / 100)
    }

    var isIsolated: Bool { ticksWithoutMajority >= delay }

    mutating func tick(hearsMajority: Bool) {
        ticksWithoutMajority = hearsMajority ? 0 : ticksWithoutMajority + 1
        if hearsMajority, !sentAway.isEmpty { sentAway = [:] }
    }

    /// Whether to close the device's session now.
    mutating func sendsAway(_ key: DeviceKey) -> Bool {
        let last = sentAway[key]?.tick
        guard isIsolated, last.map({ ticksWithoutMajority >= $0 + Self.interval }) ?? (sentAway.count < capacity) else {
            return false
        }
        sentAway[key] = (ticksWithoutMajority, last == nil ? Self.maxRefusals : 0)
        return true
    }

    /// Whether to refuse the device a new session.
    mutating func refuses(_ key: DeviceKey) -> Bool {
        guard let (tick, left) = sentAway[key], left > 0, ticksWithoutMajority < tick + Self.refusalSpan else {
            return sendsAway(key)
        }
        sentAway[key] = (tick, left - 1)
        return true
    }
}
