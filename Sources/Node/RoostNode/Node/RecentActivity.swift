import DequeModule
import RoostStorageAPI

/// Keeps samples of a node's counters for the last three minutes, so that a single status report shows whether the node
/// is struggling.
struct RecentActivity {
    struct Totals {
        var elections: UInt64 = 0
        var unavailableSends: UInt64 = 0
        var lateTicks: UInt64 = 0
        var commits: UInt64 = 0
        var slowCommits: UInt64 = 0
    }

    /// The number of ticks between two samples, which makes 5 s.
    static let ticksASample: UInt64 = 50
    private static let maxSamples = 36

    private var samples: Deque<Totals> = [Totals()]
    /// The number of ticks that were at least 100 ms late.
    var lateTicks: UInt64 = 0

    func totals(_ context: NodeContext) -> Totals {
        let commits = context.storage.metrics().commitSeconds
        let quick = zip(commits.bounds, commits.counts).reduce(UInt64(0)) { $0 + ($1.0 <= 0.1 ? $1.1 : 0) }
        return Totals(
            elections: context.counters.failovers.value, unavailableSends: context.counters.unavailable.value,
            lateTicks: lateTicks, commits: commits.count, slowCommits: commits.count - quick)
    }

    mutating func sample(_ totals: Totals) {
        samples.append(totals)
        if samples.count > Self.maxSamples { samples.removeFirst() }
    }

    func view(_ now: Totals) -> NodeView.Recent {
        let oldest = samples[0]
        let lately = samples[max(0, samples.count - 2)]
        let commits = now.commits - lately.commits
        let slow = now.slowCommits - lately.slowCommits
        // Several late ticks or slow commits are needed, so that a single bad moment is not reported as trouble.
        return NodeView.Recent(
            elections: now.elections - oldest.elections,
            unavailableSends: now.unavailableSends - lately.unavailableSends,
            isOverloaded: now.lateTicks - lately.lateTicks >= 5, isDiskSlow: slow >= 3 && 2 * slow > commits)
    }
}
