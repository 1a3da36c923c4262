/// Decides when a silent connection is pinged, when a spare one is dialled beside it, and when it is given up. Rule 2.5 of
/// docs/internals/sdk-behaviour.md has the times, which are milliseconds.
struct Liveness: Sendable {
    enum Step {
        case ping
        /// Dial the node that comes so many places after the present one.
        case dialSpare(offset: Int)
        case dropSpare
        case hangUp
    }

    /// An operation may be unanswered for this long before a ping follows it.
    private static let pingAfter: UInt64 = 1_500
    private static let patienceBounds: ClosedRange<UInt64> = 1_500...10_000
    /// A connection is given up so long after a ping. The shorter time is for one that was doubtful before the ping.
    private static let pongWithin: (usual: UInt64, urgent: UInt64) = (20_000, 5_000)
    /// A node's own pings are a sign of life, and may be this late.
    private static let heartbeatMargin: UInt64 = 2_000
    /// A second move within this time suggests that the line is slow, rather than the nodes.
    private static let calmAfter: UInt64 = 15_000
    /// The extra time for a long frame. It ends if no connection has been left for `lasts` beyond that time.
    private static let slackTimes: (least: UInt64, most: UInt64, lasts: UInt64) = (15_000, 120_000, 60_000)
    private static let maxFailures: Int = 4
    private static let maxDialTime: UInt64 = 10_000

    private let pingInterval: UInt64?
    /// It is nil until the welcome.
    private var heartbeat: UInt64?
    private var heardAt: UInt64 = 0
    private var pingedAt: UInt64?
    private var hangUpAt: UInt64 = .max
    /// How long a ping may be unanswered before a spare is dialled. It grows on a slow line.
    private var patience: UInt64 = Self.patienceBounds.lowerBound
    /// When the next spare is dialled, or the present one is dropped.
    private var spareDueAt: UInt64 = .max
    private(set) var hasSpare: Bool = false
    /// How many spares were dialled since the connection fell silent.
    private(set) var spares: Int = 0
    private var movedAt: UInt64?
    /// How many silent connections were left since the last answer.
    private var departures: Int = 0
    private var leftAt: UInt64 = 0
    /// When one connection after another falls silent, a long frame is probably in the way, and gets this extra time.
    private var slack: UInt64 = 0
    /// The pong of a ping that is written from this time on proves that no abandoned dial has replaced the session.
    private var proofDueAt: UInt64 = .max
    private var unansweredPings: Int = 0
    /// How many pongs are still to come up to that proof, or 0 if its ping is not written yet.
    private var pongsUntilProof: Int = 0

    init(pingInterval: UInt64?) { self.pingInterval = pingInterval }

    /// The node has answered a ping or an operation.
    mutating func answered() { departures = 0 }

    private mutating func left(now: UInt64) {
        guard heartbeat != nil else { return }
        (departures, leftAt) = (departures + 1, now)
        if departures > 1 { slack = min(max(2 * slack, Self.slackTimes.least), Self.slackTimes.most) }
    }

    /// A dial counts like an operation and the ping after it. After many failures in a row, a spare would only add load.
    mutating func dialled(afterFailures failures: Int, now: UInt64) {
        (heartbeat, pingedAt, unansweredPings, pongsUntilProof) = (nil, now + Self.pingAfter, 0, 0)
        spareDueAt = failures > Self.maxFailures ? .max : now + Self.pingAfter + patience
    }

    mutating func welcomed(heartbeat: UInt64) { self.heartbeat = heartbeat }

    /// Returns whether a spare must be dropped.
    mutating func heard(now: UInt64) -> Bool {
        if let pingedAt { setPatience(max(patience / 2, 2 * (now - min(now, pingedAt)))) }
        return reset(now: now)
    }

    /// The connection has ended, or has answered. Returns whether a spare must be dropped.
    mutating func reset(now: UInt64) -> Bool {
        if hasSpare { dialAbandoned(now: now) }
        defer { hasSpare = false }
        heardAt = now
        pingedAt = nil
        hangUpAt = .max
        spareDueAt = .max
        spares = 0
        return hasSpare
    }

    /// The spare has taken the connection's place.
    mutating func moved(now: UInt64) {
        if let movedAt, now < movedAt + Self.calmAfter { setPatience(2 * patience) }
        if heartbeat == nil { dialAbandoned(now: now) }
        left(now: now)
        movedAt = now
        hasSpare = false
        unansweredPings = 0
        pongsUntilProof = 0
        _ = reset(now: now)
    }

    /// A dial that has timed out may still reach its node, unlike one that was refused at once.
    mutating func gaveUp(now: UInt64) {
        if heartbeat == nil, let pingedAt, now >= pingedAt { dialAbandoned(now: now) }
    }

    private mutating func dialAbandoned(now: UInt64) { (proofDueAt, pongsUntilProof) = (now + Self.maxDialTime, 0) }

    mutating func ponged() {
        answered()
        if pongsUntilProof == 1 { proofDueAt = .max }
        (unansweredPings, pongsUntilProof) = (max(0, unansweredPings - 1), max(0, pongsUntilProof - 1))
    }

    mutating func spareFailed(now: UInt64) {
        dialAbandoned(now: now)
        (hasSpare, spareDueAt) = (false, heartbeat == nil ? .max : now + (125 << min(spares, 6)))
    }

    /// Whether a dial that this client has given up may have replaced its session. Only a round trip rules that out,
    /// because a process that is slow or has stood still reads old frames late.
    var mayHaveReplacedItself: Bool { hasSpare || proofDueAt < .max }

    /// Returns whether a ping must be written.
    mutating func ping(isUrgent: Bool, now: UInt64) -> Bool {
        if now > leftAt + slack + Self.slackTimes.lasts { (slack, departures) = (0, 0) }
        hangUpAt = min(hangUpAt, now + (isUrgent ? Self.pongWithin.urgent : Self.pongWithin.usual) + slack)
        guard pingedAt == nil else { return false }
        (pingedAt, spareDueAt) = (now, now + patience + slack)
        unansweredPings += 1
        if now >= proofDueAt, pongsUntilProof == 0 { pongsUntilProof = unansweredPings }
        return true
    }

    /// - Parameter waitingSince: when the oldest unanswered operation was written.
    func deadline(waitingSince: UInt64?) -> UInt64 {
        guard pingedAt == nil, let heartbeat else { return min(hangUpAt, spareDueAt) }
        if heardAt >= proofDueAt, pongsUntilProof == 0 { return heardAt }
        let idle: UInt64 = heardAt + min(pingInterval ?? .max, heartbeat + Self.heartbeatMargin)
        return min(idle, waitingSince.map { max($0, heardAt) + Self.pingAfter } ?? .max)
    }

    mutating func step(waitingSince: UInt64?, now: UInt64) -> Step? {
        guard now >= deadline(waitingSince: waitingSince) else { return nil }
        if now >= hangUpAt {
            left(now: now)
            return .hangUp
        }
        if pingedAt == nil, ping(isUrgent: now >= heardAt + (heartbeat ?? 0), now: now) { return .ping }
        guard hasSpare else {
            (hasSpare, spares) = (true, spares + 1)
            spareDueAt = now + min(Self.maxDialTime, patience << min(spares, 6))
            return .dialSpare(offset: spares)
        }
        spareFailed(now: now)
        return .dropSpare
    }

    private mutating func setPatience(_ wanted: UInt64) {
        patience = min(max(wanted, Self.patienceBounds.lowerBound), Self.patienceBounds.upperBound)
    }
}
