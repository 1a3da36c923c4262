internal import RoostCore
package import RoostModel

/// A job of the partition's leader, which cleans up after deleted accounts: each leaves its groups and, if the user
/// asked for it, its messages are deleted. The leader goes through the account's *footprint*, the partitions in which
/// the user is or was a member of something, and proposes what the user could have proposed. The account stays marked
/// until that is done. Every step can be repeated, so a new leader simply starts over.
package struct CleanupDuty: Duty {
    package enum Answer: Sendable {
        case leftovers(of: UserID, Result<Leftovers?, Rejection>)
        /// The result of one command. `place` is where the search continues if all commands of this step are accepted.
        case decided(of: UserID, CommandResult, place: SyncRequest.Place)
        case woken
    }

    /// How far the cleanup of one account has come.
    private struct Job {
        var partition: UInt16 = 0
        var place: SyncRequest.Place?
        /// When the second pass may begin, on the node's clock. It is nil during that pass.
        var secondPass: UInt64?
        /// When the job may continue, on the node's clock. It is nil while the job runs.
        var due: UInt64? = 0
        /// How many reads and proposals the job may still make before it pauses.
        var budget = 0
        var pendingCommands = 0
        var isRefused = false
        /// What the account had asked for when the job took its last step.
        var cleanup: AccountCleanup?
    }

    /// The most deleted accounts that the leader cleans up at once. The others wait.
    private static let concurrentJobs = 2
    /// How many reads and proposals one job makes between two pauses. The pauses leave the disks and the readers'
    /// sessions free for new messages.
    private static let budget = 128
    private static let pauseMilliseconds = 10
    /// The wait after a refusal, which the user's rate limit on deliveries can cause, for example.
    private static let retryNanoseconds: UInt64 = 500_000_000

    /// The shortest time from the start of the first pass to the start of the second, in nanoseconds. The second pass
    /// catches messages and invitations that were on their way when the account was deleted.
    private let secondPassDelay: UInt64
    private var jobs: [UserID: Job] = [:]
    private var generator: SeededGenerator

    package init(proposalTimeoutMilliseconds: Int, seed: UInt64) {
        secondPassDelay = 2 * UInt64(proposalTimeoutMilliseconds) * 1_000_000
        generator = SeededGenerator(seed: seed)
    }

    package mutating func takeOver(from former: Self) {
        jobs = former.jobs
        // Jobs that were running in the earlier term get no result any more, so they are due again.
        for (user, job) in former.jobs where job.due == nil { jobs[user]?.due = 0 }
    }

    package mutating func receive(_ event: Event, _ state: PartitionState, now: DutyTime, into effects: inout Effects) {
        let now = now.monotonic
        switch event {
        case .elected, .applied: break
        case .tick, .answered(.woken):
            for user in takeTurns(state, now: now) { findLeftovers(of: user, state, now: now, into: &effects) }
        case .answered(.leftovers(let user, .failure)): jobs[user]?.due = now + Self.retryNanoseconds
        case .answered(.leftovers(let user, .success(let found))):
            if let found, found.mustLeave || !found.messages.isEmpty { return remove(found, of: user, into: &effects) }
            jobs[user]?.place = found?.place
            if found == nil { jobs[user]?.partition += 1 }
            findLeftovers(of: user, state, now: now, into: &effects)
        case .answered(.decided(let user, let result, let place)):
            jobs[user]?.pendingCommands -= 1
            if case .rejected = result { jobs[user]?.isRefused = true }
            guard let job = jobs[user], job.pendingCommands == 0 else { return }
            // The job's position does not advance, so whatever was refused is tried again.
            if job.isRefused { return pause(user, until: now + Self.retryNanoseconds, into: &effects) }
            jobs[user]?.place = place
            findLeftovers(of: user, state, now: now, into: &effects)
        }
    }

    /// Starts the jobs that have waited longest, and returns their users.
    private mutating func takeTurns(_ state: PartitionState, now: UInt64) -> [UserID] {
        guard !state.cleanups.isEmpty || !jobs.isEmpty else { return [] }
        jobs = jobs.filter { $0.value.due == nil || state.cleanups[$0.key] != nil }
        let room = max(0, Self.concurrentJobs - jobs.values.count { $0.due == nil })
        let waiting = state.cleanups.keys.compactMap { user in jobs[user, default: Job()].due.map { ($0, user) } }
        let users = waiting.sorted(by: <).prefix(room).filter { $0.0 <= now }.map(\.1)
        for user in users {
            jobs[user, default: Job(secondPass: now + secondPassDelay)].due = nil
            jobs[user]?.budget = Self.budget
        }
        return users
    }

    /// Pauses the user's job. Soon afterwards the job that has waited longest continues, which may be the same one.
    private mutating func pause(_ user: UserID, until time: UInt64, into effects: inout Effects) {
        jobs[user]?.due = time
        effects.append(.wake(afterMilliseconds: Self.pauseMilliseconds, .woken))
    }

    private mutating func findLeftovers(
        of user: UserID, _ state: PartitionState, now: UInt64, into effects: inout Effects
    ) {
        guard let job = jobs[user], job.budget > 0, let cleanup = state.cleanups[user] else {
            return pause(user, until: now, into: &effects)
        }
        // The account was deleted again before this job had ended, with another choice about its messages. So the
        // search starts over.
        if let former = job.cleanup, former != cleanup {
            jobs[user] = Job(secondPass: now + secondPassDelay)
            return pause(user, until: now, into: &effects)
        }
        jobs[user]?.cleanup = cleanup
        // Erasing an account removes its footprint along with its username, so a later cleanup must search every
        // partition.
        let isErased = state.account(user)?.username.isEmpty == true
        let footprint = isErased ? PartitionSet(count: state.limits.partitions) : state.footprint(of: user)
        if let partition = footprint.all.first(where: { $0.value >= job.partition }) {
            jobs[user]?.partition = partition.value
            jobs[user]?.budget -= 1
            let read = LeftoversRead(of: user, cleanup, after: job.place)
            effects.append(.ask(read, of: partition) { .leftovers(of: user, $0) })
        } else if let secondPass = job.secondPass {
            jobs[user] = Job()
            pause(user, until: max(secondPass, now), into: &effects)
        } else {
            effects.append(.propose(Command(ChangeAccountCommand(user, .cleanedUp)), to: state.partition))
            pause(user, until: now + Self.retryNanoseconds, into: &effects)
        }
    }

    private mutating func remove(_ found: Leftovers, of user: UserID, into effects: inout Effects) {
        let commands = found.commands(for: user, using: &generator)
        jobs[user]?.pendingCommands = commands.count
        jobs[user]?.isRefused = false
        jobs[user]?.budget -= commands.count
        effects += commands.map { .decide($0) { [place = found.place] in .decided(of: user, $0, place: place) } }
    }
}
