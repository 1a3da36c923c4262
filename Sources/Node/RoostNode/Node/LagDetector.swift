/// Decides whether the node *lags*, that is, whether its process keeps being paused, as on a machine that swaps. The
/// pauses may be too short to cause an election, but they delay a message at each step of its way. The detector
/// measures how late the node's ticks of 100 ms are.
struct LagDetector: Sendable {
    /// A lag ends after this many punctual ticks, because the other nodes may need this one to lead.
    private static let recovery: Int = 3
    /// While most nodes lag, a lag ends only after this many punctual ticks. Otherwise each node in turn would seem
    /// healthy for a moment, and all leaderships would move to it.
    private static let recoveryAmongLagging: Int = 20

    /// The node lags once it has stood still for this many periods of 100 ms, without recovering in between.
    private let limit: Int
    private var lostPeriods: Int = 0
    private var punctualTicks: Int = 0

    init(electionMilliseconds: Int) { limit = max(6, electionMilliseconds / 100) }

    var isLagging: Bool { lostPeriods >= limit }

    /// Records a tick. Returns true if `isLagging` has changed.
    /// - Parameters:
    ///   - lag: by how many periods of 100 ms the tick is late.
    ///   - othersLag: whether too few of the other nodes are fit to lead.
    mutating func tick(lag: Int, othersLag: Bool = false) -> Bool {
        let wasLagging = isLagging
        punctualTicks = lag > 0 ? 0 : punctualTicks + 1
        // A single pause is over by the time it is noticed, so it is capped to stay below the limit.
        if lag > 0 { lostPeriods += min(lag + 1, limit - 1) }
        if punctualTicks >= (wasLagging && othersLag ? Self.recoveryAmongLagging : Self.recovery) { lostPeriods = 0 }
        return isLagging != wasLagging
    }
}
