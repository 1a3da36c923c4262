internal import RoostStorage

/// Calls `Node.tick` every 100 ms, and samples the `RecentActivity`.
final class Ticker: NodePart {
    private static let period: UInt64 = 100_000_000

    let life: NodeLife
    private var timer: (any ScheduledTimer)?
    private var ticks: UInt64 = 0
    /// Ticks that were at least 100 ms late.
    private var lateTicks: UInt64 = 0
    private var activity = RecentActivity()

    init(_ life: NodeLife) { self.life = life }
    static func of(_ node: isolated Node) -> Ticker { node.ticker }

    func start() {
        let due = now + Self.period
        timer = context.clock.schedule(after: Self.period, callback { $0.tick(due: due) })
    }

    func stop() { timer?.cancel() }

    private func tick(due: UInt64) {
        ticks += 1
        let lag = (max(now, due) - due) / Self.period
        if lag > 0 { lateTicks += 1 }
        report { [ticks] in $0.tick(ticks, lag: Int(clamping: lag)) }
        if ticks % RecentActivity.ticksASample == 0 { activity.sample(totals) }
        start()
    }

    private var totals: RecentActivity.Totals {
        let commits = context.storage.metrics().commitSeconds
        let quick = zip(commits.bounds, commits.counts).reduce(UInt64(0)) { $0 + ($1.0 <= 0.1 ? $1.1 : 0) }
        return RecentActivity.Totals(
            elections: context.counters.elections.value, unavailableSends: context.counters.unavailable.value,
            lateTicks: lateTicks, commits: commits.count, slowCommits: commits.count - quick)
    }

    var recent: NodeView.Recent { activity.view(totals) }
}
