import OrderedCollections
package import RoostModel
package import RoostProtocol

/// Decides what a leader sends to the sessions that subscribe to its partition: events such as messages, and signals
/// such as typing and receipts. A leader keeps this state for one Raft term.
///
/// Large conversations are served in steps, with pauses in which other conversations' messages pass. The leader sets
/// the pace for the receiving nodes too, where writing to sockets is most of the work. Signals go at a tenth of the
/// pace of events, in a queue of their own, so that no event waits for a signal. Times are in nanoseconds.
package struct LeaderStreams: Sendable {
    /// When this many events of a conversation wait to be sent, changes of its members, name or avatar are postponed.
    /// That leaves room for messages.
    private static let busyAnnouncements = 64
    /// When this many events of a conversation wait to be sent, new messages to it are refused.
    private static let busyEvents = 256
    /// When more than this many events of a conversation wait, they are sent without pauses.
    private static let maxEvents = 1_024
    private static let broadcastPause: UInt64 = 5_000_000
    /// The largest group whose receipts name each member. Larger groups get only counts.
    static let receiptMembers = 100

    private var fanOuts = StepQueue<ConversationID, FanOut>()
    private var broadcasts = StepQueue<Broadcast.Subject, Broadcast>()
    private var typing = TypingTable()
    private var senders: SendersMarks?
    var answers = AnswerRelay()
    /// The most bytes to which a streamed answer may grow.
    let maxContent: Int

    package init(maxContent: Int = .max) { self.maxContent = maxContent }

    package func refusesSends(to conversation: ConversationID) -> Bool { waiting(in: conversation) >= Self.busyEvents }

    package func putsOff(_ command: Command) -> Bool {
        guard case .other(let command) = command, let conversation = command.extendedConversation else { return false }
        return waiting(in: conversation) >= Self.busyAnnouncements
    }

    private func waiting(in conversation: ConversationID) -> Int { fanOuts[conversation]?.waitingCount ?? 0 }

    package mutating func applied(
        _ applied: ApplyOutput, _ state: PartitionState, _ cursors: inout PendingCursors, now: UInt64,
        into output: inout StreamOutput
    ) {
        for place in applied.committed.indices {
            typing.remove(applied.committed[place].message.sender, in: applied.committed[place].message.conversation)
        }
        answers.applied(applied, state, now: now)
        guard !output.subscriptions.isEmpty else { return fanOuts.removeAll() }
        deliver(applied.committed, state, &cursors, into: &output)
        if applied.hasReceipts { tellReceipts(applied.changes, state, into: &output) }
        for (conversation, user) in applied.readBySending {
            // A heavy conversation (one with very many rows) may be evicted from the cache before the next step, and
            // loading it again would block the node. So its receipts are sent at once.
            guard !state.isHeavy(conversation) else {
                tellReceipts(of: [conversation: [user]], state, into: &output)
                continue
            }
            if senders == nil { senders = SendersMarks(firstIndex: applied.results.first?.index ?? 1, now: now) }
            senders?.moved[conversation, default: []].insert(user)
        }
        output.tellChanged(after: applied, state)
        output.tellOutdated(after: applied, state)
        pause(now: now, after: output)
    }

    /// The log index up to which the receipts of all entries have been sent.
    package var toldIndex: UInt64 { senders.map { $0.firstIndex - 1 } ?? .max }

    // MARK: Steps

    /// The time at which `step` must be called next, or nil if nothing is waiting.
    package var nextStep: UInt64? {
        let due = min(fanOuts.due ?? .max, broadcasts.due ?? .max, answers.due ?? .max, senders?.due ?? .max)
        return due == .max ? nil : due
    }

    package mutating func step(
        _ state: PartitionState, _ cursors: inout PendingCursors, now: UInt64, into output: inout StreamOutput
    ) {
        if let conversation = fanOuts.next(now: now) { continueFanOut(conversation, state, &cursors, into: &output) }
        if now >= answers.due ?? .max { beatAnswers(state, now: now, into: &output) }
        if now >= senders?.due ?? .max, let moved = senders.take()?.moved {
            tellReceipts(of: moved, state, into: &output)
        }
        if let subject = broadcasts.next(now: now) { continueBroadcast(subject, state, now: now, into: &output) }
        pause(now: now, after: output)
    }

    private mutating func pause(now: UInt64, after output: StreamOutput) {
        fanOuts.pause(until: now + output.pause)
        broadcasts.pause(until: now + Self.broadcastPause)
    }

    private mutating func continueFanOut(
        _ conversation: ConversationID, _ state: PartitionState, _ cursors: inout PendingCursors,
        into output: inout StreamOutput
    ) {
        guard var fanOut = fanOuts.remove(conversation) else { return }
        if fanOut.step(state, &cursors, into: &output) { fanOuts[conversation] = fanOut }
    }

    private mutating func continueBroadcast(
        _ subject: Broadcast.Subject, _ state: PartitionState, now: UInt64, into output: inout StreamOutput
    ) {
        let conversation = subject.conversation
        // A signal is not worth loading a large conversation again.
        guard var broadcast = broadcasts.remove(subject), state.isCached(conversation) else { return }
        if broadcast.step(
            in: conversation, state, typists: typing.users(in: conversation, now: now), answers: answers, into: &output)
        {
            broadcasts[subject] = broadcast
        } else if broadcast.isStale {
            broadcasts[subject] = Broadcast(subject.kind)
        }
    }

    // MARK: Events

    private mutating func deliver(
        _ committed: [CommittedMessage], _ state: PartitionState, _ cursors: inout PendingCursors,
        into output: inout StreamOutput
    ) {
        for place in committed.indices {
            let conversation = committed[place].message.conversation
            if fanOuts[conversation] != nil {
                fanOuts[conversation]?.add(committed[place])
                while waiting(in: conversation) > Self.maxEvents {
                    continueFanOut(conversation, state, &cursors, into: &output)
                }
            } else if let fanOut = FanOut(committed[place...place], state, &cursors, into: &output) {
                fanOuts[conversation] = fanOut
            }
        }
    }

    // MARK: Signals

    /// Handles a signal from a client, such as typing or a piece of a streamed answer.
    /// - Parameter time: the cluster's time in microseconds since 1970, which decides whether the user is still
    ///   silenced.
    package mutating func signal(
        _ signal: ClientSignal, from user: UserID, _ state: PartitionState, now: UInt64, time: Int64,
        charge: StreamOutput.Charge, into output: inout StreamOutput
    ) {
        let conversation = signal.conversation
        switch signal.kind {
        case .typing(let isTyping):
            guard state.maySignal(user, in: conversation, at: time) else { break }
            note(user, isTyping: isTyping, in: conversation, state, now: now, charge: charge, into: &output)
        case .append(let piece):
            append(piece, in: conversation, from: user, state, now: now, charge: charge, into: &output)
        case .stop(let seq): stop(AnswerID(conversation, seq), by: user, state, time: time, into: &output)
        case .resend(let seq, let offset):
            resend(AnswerID(conversation, seq), from: offset, to: user, state, into: &output)
        }
        pause(now: now, after: output)
    }

    private mutating func note(
        _ user: UserID, isTyping: Bool, in conversation: ConversationID, _ state: PartitionState, now: UInt64,
        charge: StreamOutput.Charge, into output: inout StreamOutput
    ) {
        let isLarge = state.isLarge(conversation)
        let listeners = output.listeners(isLarge ? [] : state.receivers(of: conversation))
        // In a large conversation, charging the user's rate limit for every member would leave nothing for the message
        // that is being typed. So the cost is fixed there.
        let cost = isLarge ? StateLimits.largeConversation : listeners.count
        guard !isLarge || state.mayPost(user, in: conversation), charge(user, cost),
            let users = typing.note(user, isTyping: isTyping, in: conversation, now: now)
        else { return }
        if isLarge { broadcast(.typing, in: conversation) }
        output.tell(listeners, .typing(users), in: conversation)
    }

    mutating func broadcast(_ kind: Broadcast.Kind, in conversation: ConversationID) {
        let subject = Broadcast.Subject(kind: kind, conversation: conversation)
        if broadcasts[subject] == nil {
            broadcasts[subject] = Broadcast(kind)
        } else {
            broadcasts[subject]?.isStale = true
        }
    }

    /// Sends receipts for the cursors that have advanced. Cursors are committed at most once a second.
    private mutating func tellReceipts(
        _ changes: [StateChange], _ state: PartitionState, into output: inout StreamOutput
    ) {
        var moved: OrderedDictionary<ConversationID, Set<UserID>> = [:]
        for case .cursor(let cursor) in changes {
            // A former member's cursor passes later events, which are not delivered.
            if state.isMember(cursor.user, of: cursor.conversation)
                || state.isDelivered(cursor.seq, of: cursor.conversation, to: cursor.user)
            {
                moved[cursor.conversation, default: []].insert(cursor.user)
            }
            if cursor.device == .reader { tellOwnDevices(of: cursor, state, into: &output) }
        }
        tellReceipts(of: moved, state, into: &output)
    }

    private mutating func tellReceipts(
        of moved: OrderedDictionary<ConversationID, Set<UserID>>, _ state: PartitionState,
        into output: inout StreamOutput
    ) {
        for (conversation, users) in moved {
            senders?.moved[conversation]?.subtract(users)
            guard !users.isEmpty else { continue }
            if state.isLarge(conversation) {
                broadcast(.receipts, in: conversation)
                continue
            }
            let members = state.members(of: conversation)
            let viewers = members.filter { output.subscriptions.subscribers(of: $0).contains(where: \.signals) }
            for frame in state.receiptFrames(of: users.sorted(), in: conversation, for: viewers) {
                if frame.needsFocus || members.count <= 2 {
                    output.tell(frame.viewers, .text(frame.text, needsFocus: frame.needsFocus), in: conversation)
                } else {
                    output.tell(frame.viewers, receipts: frame.text, in: conversation, state)
                }
            }
        }
    }

    /// Tells a user's sessions that their unread counts have changed, because the user has read on one device. A
    /// session without `features=state` must read the whole conversation again for that, which is skipped if the user
    /// has only one device.
    private func tellOwnDevices(of mark: CursorAdvance, _ state: PartitionState, into output: inout StreamOutput) {
        output.tell([mark.user], that: .counts, in: mark.conversation)
        let connected = output.subscriptions.subscribers(of: mark.user)
        guard let listener = connected.first(where: \.signals) else { return }
        let known = state.cursors(of: mark.conversation, [mark.user]).map(\.device) + connected.map(\.device)
        if known.contains(where: { $0 != .reader && $0 != listener.device }) {
            output.describe(mark.conversation, toStatelessSessionsOf: [mark.user])
        }
    }
}

/// The read marks that have moved because their users sent a message. Their receipts wait for a second, so that a
/// lively chat does not cost an extra frame for each message.
private struct SendersMarks: Sendable {
    let firstIndex: UInt64
    let due: UInt64
    var moved: OrderedDictionary<ConversationID, Set<UserID>> = [:]

    init(firstIndex: UInt64, now: UInt64) {
        self.firstIndex = firstIndex
        due = now + 1_000_000_000
    }
}

extension PartitionState {
    /// Returns whether the user may send signals such as typing. They must be a member who may write. A user who
    /// has blocked the other member of a direct chat does not reveal what they are doing.
    func maySignal(_ user: UserID, in conversation: ConversationID, at time: Int64) -> Bool {
        isMember(user, of: conversation) && changesEnd(for: user, in: conversation) == .max
            && !isSilenced(user, in: conversation, at: time) && !isClosed(conversation)
    }
}
