import Logging
internal import RoostCore
import RoostModel

/// Conflicts that only an operator can settle, because no node can tell which side is right.
extension Node {
    /// These are not refilled: they may hold the only copy of accepted messages, and may even be the majority.
    private var divergedPartitions: [PartitionID] {
        sortedPartitions.filter { $0.onCore { inPlace(&$0.raft) { $0.hasDiverged } } }.map(\.id)
    }

    /// One line each, which says what to do.
    package var problems: [String] {
        var lines: [String] = []
        let diverged = divergedPartitions
        if !diverged.isEmpty {
            lines.append(
                """
                \(me) has accepted writes that the leaders lack, and cannot follow them in \(diverged.count) of its \
                partitions. Was a node started on an old copy of its data? Delete nothing, and see "Two histories" in \
                docs/operating.md
                """)
        }
        if let peer = clocks.disputingPeer(own: context.clock.wall(), now: context.clock.now()) {
            lines.append(
                """
                the clocks of \(me) and \(peer) differ by more than timing.clock_bound_ms, and there is no third to \
                decide. Messages may get wrong dates: correct the wrong clock now (check NTP)
                """)
        }
        return lines
    }

    /// Repeats itself, because these problems last until somebody reads about them.
    func logProblems() {
        for line in problems { context.logger.error("\(line)") }
    }
}
