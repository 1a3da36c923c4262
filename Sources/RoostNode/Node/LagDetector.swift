/// Decides whether the node runs only for moments, as on a machine that swaps. Its pauses may be too short for an
/// election, but a send waits for one of them at each of its steps.
struct LagDetector: Sendable {
    /// A lag ends after this many punctual ticks, because the other nodes may need this one to lead.
    private static let recovery: Int = 3

    /// The node lags once it has stood still for this many periods of 100 ms, without recovering in between.
    private let limit: Int
    private var lostPeriods: Int = 0
    private var punctualTicks: Int = 0

    init(electionMilliseconds: Int) { limit = max(6, electionMilliseconds / 100) }

    var isLagging: Bool { lostPeriods >= limit }

    /// Returns true if `isLagging` has changed.
    /// - Parameter lag: by how many periods the tick is late.
    mutating func tick(lag: Int) -> Bool {
        let wasLagging: Bool = isLagging
        punctualTicks = lag > 0 ? 0 : punctualTicks + 1
        // A single pause is over by the time it is noticed, so it never reaches the limit.
        if lag > 0 { lostPeriods += min(lag + 1, limit - 1) }
        if punctualTicks >= Self.recovery { lostPeriods = 0 }
        return isLagging != wasLagging
    }
}
