import NIOCore
internal import RoostChat
internal import RoostCore
internal import RoostModel

extension Partition {
    /// Handles a proposal from an ingress. All proposals of a turn are appended together at its end.
    func propose(_ proposal: Proposal, from origin: NodeID) {
        let key = ProposalOrigin(node: origin, id: proposal.id)
        guard isLeader else {
            refuse(key)
            return
        }
        // A duplicate of a proposal in progress, which will be answered.
        guard !inPlace(&proposals, { $0.contains(key) }) else { return }
        if let known = inPlace(&proposals, { $0.refusals[key] }) { return reply(known, to: key) }
        var body = proposal.command
        guard let proposed = try? ProposedCommand(decoding: &body) else { return reply(.rejected(.invalid), to: key) }
        let command = proposed.command
        let sending: SendCommand? = command.sending
        // After `roost recover` the log's ring may be older than the node's. Wait for `ensureRing` to update it.
        if command.as(RingChange.self) != nil, node.onCore({ $0.ring.version }) > state.ring?.version ?? 0 {
            return refuse(key)
        }
        // Stripped sends exist only in the log and cannot be proposed.
        guard sending?.removedHash == nil else { return reply(.rejected(.invalid), to: key) }
        if sending?.importedTime != nil { return append(proposal.command, command, origin: key) }
        let loads = command.loads
        let loaded = loads.map { load($0.conversation, for: $0.user) } ?? .cached
        if loaded == .heavy, let loads { return propose(proposal, from: origin, afterLoading: loads) }
        guard loaded == .cached, !inPlace(&streams, { $0.putsOff(command) }) else {
            // Only the log may refuse a call, because a copy of it may be there. Its node will send it again.
            if sending != nil { reply(.rejected(.rateLimited), to: key) }
            return
        }
        if let send = sending, let change = send.change { return self.change(send, change, from: key) }
        let (known, now) = (filter, clusterTime)
        let early = inPlace(&state) { $0.rejection(of: command, call: proposed.call, known: known, at: now) }
        if abandonsDistrusted() { return refuse(key) }
        // The send has had its turn, and its refusal was lost. Only its client's next attempt can get a new turn.
        if early == .rejected(.outOfOrder), sending != nil { return reply(.rejected(.unavailable), to: key) }
        if let early {
            if case .rejected = early, !isPlanted(.refusesUnproven) {
                // A "no" comes from the applied state of a proven leader. While entries are under way one of them may
                // change the answer: then the log decides.
                if raft.lastIndex == state.appliedIndex && !proposals.hasGathered {
                    ask(.refusal(proposal, key))
                    return
                }
            } else if case .sent = early {
                // A repeated send still goes through the log: later sends of its session wait for its place in the
                // order.
            } else {
                reply(early, to: key)
                return
            }
        }
        if early == nil, let send = sending, !mayDeliver(send) {
            return reply(.rejected(.rateLimited), to: key)
        }
        append(proposal.command, command, origin: key)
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
        let payloads = batch.map { item in
            var payload = ByteBufferAllocator().buffer(capacity: item.command.readableBytes + 32)
            StampedCommand.encode(
                stamp: hlc.tick(wall: wall), limits: item.limits, proposed: item.command, into: &payload)
            return payload
        }
        let term = inPlace(&raft) { $0.term }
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
