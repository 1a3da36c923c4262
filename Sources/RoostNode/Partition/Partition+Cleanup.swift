import NIOCore
internal import RoostChat
internal import RoostCore
import RoostModel
import RoostStorage

/// How far the cleanup of a deleted account has come. Every step can be repeated, so a new leader simply starts over.
struct CleanupJob: Sendable {
    var partition: UInt16 = 0
    var place: SyncRequest.Place?
    var isSecondPass = false
    /// When it may go on, on the node's clock; nil while it runs.
    var due: UInt64? = 0
    /// Reads and proposals left before it pauses.
    var budget = 0
    var unanswered = 0
}

/// A deleted account leaves its groups and, if the user asked for it, deletes its messages. The account's leader goes
/// through all partitions and proposes what the user could have proposed. The account stays marked until that is done.
extension Partition {
    private static let concurrentCleanups = 2
    /// Of one account in a second.
    private static let cleanupBudget = 128
    private static let messagesPerScan = 128

    /// Called once a second. Accounts take turns.
    func sweepDeletedAccounts() {
        guard isLeader, !state.cleanups.isEmpty || !cleanupJobs.isEmpty else { return }
        cleanupJobs = cleanupJobs.filter { $0.value.due == nil || state.cleanups[$0.key] != nil }
        let now = context.clock.now()
        let running = cleanupJobs.values.count { $0.due == nil }
        let waiting = state.cleanups.keys.compactMap { user in
            cleanupJobs[user, default: .init()].due.map { ($0, user) }
        }
        for (due, user) in waiting.sorted(by: <).prefix(max(0, Self.concurrentCleanups - running)) where due <= now {
            cleanupJobs[user, default: .init()].due = nil
            cleanupJobs[user]?.budget = Self.cleanupBudget
            findLeftovers(of: user)
        }
    }

    private func pauseCleanup(of user: UserID) { cleanupJobs[user]?.due = context.clock.now() }

    private func findLeftovers(of user: UserID) {
        guard isLeader, let job = cleanupJobs[user], job.budget > 0, let cleanup = state.cleanups[user] else {
            return pauseCleanup(of: user)
        }
        guard Int(job.partition) < node.onCore({ $0.partitionCount }) else { return endPass(job, of: user) }
        cleanupJobs[user]?.budget -= 1
        let read = LeftoversRead(of: user, cleanup, after: job.place)
        node.onCore {
            _ = $0.ask(read, of: PartitionID(job.partition)) { [weak self] answer in
                self?.onCore { $0.foundLeftovers(answer, of: user) }
            }
        }
    }

    private func foundLeftovers(_ answer: Result<Leftovers?, Rejection>, of user: UserID) {
        guard case .success(let found) = answer else { return pauseCleanup(of: user) }
        // The place moves on only once a read finds nothing there, so whatever was refused is tried again.
        if let found, found.mustLeave || !found.messages.isEmpty { return remove(found, of: user) }
        cleanupJobs[user]?.place = found?.place
        if found == nil { cleanupJobs[user]?.partition += 1 }
        findLeftovers(of: user)
    }

    private func remove(_ found: Leftovers, of user: UserID) {
        let conversation = found.place.conversation
        var commands = found.messages.map { seq in
            let id = node.onCore { MessageID(.version4(using: &$0.generator)) }
            return Command.send(SendCommand(.delete, of: seq, in: conversation, by: user, id: id))
        }
        if found.mustLeave, conversation.isDerived {
            commands.append(Command(SetMemberSettingsCommand(conversation, of: user, isGone: true)))
        } else if found.mustLeave {
            commands.append(
                Command(ChangeMembersCommand(conversation: conversation, actor: user, users: [user], action: .remove)))
        }
        cleanupJobs[user]?.unanswered = commands.count
        cleanupJobs[user]?.budget -= commands.count
        for command in commands {
            node.onCore {
                _ = $0.call(.propose(command)) { [weak self] _ in self?.onCore { $0.removalAnswered(of: user) } }
            }
        }
    }

    private func removalAnswered(of user: UserID) {
        cleanupJobs[user]?.unanswered -= 1
        if cleanupJobs[user]?.unanswered == 0 { findLeftovers(of: user) }
    }

    /// A second pass catches messages and invitations that were on their way when the account was deleted.
    private func endPass(_ job: CleanupJob, of user: UserID) {
        guard job.isSecondPass else {
            let delay = 2 * UInt64(context.configuration.timing.proposalTimeoutMilliseconds) * 1_000_000
            cleanupJobs[user] = CleanupJob(isSecondPass: true, due: context.clock.now() + delay)
            return
        }
        pauseCleanup(of: user)
        node.onCore { $0.proposeQuietly(Command(ChangeAccountCommand(user, .cleanedUp)), partition: self.id) }
    }

    /// Answered by the conversations' leader. The user leaves a group before it is searched, so that the search ends.
    func leftovers(_ read: LeftoversRead, _ finish: @escaping Finish) {
        guard let (conversation, mustLeave, seqs) = state.nextToClean(read), let end = seqs.through else {
            return finish(self, read.answer(nil))
        }
        if mustLeave {
            let place = SyncRequest.Place(conversation: conversation, seq: seqs.after)
            return finish(self, read.answer(Leftovers(place: place, mustLeave: true, messages: [])))
        }
        let query = MessageQuery(
            partition: id, conversation: conversation, wanted: .messages(for: nil), at: 0, after: seqs.after,
            before: end + 1, limit: Self.messagesPerScan, maxBytes: Self.replyBytes)
        fromStore(
            for: read.user, of: [conversation],
            { (store: any NodeStore) throws(StoreError) -> MessagePage in try store.page(query) },
            failed: { finish($0, .failure(.unavailable)) }
        ) { partition, page in
            // Tables that are being removed look empty.
            guard !partition.isRetired, !partition.isAbandoned else { return finish(partition, .failure(.unavailable)) }
            let own = page.messages.map(\.message).filter { $0.sender == read.user && $0.state?.isDeleted != true }
            let place = SyncRequest.Place(conversation: conversation, seq: page.isWhole ? end : page.reached)
            finish(partition, read.answer(Leftovers(place: place, mustLeave: false, messages: own.map(\.seq))))
        }
    }
}
