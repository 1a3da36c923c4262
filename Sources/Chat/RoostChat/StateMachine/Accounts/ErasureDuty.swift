internal import RoostCore
package import RoostModel

/// A job of the partition's leader, which erases the names and secrets of deleted accounts once these have left their
/// groups. The leader goes through all partitions and ends with its own, where the username is erased. Until then the
/// tables list the account as still to be erased, even if version 1.0 deleted it. Every step can be repeated, so a new
/// leader simply starts over. See docs/internals/decisions/0032-erasing.md.
package struct ErasureDuty: Duty {
    package enum Answer: Sendable {
        /// The accounts that are still to be erased, or nil if the lookup failed.
        case accounts([UserID]?)
        case signatures(of: UserID, Result<Signatures?, Rejection>)
        /// The result of a command. `next` is the position that the command has reached, or nil at the end of a
        /// partition.
        case decided(of: UserID, CommandResult, next: SyncRequest.Place?)
    }

    private struct Job {
        /// How many partitions are done.
        var done = 0
        var place: SyncRequest.Place?
        /// Whether the job waits for the next tick before it continues.
        var isPaused = false
    }

    /// The most accounts that the leader erases at once. The others wait.
    private static let concurrentJobs = 8

    private var jobs: [UserID: Job] = [:]
    /// Whether the tables may list accounts that have no job yet.
    private var mustLook = true
    private var isLooking = false

    package init() {}

    package func heeds(_ output: ApplyOutput, _ state: PartitionState) -> Bool { output.hasAccountsToErase }

    package mutating func takeOver(from former: Self) {
        jobs = former.jobs
        // Jobs that were running in the earlier term get no result any more, so they continue with the next tick.
        for user in jobs.keys { jobs[user]?.isPaused = true }
    }

    package mutating func receive(_ event: Event, _ state: PartitionState, now: DutyTime, into effects: inout Effects) {
        switch event {
        case .elected: break
        case .applied: mustLook = true
        case .tick:
            for user in jobs.filter(\.value.isPaused).keys.sorted() { search(for: user, state, into: &effects) }
            look(state, into: &effects)
        case .answered(.accounts(let users)):
            isLooking = false
            if users?.isEmpty != true { mustLook = true }
            for user in users ?? [] where jobs[user] == nil && jobs.count < Self.concurrentJobs {
                jobs[user] = Job()
                search(for: user, state, into: &effects)
            }
        case .answered(.signatures(let user, .success(let found))):
            guard let job = jobs[user] else { return }
            if let found, found.unsign == nil { return advance(user, to: found.place, state, into: &effects) }
            let erase = EraseAccountCommand(user, in: partition(of: job, state))
            effects.append(
                .decide(found?.unsign.map(Command.init) ?? Command(erase)) {
                    .decided(of: user, $0, next: found?.place)
                })
        case .answered(.decided(let user, .done, let next)): advance(user, to: next, state, into: &effects)
        case .answered(.decided(let user, _, _)), .answered(.signatures(let user, .failure)):
            jobs[user]?.isPaused = true
        }
    }

    private mutating func look(_ state: PartitionState, into effects: inout Effects) {
        guard mustLook, !isLooking, jobs.count < Self.concurrentJobs, state.accountCount > 0 else { return }
        mustLook = false
        isLooking = true
        effects.append(
            .lookUp(.everything, failed: .accounts(nil)) { [partition = state.partition] in
                .accounts(try $0.accountsToErase(partition: partition, limit: Self.concurrentJobs))
            })
    }

    private mutating func advance(
        _ user: UserID, to place: SyncRequest.Place?, _ state: PartitionState, into effects: inout Effects
    ) {
        jobs[user]?.place = place
        if place == nil { jobs[user]?.done += 1 }
        if jobs[user]?.done == state.limits.partitions { jobs[user] = nil }
        search(for: user, state, into: &effects)
    }

    private mutating func search(for user: UserID, _ state: PartitionState, into effects: inout Effects) {
        // The account must really be deleted. Other partitions cannot check that, and would erase a living user's data
        // if the database index had listed the account wrongly.
        if state.account(user)?.isDeleted != true { jobs[user] = nil }
        guard let job = jobs[user] else { return }
        jobs[user]?.isPaused = false
        effects.append(
            .ask(SignaturesRead(of: user, after: job.place), of: partition(of: job, state)) {
                .signatures(of: user, $0)
            })
    }

    private func partition(of job: Job, _ state: PartitionState) -> PartitionID {
        PartitionID(UInt16((Int(state.partition.value) + 1 + job.done) % state.limits.partitions))
    }
}
