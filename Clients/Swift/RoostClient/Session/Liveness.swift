/// Decides when a silent connection is pinged, when a *spare* connection to another node is dialled beside it, and when
/// the connection is given up. All times are in milliseconds. Rule 2.5 of docs/internals/sdk-behaviour.md lists them.
struct Liveness: Sendable {
    enum Step {
        case ping
        /// Dial the node that comes `offset` places after the current one in the list of nodes.
        case dialSpare(offset: Int)
        case dropSpare
        case hangUp
    }

    /// An operation, such as a message, may wait this long for its result before a ping is sent.
    private static let pingAfter: UInt64 = 1_500
    private static let patienceBounds: ClosedRange<UInt64> = 1_500...10_000
    /// A connection is given up this long after an unanswered ping. The urgent time applies if the connection was
    /// already in doubt, for example after a missed heartbeat.
    private static let pongWithin: (usual: UInt64, urgent: UInt64) = (20_000, 5_000)
    /// A node's own pings, its heartbeat, are a sign of life, and may be this late.
    private static let heartbeatMargin: UInt64 = 2_000
    /// A second move to a spare within this time suggests that the client's network is slow, rather than the nodes.
    private static let calmAfter: UInt64 = 15_000
    /// The bounds of `slack`. The slack is dropped once no connection has been given up for the slack's length plus
    /// `lasts`.
    private static let slackTimes: (least: UInt64, most: UInt64, lasts: UInt64) = (15_000, 120_000, 60_000)
    private static let maxFailures: Int = 4
    private static let maxDialTime: UInt64 = 10_000

    private let pingInterval: UInt64?
    /// The interval of the node's pings. It is nil until the node's `welcome` frame has arrived.
    private var heartbeat: UInt64?
    private var heardAt: UInt64 = 0
    private var pingedAt: UInt64?
    private var hangUpAt: UInt64 = .max
    /// How long a ping may be unanswered before a spare is dialled. This time grows on a slow network.
    private var patience: UInt64 = Self.patienceBounds.lowerBound
    /// When the next spare is dialled, or the current spare is dropped.
    private var spareDueAt: UInt64 = .max
    private(set) var hasSpare: Bool = false
    /// How many spares were dialled since the connection fell silent.
    private(set) var spares: Int = 0
    private var movedAt: UInt64?
    /// How many silent connections were given up since a node last responded to a ping or an operation.
    private var departures: Int = 0
    private var leftAt: UInt64 = 0
    /// Extra time to wait for a pong. When one connection after another falls silent, the pings are probably queued
    /// behind a long frame, which needs this time to get through.
    private var slack: UInt64 = 0
    /// A dial that was abandoned may still reach its node and replace the session. The pong for a ping that is written
    /// from this time on proves that this has not happened.
    private var proofDueAt: UInt64 = .max
    private var unansweredPings: Int = 0
    /// How many pongs are still to come up to and including the proving one, or 0 if its ping is not written yet.
    private var pongsUntilProof: Int = 0

    init(pingInterval: UInt64?) { self.pingInterval = pingInterval }

    /// Notes that the node has responded to a ping or an operation.
    mutating func answered() { departures = 0 }

    private mutating func left(now: UInt64) {
        guard heartbeat != nil else { return }
        departures += 1
        leftAt = now
        if departures > 1 { slack = min(max(2 * slack, Self.slackTimes.least), Self.slackTimes.most) }
    }

    /// Notes that a connection is being dialled. A dial gets as much time as an operation and the ping after it. After
    /// many failures in a row, no spare is dialled, because it would only add load.
    mutating func dialled(afterFailures failures: Int, now: UInt64) {
        heartbeat = nil
        pingedAt = now + Self.pingAfter
        unansweredPings = 0
        pongsUntilProof = 0
        spareDueAt = failures > Self.maxFailures ? .max : now + Self.pingAfter + patience
    }

    mutating func welcomed(heartbeat: UInt64) { self.heartbeat = heartbeat }

    /// Notes that a frame has arrived. Returns whether a spare must be dropped.
    mutating func heard(now: UInt64) -> Bool {
        if let pingedAt { setPatience(max(patience / 2, 2 * (now - min(now, pingedAt)))) }
        return reset(now: now)
    }

    /// Resets the timers, because the connection has ended or has shown a sign of life. Returns whether a spare must be
    /// dropped.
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

    /// Notes that the spare has replaced the connection.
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

    /// Notes that the connection or its dial was given up. A dial that has timed out may still reach its node, unlike a
    /// dial that was refused at once.
    mutating func gaveUp(now: UInt64) {
        if heartbeat == nil, let pingedAt, now >= pingedAt { dialAbandoned(now: now) }
    }

    private mutating func dialAbandoned(now: UInt64) {
        proofDueAt = now + Self.maxDialTime
        pongsUntilProof = 0
    }

    mutating func ponged() {
        answered()
        if pongsUntilProof == 1 { proofDueAt = .max }
        unansweredPings = max(0, unansweredPings - 1)
        pongsUntilProof = max(0, pongsUntilProof - 1)
    }

    mutating func spareFailed(now: UInt64) {
        dialAbandoned(now: now)
        hasSpare = false
        spareDueAt = heartbeat == nil ? .max : now + (125 << min(spares, 6))
    }

    /// Whether a dial that this client has given up may have replaced its session. Only a round trip rules that out,
    /// because a process that is slow or has stood still reads old frames late.
    var mayHaveReplacedItself: Bool { hasSpare || proofDueAt < .max }

    /// Starts the timers for a ping. Returns whether the ping must be written, which is not the case while an earlier
    /// ping is awaited.
    mutating func ping(isUrgent: Bool, now: UInt64) -> Bool {
        if now > leftAt + slack + Self.slackTimes.lasts {
            slack = 0
            departures = 0
        }
        hangUpAt = min(hangUpAt, now + (isUrgent ? Self.pongWithin.urgent : Self.pongWithin.usual) + slack)
        guard pingedAt == nil else { return false }
        pingedAt = now
        spareDueAt = now + patience + slack
        unansweredPings += 1
        if now >= proofDueAt, pongsUntilProof == 0 { pongsUntilProof = unansweredPings }
        return true
    }

    /// Returns the time at which `step` next has something to do.
    /// - Parameter waitingSince: when the oldest operation without a result was written.
    func deadline(waitingSince: UInt64?) -> UInt64 {
        guard pingedAt == nil, let heartbeat else { return min(hangUpAt, spareDueAt) }
        if heardAt >= proofDueAt, pongsUntilProof == 0 { return heardAt }
        let idle = heardAt + min(pingInterval ?? .max, heartbeat + Self.heartbeatMargin)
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
            hasSpare = true
            spares += 1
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
