internal import RoostModel

/// Estimates the cluster's time by counting on from the last time that a node has sent, because the device's own clock
/// may be hours off. The cluster's times are in microseconds since 1970, and `now` is a monotonic time in milliseconds.
struct ClusterClock: Sendable {
    private var last: (time: Int64, now: UInt64)?

    mutating func set(_ time: Int64, now: UInt64) { last = (time, now) }

    /// Notes that the cluster's time is at least `time`. That corrects an estimate that has fallen behind.
    mutating func passed(_ time: Int64, now: UInt64) {
        if time > self.time(now: now) ?? .min { set(time, now: now) }
    }

    /// Returns the cluster's time, or nil until a node has sent any time.
    func time(now: UInt64) -> Int64? {
        last.map { $0.time &+ (Int64(clamping: now) - Int64(clamping: $0.now)) &* 1_000 }
    }
}

/// Tracks the time from which a device asks for messages when it connects. A node uses that time only for a device that
/// is new, or that the cluster has forgotten. The methods take the cluster's times, in microseconds.
struct Bookmark: Sendable {
    /// A device that asks to start `now` starts this many seconds before the node's `welcome` frame.
    private static let nowBegins = 10.0
    /// The most seconds by which a message may arrive later than a newer message.
    private static let late = 60.0

    /// Where the device began. The bookmark is never earlier than this.
    private var first: SessionStart
    private var hadSession = false
    private var welcomedAt: Int64?
    private var isCaughtUp = false
    /// All messages up to this time have arrived.
    private var arrivedTo: Int64?

    init(_ start: SessionStart) { first = start }

    mutating func welcomed(at time: Int64?) {
        if !hadSession, let seconds = time.map(Self.seconds) {
            // A node treats a start in the future as `now`.
            if case .at(let wanted) = first, wanted > seconds { first = .now }
            if first == .now { first = .at(seconds - Self.nowBegins) }
        }
        hadSession = true
        welcomedAt = time
        isCaughtUp = false
    }

    mutating func caughtUp() {
        isCaughtUp = true
        if let welcomedAt { arrivedTo = max(welcomedAt, arrivedTo ?? .min) }
    }

    mutating func arrived(sentAt: Int64) {
        if isCaughtUp { arrivedTo = max(sentAt, arrivedTo ?? .min) }
    }

    /// Returns the start for the next connection.
    /// - Parameter oldestWaiting: the time of the oldest message that the application has not finished handling.
    func start(oldestWaiting: Int64?) -> SessionStart {
        guard let complete = arrivedTo else { return first }
        let since = Self.seconds(min(complete, oldestWaiting ?? .max)) - Self.late
        if case .at(let began) = first, began > since { return first }
        return .at(max(0, since))
    }

    private static func seconds(_ microseconds: Int64) -> Double { Double(microseconds) / 1_000_000 }
}
