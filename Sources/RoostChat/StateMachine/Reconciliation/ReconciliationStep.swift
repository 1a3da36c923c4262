package import RoostCore

/// One step in bringing partitions into agreement. Its outcome is the list of steps to take next, ahead of those that
/// were planned earlier. Every step must be safe to repeat, and must plan only a limited number of others.
package indirect enum ReconciliationStep: Sendable {
    /// Decides from the leader's state what comes next.
    case plan(@Sendable (PartitionState) -> [ReconciliationStep])
    /// Takes a read through its steps at this replica. It is repeated if it is refused.
    case read(@Sendable (PartitionState) -> ReadStep<[ReconciliationStep]>)
    /// See `ask`.
    case call(ReadRequest, to: PartitionID, then: @Sendable (ReadAnswer) -> [ReconciliationStep]?)
    /// Proposes commands at once. If one is refused for good, `otherwise` is taken instead of `then`. Without that step, or if
    /// an outcome is only unknown, all are repeated.
    case propose(
        @Sendable (inout SeededGenerator) -> [Command], then: [ReconciliationStep], otherwise: ReconciliationStep?)
    /// Waits until the other steps are done and all calls that are under way now have ended. A correction may have
    /// crossed a user's own change, so whatever was corrected is compared again in this way.
    case later(ReconciliationStep)

    /// Asks a partition's leader, until it answers.
    static func ask<Read: PartitionRead>(
        _ read: Read, of partition: PartitionID, then next: @escaping @Sendable (Read.Answer) -> [ReconciliationStep]
    ) -> Self {
        .call(read.request, to: partition) { answer in
            guard case .success(let found) = read.result(answer) else { return nil }
            return next(found)
        }
    }

    /// Proposes commands at once, until all are accepted.
    static func apply(_ commands: [Command]) -> Self { .propose({ _ in commands }, then: [], otherwise: nil) }

    /// Runs `job` on a reader thread, on tables that are at least as new as the state is when the step is taken.
    static func lookUp(_ job: @escaping @Sendable (any ChatStore, PartitionID) throws -> [ReconciliationStep]) -> Self {
        .read { state in
            let partition: PartitionID = state.partition
            let index: UInt64 = state.appliedIndex
            return .lookUp(for: nil, .everything) { store -> [ReconciliationStep]? in
                // While the disk is full, the tables may lag.
                try store.appliedIndex(partition) >= index ? job(store, partition) : nil
            } then: { steps, _ in
                steps.map { .answer($0) } ?? .refuse(.unavailable)
            }
        }
    }
}
