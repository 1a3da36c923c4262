internal import RoostCore
package import RoostModel

/// A deleted account leaves its groups and, if the user asked for it, deletes its messages. The account's leader goes
/// through its footprint and proposes what the user could have proposed. The account stays marked until that is done.
/// Every step can be repeated, so a new leader simply starts over.
package struct CleanupDuty: Duty {
    package enum Answer: Sendable {
        case leftovers(of: UserID, Result<Leftovers?, Rejection>)
        case removed(of: UserID)
    }

    /// How far the cleanup of one account has come.
    private struct Job {
        var partition: UInt16 = 0
        var place: SyncRequest.Place?
        var isSecondPass = false
        /// When it may go on, on the node's clock; nil while it runs.
        var due: UInt64? = 0
        /// Reads and proposals left before it pauses.
        var budget = 0
        var unanswered = 0
    }

    private static let concurrentJobs = 2
    /// Of one account in a second.
    private static let budget = 128

    /// A second pass catches messages and invitations that were on their way when the account was deleted. It begins
    /// so many nanoseconds after the first.
    private let secondPassDelay: UInt64
    private var jobs: [UserID: Job] = [:]
    private var generator: SeededGenerator

    package init(proposalTimeoutMilliseconds: Int, seed: UInt64) {
        secondPassDelay = 2 * UInt64(proposalTimeoutMilliseconds) * 1_000_000
        generator = SeededGenerator(seed: seed)
    }

    package mutating func takeOver(from former: Self) {
        jobs = former.jobs
        // Those that were running get no answer.
        for (user, job) in former.jobs where job.due == nil { jobs[user]?.due = 0 }
    }

    package mutating func receive(_ event: Event, _ state: PartitionState, now: DutyTime, into effects: inout Effects) {
        let now = now.monotonic
        switch event {
        case .elected, .applied: break
        case .tick:
            for user in takeTurns(state, now: now) { findLeftovers(of: user, state, now: now, into: &effects) }
        case .answered(.leftovers(let user, .failure)): jobs[user]?.due = now
        case .answered(.leftovers(let user, .success(let found))):
            // The place moves on only once a read finds nothing there, so whatever was refused is tried again.
            if let found, found.mustLeave || !found.messages.isEmpty { return remove(found, of: user, into: &effects) }
            jobs[user]?.place = found?.place
            if found == nil { jobs[user]?.partition += 1 }
            findLeftovers(of: user, state, now: now, into: &effects)
        case .answered(.removed(let user)):
            jobs[user]?.unanswered -= 1
            if jobs[user]?.unanswered == 0 { findLeftovers(of: user, state, now: now, into: &effects) }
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
            jobs[user, default: Job()].due = nil
            jobs[user]?.budget = Self.budget
        }
        return users
    }

    private mutating func findLeftovers(
        of user: UserID, _ state: PartitionState, now: UInt64, into effects: inout Effects
    ) {
        guard let job = jobs[user], job.budget > 0, let cleanup = state.cleanups[user] else {
            jobs[user]?.due = now
            return
        }
        if let partition = state.footprint(of: user).all.first(where: { $0.value >= job.partition }) {
            jobs[user]?.partition = partition.value
            jobs[user]?.budget -= 1
            let read = LeftoversRead(of: user, cleanup, after: job.place)
            effects.append(.ask(read, of: partition) { .leftovers(of: user, $0) })
        } else if job.isSecondPass {
            jobs[user]?.due = now
            effects.append(.propose(Command(ChangeAccountCommand(user, .cleanedUp)), to: state.partition))
        } else {
            jobs[user] = Job(isSecondPass: true, due: now + secondPassDelay)
        }
    }

    private mutating func remove(_ found: Leftovers, of user: UserID, into effects: inout Effects) {
        let conversation = found.place.conversation
        var commands = found.messages.map { seq in
            let id = MessageID(.version4(using: &generator))
            return Command.send(SendCommand(.delete, of: seq, in: conversation, by: user, id: id))
        }
        if found.mustLeave, conversation.isDerived {
            commands.append(Command(SetMemberSettingsCommand(conversation, of: user, isGone: true)))
        } else if found.mustLeave {
            commands.append(
                Command(ChangeMembersCommand(conversation: conversation, actor: user, users: [user], action: .remove)))
        }
        jobs[user]?.unanswered = commands.count
        jobs[user]?.budget -= commands.count
        effects += commands.map { .propose($0, then: .removed(of: user)) }
    }
}
