import NIOCore
internal import RoostChat
internal import RoostCore
import RoostModel
import RoostProtocol
import RoostStorage

/// What waits for a proof of leadership.
enum PendingRead: Sendable {
    case call(ReadCall, from: NodeID)
    /// A proposal that the applied state would refuse.
    case refusal(Proposal, ProposalOrigin)
    case changes(ChangeDesk.Target, [ChangeDesk.Job])
    /// Only the proof is wanted, or the word that it has failed.
    case proof(@Sendable (_ isProven: Bool) -> Void)
    case open(OpenRequest, from: NodeID)
}

/// Identifies a read: the node that asked, and its id there.
struct ReadOrigin: Hashable, Sendable {
    var node: NodeID
    var id: UInt64
}

extension Partition {

    func read(_ call: ReadCall, from origin: NodeID) {
        switch call.request.audience(replicaView) {
        case .anyReplica: serve(call, from: origin)
        case _ where !isLeader: refuse(call, from: origin)
        case .leader: serve(call, from: origin)
        case .provenLeader: ask(.call(call, from: origin))
        }
    }

    private func refuse(_ call: ReadCall, from origin: NodeID) {
        let hint = isLeader ? nil : raft.leader?.node
        node.onCore { $0.links.send(reply: ReadReply(id: call.id, outcome: .notLeader(hint)), to: origin) }
    }

    func ask(_ read: PendingRead) {
        let request = nextRead
        nextRead += 1
        reads[request] = read
        receive(.readIndex(id: request))
    }

    func failRead(_ request: UInt64) {
        guard let read = reads.removeValue(forKey: request) else { return }
        switch read {
        case .call(let call, let origin):
            refuse(call, from: origin)
        case .refusal(_, let origin):
            refuse(origin)
        case .changes(let target, let jobs): giveUp(jobs, of: target)
        case .proof(let done): done(false)
        case .open(let request, let origin): refuse(request, from: origin)
        }
    }

    /// Serves the reads whose index is applied.
    func serveReads() {
        while !isAbandoned, let first = provenReads.first, first.index <= state.appliedIndex {
            provenReads.removeFirst()
            guard let read = reads.removeValue(forKey: first.id) else { continue }
            switch read {
            case .call(let call, let origin): serve(call, from: origin)
            case .refusal(let proposal, let origin): decideRefusal(proposal, origin)
            case .changes(let target, let jobs): decide(jobs, of: target)
            case .proof(let done): done(true)
            case .open(let request, let origin): answer(request, from: origin)
            }
        }
    }

    private func decideRefusal(_ proposal: Proposal, _ origin: ProposalOrigin) {
        // A duplicate may have entered the log, or been refused, in the meantime.
        guard !proposals.contains(origin) else { return }
        if let known = refusals[origin] { return reply(known, to: origin) }
        var body = proposal.command
        guard isLeader, let proposed = try? ProposedCommand(decoding: &body) else {
            refuse(origin)
            return
        }
        let refusal = state.rejection(
            of: proposed.command, call: proposed.call, known: filter, at: clusterTime)
        if abandonsDistrusted() { return refuse(origin) }
        if let answer = refusal {
            reply(answer, to: origin)
        } else {
            append(proposal.command, proposed.command, origin: origin)
        }
    }

    private func serve(_ call: ReadCall, from origin: NodeID) {
        let key = ReadOrigin(node: origin, id: call.id)
        // Ignore a duplicate of a read in progress.
        guard underway.insert(key).inserted else { return }
        perform(.load(call.request.needs, call.request.answer)) { partition, answer in
            partition.underway.remove(key)
            guard let answer else { return partition.refuse(call, from: origin) }
            partition.node.onCore { $0.links.answer(call.id, of: origin, with: answer) }
        }
    }

    /// Takes a read through its steps. `done` gets nil if another replica must answer.
    func perform<Answer>(
        _ step: ReadStep<Answer>, _ done: @escaping @Sendable (isolated Partition, Result<Answer, Rejection>?) -> Void
    ) {
        switch step {
        case .answer(let answer): done(self, abandonsDistrusted() ? nil : .success(answer))
        case .refuse(let rejection): done(self, abandonsDistrusted() ? nil : .failure(rejection))
        case .notLeader: done(self, nil)
        case .load(let needs, let next):
            withCached(
                needs.rows, for: needs.user, failed: { $0.perform(.refuse(.unavailable), done) },
                { $0.resume(next, done) })
        case .ask(let request, let next):
            node.onCore {
                _ = $0.leaders.call(.read(request)) { [self] outcome in onCore { $0.resume(next(outcome.answer), done) }
                }
            }
        case .lookUp(let user, let freshness, let job, let failed):
            let job = { @Sendable (store: any NodeStore) throws(StoreError) -> ReadStep<Answer>.Next in
                do { return try job(store) } catch { throw error as? StoreError ?? .internalError("\(error)") }
            }
            switch freshness {
            case .asTheyAre: readStore(for: user, job, failed: { $0.resume(failed, done) }, { $0.resume($1, done) })
            case .messages(let ids):
                fromStore(for: user, of: ids, job, failed: { $0.resume(failed, done) }, { $0.resume($1, done) })
            case .everything:
                fromStore(for: user, of: nil, job, failed: { $0.resume(failed, done) }, { $0.resume($1, done) })
            }
        }
    }

    private func resume<Answer>(
        _ next: ReadStep<Answer>.Next,
        _ done: @escaping @Sendable (isolated Partition, Result<Answer, Rejection>?) -> Void
    ) {
        generations += 1
        perform(next(replicaView), done)
    }

    var replicaView: ReplicaView {
        ReplicaView(
            state: state, known: filter, node: context.id, time: clusterTime,
            generation: isLeader ? Generation(term: raft.term, count: generations) : nil,
            isGone: isRetired || isAbandoned, group: inPlace(&raft) { $0.configuration },
            persistedIndex: raft.persistedIndex, searches: context.configuration.searches,
            duties: duties.map { $0.duty })
    }
}
