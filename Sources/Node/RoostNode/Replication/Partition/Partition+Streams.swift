import RoostChat
internal import RoostCore
import RoostModel
import RoostProtocol

/// Connects the leader's `LeaderStreams` and `OpeningQueue` with the node.
extension Partition {
    var subscriptions: SubscriptionTable.View { node.onCore { $0.subscriptions[self.id] } }

    func stream(to target: NodeID) -> SubscriptionTable.Stream? {
        node.onCore { $0.subscriptions.stream(of: self.id, to: target) }
    }

    /// The nodes will open their streams again, and learn then what is unread.
    func endStreams() {
        (streams, openings) = (LeaderStreams(maxContent: context.configuration.limits.maxContent), OpeningQueue())
        restartNews()
        stepAlarm.cancel()
        node.onCore { $0.subscriptions.end(self.id) }
    }

    // MARK: Opening

    /// Subscribes the sessions first, then proves leadership, then answers: whatever is committed in between comes by
    /// the stream. With a witness, the sessions' node gathers the proof, and the answer need not wait.
    func open(_ request: OpenRequest, from origin: NodeID, witness: NodeID?) {
        guard isLeader else { return refuse(request, from: origin) }
        if isPlanted(.subscribesLate) {
            subscribeLate(request, from: origin)
        } else {
            subscribe(request.sessions, at: origin, reset: request.reset)
        }
        guard let claim = claim(witnessedOn: witness) else { return ask(.open(request, from: origin)) }
        answer(request, from: origin, claim: claim)
    }

    func refuse(_ request: OpenRequest, from origin: NodeID) {
        let reply = OpenReply(
            id: request.id, partition: id, slots: request.sessions.map(\.slot),
            outcome: .notLeader(isLeader ? nil : raft.leader?.node))
        node.onCore { $0.links.send(stream: .opened([reply]), to: origin) }
    }

    func subscribe(_ sessions: [SubscribedSession], at origin: NodeID, reset: Bool) {
        node.onCore { $0.subscriptions.open(self.id, to: origin, sessions: sessions, reset: reset) }
    }

    func answer(_ request: OpenRequest, from origin: NodeID, claim: RaftTestimony? = nil) {
        let told = toldIndexes(of: request)
        if request.reset { repeatAccountNews(for: request, to: origin) }
        answerOpenings {
            $0.add(request: request.id, sessions: request.sessions, from: origin, claim: claim, told: told)
        }
    }

    /// Answers at once, unless a timer is set for those that wait already.
    private func answerOpenings(after change: (inout OpeningQueue) -> Void) {
        let wasIdle = openings.isIdle
        change(&openings)
        if wasIdle { answerSlice() }
    }

    private func answerSlice() {
        let term = inPlace(&raft) { $0.term }
        let slice = inPlace(&state) { state in
            openings.answerSlice(state, cursors, term: term) { isLeader ? stream(to: $0)?.position : nil }
        }
        if abandonsDistrusted() { return }
        for (target, news) in slice.news { send(unnumbered: news, to: target) }
        for (frame, target) in slice.frames { node.onCore { $0.links.send(stream: frame, to: target) } }
        tellFootprints(of: slice.residents)
        if !openings.isIdle { schedule(afterMilliseconds: 1) { $0.answerSlice() } }
        for user in slice.coldUsers {
            let resume: @Sendable (isolated Partition) -> Void = { $0.answerOpenings { $0.loaded(user) } }
            withCached(StateRequest(memberships: [user]), for: user, failed: resume, resume)
        }
    }

    // MARK: Events and signals

    func streamApplied() {
        stream { state, now, sent in
            inPlace(&output) { streams.applied($0, state, &cursors, now: now, into: &sent) }
        }
        announceAccounts()
    }

    /// Signals travel from a session's node to the conversation's leader, and from there to the members' sessions.
    func signal(_ signal: ClientSignal, from user: UserID) {
        // A signal is not worth loading a heavy conversation.
        guard isLeader, load(signal.conversation, for: user) == .cached else { return }
        // A new leader may not know of the message yet.
        if case .append = signal.kind, inPlace(&state, { $0.appliedTerm }) != inPlace(&raft, { $0.term }) { return }
        let time: Int64 = clusterTime
        stream { state, now, sent in
            streams.signal(
                signal, from: user, state, now: now, time: time, charge: { mayDeliver(of: $0, to: $1) }, into: &sent)
        }
    }

    /// These users' sessions without `features=state` describe the conversation to their clients again.
    func announceCounts(of conversation: ConversationID, to users: [UserID]) {
        stream { _, _, sent in sent.describe(conversation, toStatelessSessionsOf: users) }
    }

    /// Sends what `body` gathers, and sets the timers that it has made necessary.
    func stream(_ body: (PartitionState, _ now: UInt64, inout StreamOutput) -> Void) {
        var sent = StreamOutput(to: subscriptions)
        inPlace(&state) { body($0, context.clock.now(), &sent) }
        let (partition, term) = (id, inPlace(&raft) { $0.term })
        for (target, items) in sent.deliveries {
            node.onCore {
                let position = $0.subscriptions.advance(partition, to: target)
                let batch = DeliverBatch(partition: partition, term: term, position: position, items: items)
                $0.links.send(stream: .deliver([batch]), to: target)
            }
        }
        if !sent.news.isEmpty { send(sent.news) }
        for edit in sent.interruptions { interrupt(by: edit) }
        if !sent.deliveries.isEmpty { scheduleCursorCommit() }
        guard let due = inPlace(&streams, { $0.nextStep }), !stepAlarm.rings(by: due) else { return }
        stepAlarm.set(due, context.clock) { [handle = self.handle] in handle.onCore { $0.takeStep() } }
    }

    private func interrupt(by edit: SendCommand) {
        guard let seq = edit.change?.target else { return }
        node.onCore { node in
            let forget = Command(ForgetAnswerCommand(edit.conversation, seq))
            let ended: @Sendable (CommandResult) -> Void = node.leaders.callback { leaders, result in
                guard result == .rejected(.unknownMessage) else { return }
                _ = leaders.call(.propose(forget)) { _ in }
            }
            _ = node.leaders.call(.propose(.send(edit))) { ended($0.result) }
        }
    }

    private func takeStep() {
        stepAlarm.hasRung()
        stream { state, now, sent in streams.step(state, &cursors, now: now, into: &sent) }
    }
}
