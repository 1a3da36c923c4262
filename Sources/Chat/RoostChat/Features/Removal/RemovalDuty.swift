internal import RoostCore
internal import RoostModel

/// A job of the partition's leader, which removes people from the team whose accounts are in this partition. A removal
/// takes two passes through all partitions. The second begins once every request has ended that the person made before
/// their account was disabled. Every step can be repeated, so a new leader simply starts over.
package struct RemovalDuty: Duty {
    package typealias Answer = (removal: TeamRemoval, step: StepRunner.Answer)

    private struct Job {
        /// When this leader first saw the removal, in nanoseconds on the node's clock.
        let noticedAt: UInt64
        /// The pass that is under way, or the last one.
        var pass: StepRunner?

        var isRunning: Bool { pass?.isDone == false }
    }

    /// The most removals on which the leader works at once. The others wait.
    private static let concurrentPasses: Int = 8

    private let settlingMilliseconds: Int
    private var jobs: [TeamRemoval: Job] = [:]
    private var generator: SeededGenerator

    package init(proposalTimeoutMilliseconds: Int, seed: UInt64) {
        settlingMilliseconds = 2 * proposalTimeoutMilliseconds
        generator = SeededGenerator(seed: seed)
    }

    /// A removal begins by disabling the account, so only entries that disable an account are of interest.
    package func heeds(_ output: ApplyOutput, _ state: PartitionState) -> Bool { !output.revoked.isEmpty }

    package mutating func takeOver(from former: Self) { jobs = former.jobs }

    package mutating func receive(_ event: Event, _ state: PartitionState, now: DutyTime, into effects: inout Effects) {
        switch event {
        case .elected:
            // Passes that were begun in an earlier term get no result any more, so they repeat their current step.
            for removal in state.unfinishedRemovals { effects += pass(.woken, to: removal, state) }
        case .applied, .tick: beginPasses(state, now: now, into: &effects)
        case .answered((let removal, let answer)): effects += pass(answer, to: removal, state)
        }
    }

    private mutating func beginPasses(_ state: PartitionState, now: DutyTime, into effects: inout Effects) {
        let removals = state.unfinishedRemovals
        guard !removals.isEmpty || !jobs.isEmpty else { return }
        jobs = jobs.filter { state.resident[TeamRemoval.self].row($0.key.user, by: \.user) == $0.key }
        var room = Self.concurrentPasses - jobs.values.count(where: \.isRunning)
        for removal in removals where room > 0 {
            var job = jobs[removal] ?? Job(noticedAt: now.monotonic)
            // The node's own clock limits the wait, in case a wrong clock has set the removal's start time.
            let isLastPass =
                now.cluster &- removal.startedAt >= Int64(settlingMilliseconds) * 1_000
                || now.monotonic - job.noticedAt >= UInt64(settlingMilliseconds) * 1_000_000
            guard !job.isRunning, job.pass == nil || isLastPass else { continue }
            job.pass = StepRunner(removal.pass(isLast: isLastPass), settlingMilliseconds: settlingMilliseconds)
            jobs[removal] = job
            effects += pass(.woken, to: removal, state)
            room -= 1
        }
    }

    private mutating func pass(_ answer: StepRunner.Answer, to removal: TeamRemoval, _ state: PartitionState) -> Effects
    {
        jobs[removal]?.pass?.receive(answer, state, using: &generator) { (removal, $0) } ?? []
    }
}
