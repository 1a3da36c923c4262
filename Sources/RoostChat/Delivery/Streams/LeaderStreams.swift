import OrderedCollections
package import RoostModel
package import RoostProtocol

/// What a leader sends to the sessions that subscribe to its partition: events, and signals such as typing and
/// receipts. It lasts for one term.
///
/// Large conversations are served in steps, with pauses in which other conversations' messages pass. The leader sets
/// the pace for the receiving nodes too, where writing to sockets is most of the work. Signals go at a tenth of the
/// pace of events, in a lane of their own, so that no event waits for one. Times are in nanoseconds.
package struct LeaderStreams: Sendable {
    /// With so many events waiting, changes of members, name or avatar wait, which leaves room for messages.
    private static let busyAnnouncements = 64
    /// With so many, sends to the conversation are refused.
    private static let busyEvents = 256
    /// With so many, there are no more pauses.
    private static let maxEvents = 1_024
    private static let broadcastPause: UInt64 = 5_000_000
    /// Groups up to this size get receipts per member. Larger ones get counts.
    static let receiptMembers = 100

    private var fanOuts = StepQueue<ConversationID, FanOut>()
    private var broadcasts = StepQueue<Broadcast.Subject, Broadcast>()
    private var typing = TypingTable()
    private var senders: SendersMarks?
    var answers = AnswerRelay()
    /// In bytes: the longest that an answer may grow.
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
            // A heavy conversation may be evicted before the next step, and loading it again would block the node.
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

    /// The receipts of all entries up to this one have been told.
    package var toldIndex: UInt64 { senders.map { $0.firstIndex - 1 } ?? .max }

    // MARK: Steps

    /// When `step` is to be called.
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

    /// - Parameter time: the cluster's time in microseconds since 1970, by which silences end.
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
        // A charge for every member of a large one would leave nothing for the message that is being typed.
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

    /// For cursors that advanced. Cursors are committed at most once a second.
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

    /// What was read on one device changes the counts on the others. Without `features=state`, users with a single device
    /// are spared the read.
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

/// The read marks that have moved by sending. They wait for a second, so that a lively chat costs no frame for each message.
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
    /// A user who has blocked the other does not reveal what they are doing.
    func maySignal(_ user: UserID, in conversation: ConversationID, at time: Int64) -> Bool {
        isMember(user, of: conversation) && changesEnd(for: user, in: conversation) == .max
            && !isSilenced(user, in: conversation, at: time)
    }
}
