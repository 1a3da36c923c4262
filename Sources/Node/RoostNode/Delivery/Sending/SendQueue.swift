import DequeModule
import RoostChat
import RoostModel
import RoostProtocol

/// Takes the *sends* of one session from the client's frames to their responses. A send is a message, or a change of a
/// message such as an edit.
///
/// A send passes up to three stages, and `PendingSend.State` says where it is. The *contact check* finds out whether
/// the user may write to the recipient of a direct message. In *screening*, the node's features complete or refuse the
/// send. Then it is proposed to the log, and the partition's leader decides.
///
/// The queue keeps three promises:
/// 1. Each send gets one response, unless the session ends first.
/// 2. The messages to one conversation are proposed in the order in which they came.
/// 3. No message overtakes a message that the client has to send again. Such a refusal *halts* the conversation:
///    further messages to it are refused until the client retries.
///
/// The queue does no I/O. Each event is a method, which adds to the actions that `Device` takes with `nextAction`.
/// Times are nanoseconds on the node's clock.
struct SendQueue: Sendable {
    typealias Ticket = PendingSend.Ticket

    enum Action: Sendable {
        /// Find out whether the user may write to this recipient, and then call `contactChecked`.
        case checkContact(UserID, ConversationID)
        /// Show the send to the node's features, and then call `screened`.
        case screen(SendCommand, Ticket)
        /// Propose the send to the leader, and report the id of that call with `noteCall`. Then pass its result to
        /// `decided`.
        case propose(SendCommand, Ticket)
        /// Stop repeating these calls to leaders.
        case cancel(calls: [UInt64])
        /// The send is in the log. `writesFrame` says whether to tell the client, which may not expect the frame if it
        /// gave the send no id.
        case accept(AcceptedFrame, writesFrame: Bool)
        case refuse(ServerError)
        /// Count, in the node's metrics, a send whose outcome is unknown.
        case countUnavailable
        /// Stop or resume reading from the socket.
        case setPaused(Bool)
        /// End the session, because its client ignores refusals.
        case disconnect(reason: String)
    }

    /// The most sends to one conversation that are screened at once.
    static let maxScreenedAtOnce = 16
    /// A client that ignores this many refusals by the rate limit in a row is disconnected.
    static let maxRefusalsInARow = 10_000

    private let session: SessionID
    private let maxPending: Int
    private let confirmsEveryMessage: Bool
    private var pending = PendingSends()
    private var sequences = SendSequences()
    private var changes = UnsettledChanges()
    private var refusalsInARow = 0
    private var isPaused = false
    private var actions: Deque<Action> = []

    /// - Parameters:
    ///   - maxPending: the weight of pending sends at which reading from the socket pauses. At twice that weight,
    ///     further sends are refused. A send weighs 1, or more if it is large.
    ///   - confirmsEveryMessage: whether a message gets an `accepted` frame even if the client gave it no id.
    init(session: SessionID, maxPending: Int, confirmsEveryMessage: Bool) {
        self.session = session
        self.maxPending = maxPending
        self.confirmsEveryMessage = confirmsEveryMessage
    }

    mutating func nextAction() -> Action? { actions.popFirst() }

    // MARK: Admission

    /// Takes a new message from the client.
    /// - Parameter charge: charges the send to the user's rate limit, and returns the milliseconds to wait if that
    ///   limit is exceeded.
    mutating func submit(message: Submission, now: UInt64, charge: () -> UInt32?) {
        let id = message.clientID
        let conversation = message.command.conversation
        if let reason = sequences.haltReason(for: id, in: conversation, now: now) {
            return refuse(.retry(id, reason))
        }
        if let delay = countRefusal(charge()) {
            halt(conversation, at: id, .rateLimited, now: now)
            return refuse(.tooFast(id, retryAfter: delay))
        }
        guard sequences.makeRoom(for: conversation, beside: pending, now: now), hasRoom else {
            halt(conversation, at: id, .rateLimited, now: now)
            return refuse(.tooManyPending(id))
        }
        enterContactCheck(message)
    }

    /// Takes a change from the client. A change needs no contact check and no place in the order of messages, because
    /// its client has already seen that the message was committed.
    mutating func submit(change: Submission, charge: () -> UInt32?) {
        var change = change
        changes.begin(&change.command)
        guard hasRoom else { return refuse(.retry(change.clientID, .rateLimited)) }
        if let delay = countRefusal(charge()) { return refuse(.tooFast(change.clientID, retryAfter: delay)) }
        enterScreening(change)
    }

    /// Counts consecutive refusals by the rate limit, and returns `delay` unchanged. `delay` is nil if the limit has
    /// allowed the frame. The pieces of streamed answers and the signalling frames of voice calls count too.
    mutating func countRefusal(_ delay: UInt32?) -> UInt32? {
        refusalsInARow = delay == nil ? 0 : refusalsInARow + 1
        if refusalsInARow > Self.maxRefusalsInARow {
            actions.append(.disconnect(reason: "too many messages after they were refused"))
        }
        return delay
    }

    /// Whether another send may be queued. Reading pauses at half this limit, so only frames that were already read can
    /// reach it.
    private var hasRoom: Bool { pending.weight < 2 * maxPending }

    // MARK: Stage 1: the contact check

    /// Starts the contact check if the message needs it. A conversation has one check at a time, and later messages to
    /// the conversation wait for the same check.
    private mutating func enterContactCheck(_ message: Submission) {
        let conversation = message.command.conversation
        if pending.firstIndex(in: conversation, where: { $0.isCheckingContact }) == nil {
            guard let peer = message.command.peer, peer != message.command.sender,
                !sequences.isContactAllowed(in: conversation)
            else { return enterScreening(message) }
            actions.append(.checkContact(peer, conversation))
        }
        pending.append(message, as: .checkingContact(message.detached()))
    }

    mutating func contactChecked(in conversation: ConversationID, _ reception: Reception, now: UInt64) {
        if reception == .welcome { sequences.allowContact(in: conversation) }
        for send in pending.remove(where: { $0.conversation == conversation && $0.isCheckingContact }) {
            if reception == .unavailable { halt(conversation, at: send.clientID, .unavailable, now: now) }
            if let error = ServerError(reception, id: send.clientID) {
                refuse(error)
            } else if case .checkingContact(let message) = send.state {
                enterScreening(message)
            }
        }
        resumeIfDrained()
    }

    // MARK: Stage 2: screening

    /// Starts screening a send, or proposes it at once. A message that needs no screening still waits behind the sends
    /// to its conversation that are being screened.
    private mutating func enterScreening(_ send: Submission) {
        let conversation = send.command.conversation
        if send.needsScreening {
            pending.append(send, as: .queuedForScreening(send.detached()))
            startScreening(in: conversation)
        } else if !send.isChange, pending.firstIndex(in: conversation, where: { $0.isInScreening }) != nil {
            let waiting = send.detached()
            pending.append(send, as: .screened(waiting, .accept(waiting.command)))
        } else {
            return propose(send)
        }
        pauseIfFull()
    }

    private mutating func startScreening(in conversation: ConversationID) {
        var running = 0
        for index in pending.all.indices where pending.all[index].conversation == conversation {
            if case .queuedForScreening(let send) = pending.all[index].state {
                pending.setState(.screening(send), at: index)
                actions.append(.screen(send.command, pending.all[index].ticket))
            }
            if case .screening = pending.all[index].state { running += 1 }
            if running == Self.maxScreenedAtOnce { return }
        }
    }

    /// Takes the verdict of a send's screening. Verdicts come in any order, but the sends leave this stage in the order
    /// in which they entered it.
    mutating func screened(_ ticket: Ticket, _ verdict: Screening.Verdict, now: UInt64) {
        guard let index = pending.index(of: ticket), case .screening(let submission) = pending.all[index].state
        else { return }
        let conversation = submission.command.conversation
        pending.setState(.screened(submission, verdict), at: index)
        while let first = pending.firstIndex(in: conversation, where: { $0.isInScreening }),
            case .screened(var send, let verdict) = pending.all[first].state
        {
            if case .settled(let result) = verdict, let reason = SendHalt.Reason(result) {
                rejectQueued(in: conversation, reason, now: now)
                break
            }
            let screened = pending.remove(at: first)
            switch verdict {
            case .accept(let command):
                send.command = command
                propose(send)
            case .reject(let rejection, let detail):
                let code: ErrorCode = rejection == .notAllowed ? .notAllowed : .rejected
                refuse(ServerError(code: code, detail: detail, id: send.clientID))
            case .settled(let result): respond(to: screened, send.command, with: result)
            }
        }
        startScreening(in: conversation)
        resumeIfDrained()
    }

    // MARK: Stage 3: the leader's decision

    /// Numbers a message and proposes it. A change is proposed without a number.
    ///
    /// The log applies a session's messages to a conversation in the order of their `counter`. It does not wait for
    /// counters below `base`, which is that of the oldest message without a result. A new `run` of counters begins when
    /// proposed messages are abandoned.
    private mutating func propose(_ send: Submission) {
        var command = send.command
        guard !send.isChange else {
            return actions.append(.propose(command, pending.append(send, as: .changeProposed(command))))
        }
        command.order = sequences.takeOrder(
            in: command.conversation, session: session, base: oldestCounter(in: command.conversation))
        actions.append(.propose(command, pending.append(send, as: .proposed(counter: command.order.counter))))
        pauseIfFull()
    }

    mutating func noteCall(_ call: UInt64, of ticket: Ticket) { pending.setCall(call, of: ticket) }

    private func oldestCounter(in conversation: ConversationID) -> UInt64? {
        pending.firstIndex(in: conversation) { $0.counter != nil }.flatMap { pending.all[$0].counter }
    }

    /// Prepares a message to be proposed again, after it reached the log before its predecessors. Those may have got
    /// their results without a log entry, so the message gets the current `base`. Returns nil if its run is over.
    func rebased(_ command: Command) -> Command? {
        guard case .send(var send) = command, send.order.run == sequences.run(of: send.conversation),
            let base = oldestCounter(in: send.conversation)
        else { return nil }
        send.order.base = base
        return .send(send)
    }

    mutating func decided(_ ticket: Ticket, _ result: CommandResult, now: UInt64) {
        guard let index = pending.index(of: ticket) else { return }
        let send = pending.remove(at: index)
        if case .changeProposed(let command) = send.state {
            if case .sent = result { changes.settle(send.id) }
            respond(to: send, command, with: result)
        } else if let reason = SendHalt.Reason(result) {
            halt(send.conversation, at: send.clientID, reason, now: now)
            respond(to: send, nil, with: result)
            abandonProposed(with: send, reason, now: now)
            rejectQueued(in: send.conversation, reason, now: now)
        } else {
            respond(to: send, nil, with: result)
        }
        resumeIfDrained()
    }

    // MARK: Retries

    private mutating func halt(
        _ conversation: ConversationID, at id: MessageID?, _ reason: SendHalt.Reason, now: UInt64
    ) {
        guard
            sequences.count < SendSequences.maxHalted
                || sequences.makeRoom(for: conversation, beside: pending, now: now)
        else { return actions.append(.disconnect(reason: "too many conversations with refused sends")) }
        sequences.halt(conversation, at: id, reason, now: now)
    }

    /// Abandons the other proposed messages to the conversation of `refused`. All are abandoned if the outcome of
    /// `refused` is unknown, but only the later messages if it was refused by a rate limit.
    private mutating func abandonProposed(with refused: PendingSend, _ reason: SendHalt.Reason, now: UInt64) {
        let first = reason == .rateLimited ? refused.counter ?? 0 : 0
        let abandoned = pending.remove { $0.conversation == refused.conversation && $0.counter ?? 0 > first }
        sequences.beginRun(in: refused.conversation)
        actions.append(.cancel(calls: abandoned.compactMap(\.call)))
        for send in abandoned {
            halt(send.conversation, at: send.clientID, .unavailable, now: now)
            respond(to: send, nil, with: .rejected(.unavailable))
        }
    }

    /// Refuses the conversation's sends that are not proposed yet, because they would overtake a send that the client
    /// has to send again.
    private mutating func rejectQueued(in conversation: ConversationID, _ reason: SendHalt.Reason, now: UInt64) {
        let queued = pending.remove { $0.conversation == conversation && ($0.isInScreening || $0.isCheckingContact) }
        for send in queued {
            if !send.isChange { halt(conversation, at: send.clientID, reason, now: now) }
            refuse(.retry(send.clientID, reason, after: reason == .rateLimited ? 1_000 : 500))
        }
    }

    /// Whether the session should send a WebSocket ping. A halt can time out only after the pong has shown that the
    /// client has seen the refusal.
    var needsPing: Bool { sequences.barriers.needsPing }
    mutating func wrote(ping: UInt64) { sequences.barriers.wrote(ping: ping) }
    mutating func pong(_ ping: UInt64) { sequences.barriers.pong(ping) }

    // MARK: Responses

    private mutating func respond(to send: PendingSend, _ command: SendCommand?, with result: CommandResult) {
        switch result {
        case .sent(let conversation, let seq, let sentAt, let expiresAt):
            let frame = AcceptedFrame(
                id: send.id, conversation: conversation, seq: seq, sentAt: sentAt, expiresAt: expiresAt)
            actions.append(.accept(frame, writesFrame: send.clientID != nil || confirmsEveryMessage && !send.isChange))
        case .rejected(let rejection):
            let error = ServerError(rejection, of: command, id: send.clientID)
            if error.code == .unavailable { actions.append(.countUnavailable) }
            refuse(error)
        case .tooSoon(let delay):
            let detail = CommandResult.slowMode(delay)
            refuse(ServerError(code: .rateLimited, detail: detail, retryAfterMilliseconds: delay, id: send.clientID))
        case .created, .conversation, .done: refuse(.retry(send.clientID, .unavailable))
        }
    }

    private mutating func refuse(_ error: ServerError) {
        if let id = error.id, !error.retryable { changes.settle(id) }
        actions.append(.refuse(error))
    }

    // MARK: Reading and closing

    private mutating func pauseIfFull() {
        guard !isPaused, pending.weight >= maxPending else { return }
        isPaused = true
        actions.append(.setPaused(true))
    }

    private mutating func resumeIfDrained() {
        guard isPaused, pending.weight <= maxPending / 2 else { return }
        isPaused = false
        actions.append(.setPaused(false))
    }

    /// Forgets all sends and actions when the session ends, and returns the ids of the calls to cancel. The client will
    /// send its messages again, perhaps to another node, and a message that this node is still retrying must not
    /// overtake an earlier message.
    mutating func close() -> [UInt64] {
        var calls = pending.remove { _ in true }.filter { !$0.isChange }.compactMap(\.call)
        for case .cancel(let abandoned) in actions { calls += abandoned }
        actions.removeAll()
        return calls.sorted()
    }
}
