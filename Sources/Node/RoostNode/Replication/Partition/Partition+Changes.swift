internal import RoostChat
internal import RoostCore
import RoostModel
import RoostStorageAPI

/// The leader's side of changing a message: read its current state, decide, and propose the result.
extension Partition {
    func change(_ command: SendCommand, _ change: MessageChange, from origin: ProposalOrigin) {
        let target = ChangeDesk.Target(conversation: command.conversation, seq: change.target)
        proposals.begin(origin)
        // Ages are subtracted from the arrival, so it needs a time that runs. `deadlineTime` stands still while the
        // clock is a little behind the log's last stamp.
        let job = ChangeDesk.Job(command: command, change: change, origin: origin, arrivedAt: clusterTime)
        guard desk.add(job, to: target) else {
            return reply(.rejected(.rateLimited), to: origin)
        }
        decideNext(target)
    }

    private func decideNext(_ target: ChangeDesk.Target) {
        switch desk.next(target, now: context.clock.now()) {
        case .wait: break
        case .later(let delay):
            context.clock.schedule(after: delay) { [handle = self.handle] in
                handle.onCore {
                    $0.desk.woke(target)
                    $0.decideNext(target)
                }
            }
        case .decide(let jobs): ask(.changes(target, jobs))
        }
    }

    /// What the tables say about a message, and about the changes that are asked for.
    private struct Stored: Sendable {
        var message: Message?
        var choices: [Choice] = []
        var replaced: [ChangeIdentity.Key: ReplacedChange]
        var times: [UserID: StoredChoiceTime]
    }

    /// Called once leadership is confirmed and everything that earlier leaders committed is applied.
    func decide(_ jobs: [ChangeDesk.Job], of target: ChangeDesk.Target) {
        guard let first = jobs.first, isLeader else { return giveUp(jobs, of: target) }
        let partition = id
        let table: CheckedTable? = first.change.kind.tally?.table
        let keys = Set(
            jobs.flatMap { [ChangeIdentity(of: $0.command)] + ($0.command.terms?.replaced ?? []) }.map(\.key))
        fromStore(
            for: first.command.sender, .messages(in: [target.conversation]),
            { (store: any NodeStore) throws(StoreError) -> Stored in
                var query: MessageQuery = MessageQuery(
                    partition: partition, conversation: target.conversation, wanted: .messages(for: nil), at: 0,
                    after: target.seq - 1, before: target.seq + 1, limit: 1, maxBytes: .max)
                (query.asksExtensions, query.maxRevision) = (false, .max)
                var stored = try Stored(
                    message: store.page(query).messages.first?.message,
                    replaced: store.replacedChanges(
                        among: keys, partition: partition, conversation: target.conversation, target: target.seq),
                    times: store.choiceTimes(
                        of: Set(keys.map(\.user)), kind: first.change.kind, partition: partition,
                        conversation: target.conversation, target: target.seq))
                guard let table else { return stored }
                stored.choices = try store.choices(
                    in: table, partition: partition, conversation: target.conversation, target: target.seq)
                return stored
            },
            failed: { partition in
                for job in jobs { partition.reply(.rejected(.unavailable), to: job.origin) }
                partition.settle(target)
            }
        ) { partition, found in
            // Load the conversation before anybody is answered: that may fail.
            partition.withLoaded(target.conversation, for: first.command.sender) {
                $0.giveUp(jobs, of: target)
            } _: {
                $0.decide(jobs, of: target, found: found)
            }
        }
    }

    private func decide(_ jobs: [ChangeDesk.Job], of target: ChangeDesk.Target, found stored: Stored) {
        guard isLeader, !abandonsDistrusted() else { return giveUp(jobs, of: target) }
        var accepted: [ChangeDesk.Job] = []
        var batch = ChangeBatch(after: stored.times)
        let (now, message) = (clusterTime, stored.message)
        let readable = message.flatMap { ($0.expiresAt ?? .max) > now ? $0 : nil }
        for job in jobs {
            let identity = ChangeIdentity(of: job.command)
            if let known = state.answer(toRepeated: job.command, known: filter)
                ?? stored.replaced[identity.key]?.answer(to: identity)
            {
                reply(known, to: job.origin)
            } else if let covered = batch.covering(identity.key) {
                if covered == identity { accepted.append(job) } else { reply(.rejected(.idReused), to: job.origin) }
            } else if let refusal = state.refusal(
                of: job.command, job.change, of: job.command.isExpiry || job.change.kind == .hide ? message : readable,
                at: deadlineTime)
            {
                reply(.rejected(refusal), to: job.origin)
            } else if accepted.isEmpty, !mayDeliver(job.command) {
                reply(.rejected(.rateLimited), to: job.origin)
            } else {
                accepted.append(job)
                batch.add(job.command, arrivedAt: job.arrivedAt) {
                    stored.replaced[$0] != nil || state.hasEvent($0, in: target.conversation, known: filter)
                }
            }
        }
        if abandonsDistrusted() { return giveUp(accepted, of: target) }
        // While stamps are ahead, a message is deleted before the `expiresAt` that it shows.
        let isDue = accepted.last?.command.isExpiry == true && message.map { isAhead($0.sentAt, of: now) } == true
        guard let origin = accepted.last?.origin,
            let command = entry(for: batch, stored, hasExpired: readable == nil || isDue)
        else { return settle(target) }
        desk.began(target, origin, with: accepted.dropLast().map(\.origin))
        proposals.end(origin)
        append(ProposedCommand(command).encoded, command, origin: origin)
    }

    private func entry(for batch: ChangeBatch, _ stored: Stored, hasExpired: Bool) -> Command? {
        guard let last = batch.changes.last, let message = stored.message else { return batch.overriding }
        var command = last.completed(for: message, hasExpired: hasExpired)
        command.change?.author = message.sender
        command.rights = .membership
        command.changeTerms { $0 = batch.terms }
        command.noteTotals(of: message)
        if let tally = last.change?.kind.tally {
            var asked: [Choice] = batch.changes.flatMap { $0.change?.kind.tally?.choices ?? [] }
            if isPlanted(.reactionsAdded) { asked = adding(asked, to: stored.choices) }
            command.change?.kind = tally.gathering(asked, with: stored.choices, for: message).kind
        }
        return .send(command)
    }

    /// Answers the proposals merged into this one, then starts the message's next change.
    func changeEnded(_ origin: ProposalOrigin, _ answer: (ProposalOrigin) -> Void) {
        guard let (target, others) = desk.ended(origin) else { return }
        for other in others { answer(other) }
        settle(target)
    }

    private func settle(_ target: ChangeDesk.Target) {
        desk.settled(target)
        decideNext(target)
    }

    func giveUp(_ jobs: [ChangeDesk.Job], of target: ChangeDesk.Target) {
        for job in jobs { refuse(job.origin) }
        settle(target)
    }
}
