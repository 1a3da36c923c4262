import DequeModule

/// What a node's counters have done lately, so that one look at it shows whether it is struggling.
struct RecentActivity {
    struct Totals {
        var elections: UInt64 = 0
        var unavailableSends: UInt64 = 0
        var lateTicks: UInt64 = 0
        var commits: UInt64 = 0
        var slowCommits: UInt64 = 0
    }

    /// A sample is taken every 5 s.
    static let ticksASample: UInt64 = 50
    private static let maxSamples = 36

    private var samples: Deque<Totals> = [Totals()]

    mutating func sample(_ totals: Totals) {
        samples.append(totals)
        if samples.count > Self.maxSamples { samples.removeFirst() }
    }

    func view(_ now: Totals) -> NodeView.Recent {
        let (oldest, lately) = (samples[0], samples[max(0, samples.count - 2)])
        let (commits, slow) = (now.commits - lately.commits, now.slowCommits - lately.slowCommits)
        // One bad moment is no trouble.
        return NodeView.Recent(
            elections: now.elections - oldest.elections,
            unavailableSends: now.unavailableSends - lately.unavailableSends,
            isOverloaded: now.lateTicks - lately.lateTicks >= 5, isDiskSlow: slow >= 3 && 2 * slow > commits)
    }
}
