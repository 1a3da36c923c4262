internal import RoostModel

/// A leader's background job that adds newcomers to their groups. A newcomer is a user who has signed up with an
/// invite. The node that handles the sign-up usually adds them itself, but it may have died, or a group may have had no
/// leader. Every step can be repeated, so a new leader simply starts over.
package struct NewcomerDuty: Duty {
    package enum Answer: Sendable {
        case decided(Newcomer.Key, CommandResult)
    }

    /// The progress for one newcomer. Times are in nanoseconds on the node's clock.
    private struct Job {
        let noticedAt: UInt64
        var triedAt: UInt64
        var pendingResults: Int = 0
        var mustRetry: Bool = false
    }

    private static let concurrentJobs: Int = 32
    /// A sign-up that has not made its account after ten minutes has failed.
    private static let signUpNanoseconds: UInt64 = 600_000_000_000

    private var jobs: [Newcomer.Key: Job] = [:]

    package init() {}

    package mutating func receive(_ event: Event, _ state: PartitionState, now: DutyTime, into effects: inout Effects) {
        switch event {
        case .elected, .applied: break
        case .tick:
            for newcomer in takeTurns(state, now: now.monotonic) {
                resume(newcomer, state, now: now.monotonic, into: &effects)
            }
        case .answered(.decided(let key, let result)):
            jobs[key]?.pendingResults -= 1
            if !AdmitNewcomerCommand.isFinal(result) { jobs[key]?.mustRetry = true }
            if let job = jobs[key], job.pendingResults == 0, !job.mustRetry { forget(key, into: &effects) }
        }
    }

    /// Returns the newcomers to work on now, beginning with those who have waited longest. A newcomer who is seen for
    /// the first time is skipped until the next tick, because their sign-up is probably still adding them.
    private mutating func takeTurns(_ state: PartitionState, now: UInt64) -> [Newcomer] {
        let newcomers = state.newcomers
        guard !newcomers.isEmpty || !jobs.isEmpty else { return [] }
        jobs = jobs.filter {
            $0.value.pendingResults > 0 || state.resident[Newcomer.self].row($0.key, by: \.key) != nil
        }
        var waiting: [(triedAt: UInt64, newcomer: Newcomer)] = []
        for newcomer in newcomers {
            if let job = jobs[newcomer.key] {
                if job.pendingResults == 0 { waiting.append((job.triedAt, newcomer)) }
            } else {
                jobs[newcomer.key] = Job(noticedAt: now, triedAt: now)
            }
        }
        let room = max(0, Self.concurrentJobs - jobs.values.count { $0.pendingResults > 0 })
        return waiting.sorted { $0.triedAt < $1.triedAt }.prefix(room).map(\.newcomer)
    }

    private mutating func resume(
        _ newcomer: Newcomer, _ state: PartitionState, now: UInt64, into effects: inout Effects
    ) {
        let key = newcomer.key
        jobs[key]?.triedAt = now
        guard let account = state.account(key.user) else {
            if let job = jobs[key], now >= job.noticedAt + Self.signUpNanoseconds { forget(key, into: &effects) }
            return
        }
        guard account.createdAt == key.createdAt, !account.isDeleted, !account.isRemoved, !newcomer.groups.isEmpty
        else {
            return forget(key, into: &effects)
        }
        jobs[key]?.pendingResults = newcomer.groups.count
        jobs[key]?.mustRetry = false
        effects += newcomer.admissions.map { .decide(Command($0)) { .decided(key, $0) } }
    }

    private func forget(_ key: Newcomer.Key, into effects: inout Effects) {
        effects.append(.propose(Command(ForgetNewcomerCommand(key))))
    }
}
