internal import RoostChat
internal import RoostCore
import RoostStorageAPI

/// Identifies a read: the node that asked, and its id there.
struct ReadOrigin: Hashable, Sendable {
    var node: NodeID
    var id: UInt64
}

extension Partition {
    /// - Parameter witness: the node from which the asker gathers the proof of leadership, if it does.
    func read(_ call: ReadCall, from origin: NodeID, witness: NodeID?) {
        switch inPlace(&state, { call.request.audience(in: $0) }) {
        case _ where isAbandoned || inPlace(&raft, { $0.hasDiverged }): refuse(call, from: origin)
        case .anyReplica: serve(call, from: origin)
        case _ where !isLeader: refuse(call, from: origin)
        case .leader: serve(call, from: origin)
        case .provenLeader:
            guard let claim = claim(witnessedOn: witness) else { return ask(.call(call, from: origin)) }
            serve(call, from: origin, claim: claim)
        }
    }

    /// What a witness must confirm for the present state to be current. Nil if the leader must prove that by itself,
    /// which includes waiting for committed entries to be applied.
    func claim(witnessedOn witness: NodeID?) -> RaftTestimony? {
        guard let witness, !isAbandoned, state.appliedIndex >= raft.commitIndex else { return nil }
        return inPlace(&raft) { $0.claim(witnessedOn: witness) }
    }

    private func refuse(_ call: ReadCall, from origin: NodeID) {
        let hint = isLeader ? nil : raft.leader?.node
        node.onCore { $0.links.send(reply: ReadReply(id: call.id, outcome: .notLeader(hint)), to: origin) }
    }

    func ask(_ read: PendingRead) { receive(.readIndex(id: reads.add(read))) }

    func fail(_ read: PendingRead) {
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
        while !isAbandoned, let read = reads.takeProven(applied: state.appliedIndex) {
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
        if let known = proposals.refusals[origin] { return reply(known, to: origin) }
        var body = proposal.command
        guard isLeader, let proposed = try? ProposedCommand(decoding: &body) else {
            refuse(origin)
            return
        }
        let refusal = state.rejection(
            of: proposed.command, call: proposed.call, known: filter, at: deadlineTime)
        if abandonsDistrusted() { return refuse(origin) }
        if let answer = refusal {
            reply(answer, to: origin)
        } else {
            append(proposal.command, proposed.command, origin: origin)
        }
    }

    private func serve(_ call: ReadCall, from origin: NodeID, claim: RaftTestimony? = nil) {
        let key = ReadOrigin(node: origin, id: call.id)
        // Ignore a duplicate of a read in progress.
        guard underway.insert(key).inserted else { return }
        perform(.load(call.request.needs, call.request.answer)) { partition, answer in
            partition.underway.remove(key)
            guard let answer else { return partition.refuse(call, from: origin) }
            let reply: ReadReply = ReadReply(
                id: call.id, outcome: claim.map { .claimed($0, answer) } ?? .answered(answer))
            partition.node.onCore { $0.links.send(reply: reply, to: origin) }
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
                _ = $0.leaders.call(.read(request)) { [self] found in onCore { $0.resume(next(found.answer), done) } }
            }
        case .lookUp(let user, let freshness, let job, let failed):
            let job = { @Sendable (store: any NodeStore) throws(StoreError) -> ReadStep<Answer>.Next in
                do { return try job(store) } catch { throw error as? StoreError ?? .internalError("\(error)") }
            }
            fromStore(for: user, freshness, job, failed: { $0.resume(failed, done) }, { $0.resume($1, done) })
        }
    }

    private func resume<Answer>(
        _ next: ReadStep<Answer>.Next,
        _ done: @escaping @Sendable (isolated Partition, Result<Answer, Rejection>?) -> Void
    ) {
        readSteps += 1
        perform(next(replicaView), done)
    }

    var replicaView: ReplicaView {
        let view = ReplicaView(
            state: state, known: filter, node: context.id, time: clusterTime,
            generation: isLeader ? Generation(term: inPlace(&raft) { $0.term }, count: readSteps) : nil,
            isGone: isRetired || isAbandoned, group: inPlace(&raft) { $0.configuration },
            persistedIndex: inPlace(&raft) { $0.persistedIndex }, searches: context.configuration.searches,
            duties: isLeader ? duties : [])
        (view.signIns, view.zoneOffset) = (context.signIns, context.zoneOffset)
        return view
    }
}
