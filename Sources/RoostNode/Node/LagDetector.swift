/// Decides whether the node runs only for moments, as on a machine that swaps. Its pauses may be too short for an
/// election, but a send waits for one of them at each of its steps.
struct LagDetector: Sendable {
    /// A lag ends after this many punctual ticks, because the other nodes may need this one to lead.
    private static let recovery: Int = 3
    /// While most nodes lag, a lag ends only after this many. Otherwise each node would seem fit for a moment in turn,
    /// and all leaderships would move to it.
    private static let recoveryAmongLagging: Int = 20

    /// The node lags once it has stood still for this many periods of 100 ms, without recovering in between.
    private let limit: Int
    private var lostPeriods: Int = 0
    private var punctualTicks: Int = 0

    init(electionMilliseconds: Int) { limit = max(6, electionMilliseconds / 100) }

    var isLagging: Bool { lostPeriods >= limit }

    /// Returns true if `isLagging` has changed.
    /// - Parameters:
    ///   - lag: by how many periods the tick is late.
    ///   - othersLag: whether too few of the other nodes are fit to lead.
    mutating func tick(lag: Int, othersLag: Bool = false) -> Bool {
        let wasLagging: Bool = isLagging
        punctualTicks = lag > 0 ? 0 : punctualTicks + 1
        // A single pause is over by the time it is noticed, so it never reaches the limit.
        if lag > 0 { lostPeriods += min(lag + 1, limit - 1) }
        if punctualTicks >= (wasLagging && othersLag ? Self.recoveryAmongLagging : Self.recovery) { lostPeriods = 0 }
        return isLagging != wasLagging
    }
}
