import DequeModule
internal import RoostStorage

/// Calls `Node.tick` every 100 ms. It also remembers what the node's counters have done lately, so that one look at the
/// node shows whether it is struggling.
final class Ticker: NodePart {
    private struct Totals {
        var elections: UInt64 = 0
        var unavailableSends: UInt64 = 0
        var lateTicks: UInt64 = 0
        var commits: UInt64 = 0
        var slowCommits: UInt64 = 0
    }

    private static let period: UInt64 = 100_000_000
    /// A sample is taken every 5 s.
    private static let ticksASample: UInt64 = 50
    private static let maxSamples = 36

    let life: NodeLife
    private var timer: (any ScheduledTimer)?
    private var ticks: UInt64 = 0
    /// Ticks that were at least 100 ms late.
    private var lateTicks: UInt64 = 0
    private var samples: Deque<Totals> = [Totals()]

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
        if ticks % Self.ticksASample == 0 { samples.append(totals) }
        if samples.count > Self.maxSamples { samples.removeFirst() }
        start()
    }

    private var totals: Totals {
        let commits = context.storage.metrics().commitSeconds
        let quick = zip(commits.bounds, commits.counts).reduce(UInt64(0)) { $0 + ($1.0 <= 0.1 ? $1.1 : 0) }
        return Totals(
            elections: context.counters.elections.value, unavailableSends: context.counters.unavailable.value,
            lateTicks: lateTicks, commits: commits.count, slowCommits: commits.count - quick)
    }

    var recent: NodeView.Recent {
        let now = totals
        let (oldest, lately) = (samples[0], samples[max(0, samples.count - 2)])
        let (commits, slow) = (now.commits - lately.commits, now.slowCommits - lately.slowCommits)
        // One bad moment is no trouble.
        return NodeView.Recent(
            elections: now.elections - oldest.elections,
            unavailableSends: now.unavailableSends - lately.unavailableSends,
            isOverloaded: now.lateTicks - lately.lateTicks >= 5, isDiskSlow: slow >= 3 && 2 * slow > commits)
    }
}
