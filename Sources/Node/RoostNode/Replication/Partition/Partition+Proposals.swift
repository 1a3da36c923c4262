import NIOCore
internal import RoostChat
internal import RoostCore
internal import RoostModel

/// The leader's side of a proposal, from its arrival to its result.
///
/// A proposal passes four stages. Each of the first three may end it:
/// 1. `admit` drops duplicates, and refuses what cannot be proposed here.
/// 2. `load` brings the conversation into the cache, and applies backpressure.
/// 3. `precheck` gives the results that the applied state already shows.
/// 4. `append` gathers it. At the end of the turn, `flushProposals` hands all gathered proposals to Raft.
///
/// Once the entry is committed and applied, `answer` sends its result to the node that has proposed it.
extension Partition {
    /// A proposal whose command has been decoded.
    private struct Candidate {
        let proposal: Proposal
        let origin: ProposalOrigin
        let proposed: ProposedCommand
        /// The command again, if it is a message or a change of one.
        let send: SendCommand?
    }

    func propose(_ proposal: Proposal, from node: NodeID) {
        guard let candidate = admit(proposal, from: ProposalOrigin(node: node, id: proposal.id)) else { return }
        // An imported message is decided by the log alone.
        if candidate.send?.importedTime == nil {
            guard load(candidate) else { return }
            // The leader must first read the message that is to be changed, so a change has a path of its own.
            if let send = candidate.send, let change = send.change {
                return self.change(send, change, from: candidate.origin)
            }
            guard precheck(candidate) else { return }
        }
        append(proposal.command, candidate.proposed.command, origin: candidate.origin)
    }

    /// Returns nil if the proposal ends here.
    private func admit(_ proposal: Proposal, from origin: ProposalOrigin) -> Candidate? {
        guard isLeader else {
            refuse(origin)
            return nil
        }
        // The first copy of a duplicate is in progress, and will be answered.
        guard !inPlace(&proposals, { $0.contains(origin) }) else { return nil }
        if let earlier = inPlace(&proposals, { $0.refusals[origin] }) {
            reply(earlier, to: origin)
            return nil
        }
        var body = proposal.command
        let proposed = try? ProposedCommand(decoding: &body)
        let send = proposed?.command.sending
        // A stripped send exists only in the log.
        guard let proposed, send?.removedHash == nil else {
            reply(.rejected(.invalid), to: origin)
            return nil
        }
        guard !awaitsRing(proposed.command) else {
            refuse(origin)
            return nil
        }
        return Candidate(proposal: proposal, origin: origin, proposed: proposed, send: send)
    }

    /// After `roost recover` the log's ring may be older than the node's. A change of it waits until the log has caught up.
    private func awaitsRing(_ command: Command) -> Bool {
        command.as(RingChange.self) != nil && node.onCore { $0.ring.version } > state.ring?.version ?? 0
    }

    /// Returns false if the proposal has to wait for its conversation, or the leader is too busy for it.
    private func load(_ candidate: Candidate) -> Bool {
        let command = candidate.proposed.command
        let loads = command.loads
        let outcome = loads.map { load($0.conversation, for: $0.user) } ?? .cached
        if outcome == .cached, !inPlace(&streams, { $0.putsOff(command) }) { return true }
        if outcome == .heavy, let loads {
            propose(candidate.proposal, from: candidate.origin.node, afterLoading: loads)
        } else if candidate.send != nil {
            // Only the log may refuse any other call, because a copy of it may be there. Its node will send it again.
            reply(.rejected(.rateLimited), to: candidate.origin)
        }
        return false
    }

    /// Returns true if the log has to decide the proposal.
    private func precheck(_ candidate: Candidate) -> Bool {
        let origin = candidate.origin
        let known = filter
        let now = deadlineTime
        let early = inPlace(&state) {
            $0.rejection(of: candidate.proposed.command, call: candidate.proposed.call, known: known, at: now)
        }
        guard !abandonsDistrusted() else {
            refuse(origin)
            return false
        }
        switch early {
        case nil:
            guard let send = candidate.send, !mayDeliver(send) else { return true }
            reply(.rejected(.rateLimited), to: origin)
        case .sent?:
            // A repeated send still goes through the log, because later sends of its session wait for its turn.
            return true
        case .rejected(.outOfOrder)? where candidate.send != nil:
            // The send has had its turn, and its refusal was lost. Only its client's next attempt can get a new turn.
            reply(.rejected(.unavailable), to: origin)
        case .rejected? where !isPlanted(.refusesUnproven):
            // A refusal needs the applied state of a proven leader. An entry that is under way may change the result.
            guard raft.lastIndex == state.appliedIndex, !proposals.hasGathered else { return true }
            ask(.refusal(candidate.proposal, origin))
        case let result?: reply(result, to: origin)
        }
        return false
    }

    /// As if the network had delayed the proposal, or lost it if the load fails: its node sends it again.
    private func propose(
        _ proposal: Proposal, from origin: NodeID, afterLoading loads: (conversation: ConversationID, user: UserID)
    ) {
        let kept = Proposal(id: proposal.id, partition: id, command: ByteBuffer(buffer: proposal.command))
        withLoaded(loads.conversation, for: loads.user, failed: { _ in }) { $0.propose(kept, from: origin) }
    }

    /// Charges the sender for the fan-out: each member's connected devices, and at least one per member. In a large
    /// conversation, devices are not counted.
    func mayDeliver(_ send: SendCommand) -> Bool {
        guard !inPlace(&streams, { $0.refusesSends(to: send.conversation) }) else { return false }
        guard inPlace(&state, { send.hasRoom(in: $0) }) else { return false }
        var count = inPlace(&state) { $0.memberCount(of: send.conversation) }
        if count <= StateLimits.largeConversation {
            let subscriptions = subscriptions
            func visit(_ user: UserID) -> Bool {
                count += max(0, subscriptions.subscribers(of: user).count - 1)
                return true
            }
            _ = inPlace(&state) { $0.visitMembers(of: send.conversation, visit) }
        }
        return mayDeliver(of: send.sender, to: count)
    }

    /// Applies the user's delivery rate limit at this node. Small fan-outs are free.
    func mayDeliver(of user: UserID, to receivers: Int) -> Bool {
        receivers <= 16 || node.onCore { $0.users[user] }.onCore { $0.take(.deliveries, receivers) }
    }

    func append(_ encoded: ByteBuffer, _ command: Command, origin: ProposalOrigin) {
        guard proposals.begin(origin) else { return }
        let proposal = (encoded, limits(of: command), origin)
        if !holdsBack(proposal, command) { gather(proposal) }
    }

    func gather(_ proposal: ProposalTable.Gathered) {
        proposals.gather(proposal)
        node.onCore { $0.replicas.mark(self) }
    }

    /// Stamps what was gathered in this turn and gives it to the log, as one batch.
    func flushProposals() {
        let batch = proposals.takeGathered()
        guard !batch.isEmpty else { return }
        let wall = clusterTime
        let recordsClock = isAhead(hlc.last, of: wall)
        let payloads = batch.map { item in
            var payload = ByteBufferAllocator().buffer(capacity: item.command.readableBytes + 32)
            StampedCommand.encode(
                stamp: hlc.tick(wall: wall), clockTime: recordsClock ? wall : nil, limits: item.limits,
                proposed: item.command, into: &payload)
            return payload
        }
        let term = inPlace(&raft) { $0.term }
        if let favourite = node.onCore({ $0.spares.favourite }) { raft.rely(on: favourite) }
        let indexes = withRaft { raft, now, actions in raft.propose(payloads, now: now, into: &actions) }
        guard let indexes, indexes.count == batch.count else {
            for item in batch { refuse(item.origin) }
            return
        }
        // With a single voter the entries may be committed already: then they were applied without an origin.
        for (item, index) in zip(batch, indexes) { proposals.noteAppended(item.origin, index: index, term: term) }
        if isPlanted(.acceptBeforeCommit) { acceptEarly(batch) }
        if isPlanted(.answersUncommitted) { answerEarly(batch) }
        // `persisted` always comes as a later event, so nothing proposed in this turn can have been applied in it.
        while let lost = proposals.takeAppended(through: state.appliedIndex) { refuse(lost.origin) }
    }

    /// Answers the proposal at this index. Proposals whose entry was overwritten in another term are refused.
    func answer(index: UInt64, term: UInt64, result: CommandResult) {
        while let first = proposals.takeAppended(through: index) {
            if first.index == index, first.term == term {
                reply(result, to: first.origin)
            } else {
                refuse(first.origin)
            }
        }
    }

    /// Call on losing leadership. Proposers retry at the next leader.
    func failWaiting() {
        for origin in proposals.removeAll() + desk.clear() { refuse(origin) }
    }

    func refuse(_ origin: ProposalOrigin) {
        proposals.end(origin)
        changeEnded(origin) { refuse($0) }
        let hint = raft.leader?.node
        let result = ProposalResult(
            id: origin.id, outcome: .notLeader(hint == context.id && !isLeader ? nil : hint))
        node.onCore { $0.links.send(result: result, to: origin.node) }
    }

    func reply(_ result: CommandResult, to origin: ProposalOrigin) {
        proposals.end(origin)
        changeEnded(origin) { reply(result, to: $0) }
        proposals.refusals.note(result, to: origin)
        node.onCore { $0.links.send(result: ProposalResult(id: origin.id, outcome: .applied(result)), to: origin.node) }
    }
}
