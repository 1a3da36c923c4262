package import RoostCore

/// One step in bringing partitions into agreement after a restore or a recovery. Its outcome is the list of steps to
/// take next, ahead of those that were planned earlier. Every step must be safe to repeat, and must plan only a limited
/// number of other steps.
package indirect enum ReconciliationStep: Sendable {
    /// Decides from the leader's state what comes next.
    case plan(@Sendable (PartitionState) -> [ReconciliationStep])
    /// Runs a read on this replica. The read is repeated if it is refused.
    case read(@Sendable (PartitionState) -> ReadStep<[ReconciliationStep]>)
    /// Sends a read to a partition's leader. The call is repeated if `then` returns nil. `ask` builds this step from a
    /// typed read.
    case call(ReadRequest, to: PartitionID, then: @Sendable (ReadAnswer) -> [ReconciliationStep]?)
    /// Proposes several commands at the same time. If a command is refused for good, the step `otherwise` is taken
    /// instead of `then`. If there is no `otherwise`, or if a command's outcome is merely unknown, all commands are
    /// proposed again.
    case propose(
        @Sendable (inout SeededGenerator) -> [Command], then: [ReconciliationStep], otherwise: ReconciliationStep?)
    /// Postpones a step until the other steps are done and all calls between nodes that are under way now have ended. A
    /// correction may have raced with a user's own change, so whatever was corrected is compared again in such a step.
    case later(ReconciliationStep)

    /// Returns a step that sends a read to a partition's leader, and repeats it until it succeeds.
    static func ask<Read: PartitionRead>(
        _ read: Read, of partition: PartitionID, then next: @escaping @Sendable (Read.Answer) -> [ReconciliationStep]
    ) -> Self {
        .call(read.request, to: partition) { answer in
            guard case .success(let found) = read.result(answer) else { return nil }
            return next(found)
        }
    }

    /// Returns a step that proposes the commands at the same time, and repeats them until all are accepted.
    static func apply(_ commands: [Command]) -> Self { .propose({ _ in commands }, then: [], otherwise: nil) }

    /// Runs `job` on a reader thread, on tables that are at least as new as the state is when the step is taken.
    static func lookUp(_ job: @escaping @Sendable (any ChatStore, PartitionID) throws -> [ReconciliationStep]) -> Self {
        .read { state in
            let partition = state.partition
            let index = state.appliedIndex
            return .lookUp(for: nil, .everything) { store -> [ReconciliationStep]? in
                // While the disk is full, the tables may lag behind the state. Nil then makes the step repeat.
                try store.appliedIndex(partition) >= index ? job(store, partition) : nil
            } then: { steps, _ in
                steps.map { .answer($0) } ?? .refuse(.unavailable)
            }
        }
    }
}
