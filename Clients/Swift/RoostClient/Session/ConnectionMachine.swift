package import NIOCore
package import RoostModel
package import RoostProtocol

/// What a live session decides: where to connect and when again, what to acknowledge, what to send again. No I/O, no
/// clock: events go in with the time in milliseconds, actions come out.
///
/// Obligations of the shell:
/// 1. Actions are performed in order. `write` goes to the connection that was dialled last.
/// 2. After `hangUp`, and after an answer to `dial` other than `connected`, nothing of that connection is fed in.
/// 3. `wake` is fed in when `deadline` is reached; the deadline is asked for again after each event.
package struct ConnectionMachine: Sendable {
    package enum Event: Sendable {
        case start
        case connected
        case dialFailed(DialError)
        /// These answer `dialSpare`, unless `dropSpare` came first.
        case spareConnected, spareFailed
        /// Any bytes arrived, even just a ping.
        case heard
        case received(ServerFrame)
        /// Only a session with a journal asks for these frames.
        case receivedState(StateFrame)
        /// The connection is gone. No code: it broke.
        case closed(code: UInt16?, reason: String)
        case loggedIn
        case loginFailed(RoostError)
        /// A login for the session that is open.
        case renewed(token: String)
        /// That login has failed, and may work later.
        case renewalFailed
        /// The user has cleared a conversation up to this seq.
        case cleared(ConversationID, UInt64)
        /// A node's history does not have these messages for the user any more.
        case missing([UInt64], in: ConversationID)
        /// The consumer has loaded this message by HTTP, after it had followed so many `restores`.
        case fetched(NewestSeen, restores: Int)
        case send(OutgoingSend)
        /// Whom to watch from now on; replaces the former list.
        case watch([UserID])
        /// The user has read a conversation up to this seq.
        case read(ConversationID, UInt64, MessageLine = .main)
        /// Gives back a message and the later ones of its conversation, as far as no node can have them.
        case withdraw(MessageID)
        /// The consumer of a journal has stored this many deliveries, counted over all sessions.
        case stored(UInt64)
        /// The network has changed, or the user is back.
        case hurry
        /// The client has so many servers by now.
        case servers(Int)
        /// This server is the connected node, perhaps under another URL.
        case sameNode(server: Int)
        /// This server has left a request unanswered, so the dial that follows had better go to another.
        case silent(server: Int)
        case wake
        case stop
    }

    package enum Action: Sendable, Equatable {
        case dial(server: Int)
        /// Dials a second connection, of which no frames are fed in until `useSpare`.
        case dialSpare(server: Int)
        case dropSpare
        /// Closes the connection, and puts the spare in its place.
        case useSpare
        case login
        /// Logs in again for the open session. If that fails for good, the session expires by itself.
        case renew
        /// One text frame.
        case write(ByteBuffer)
        case hangUp(code: UInt16, reason: String)
        /// There is something for `take`.
        case wakeConsumer
        case answer(MessageID, Result<AcceptedFrame, RoostError>)
        case notify(SessionNotice)
        case tell(PresenceFrame)
        /// The source of this streamed answer is to be read no further.
        case halt(ConversationID, seq: UInt64)
        /// Nothing follows. Without an error: it was stopped.
        case finish(RoostError?)
    }

    enum Phase: Sendable, Equatable {
        case idle
        case loggingIn
        case dialing
        /// Upgraded; `welcomedAt` is nil until the welcome, for which there is a deadline.
        case open(since: UInt64, welcomed: Bool)
        case waiting(until: UInt64)
        /// The consumer is too far behind to connect again.
        case paused
        case stopped
    }

    let options: SessionOptions
    var phase = Phase.idle
    var random: any RandomNumberGenerator & Sendable
    var servers: ServerRotation
    /// Reset by a session that lasts `stableMilliseconds`.
    private var backoff: Backoff
    private var logins = 0
    var liveness: Liveness
    var inbox: Inbox
    var outbox: Outbox
    private(set) var known: KnownSeqs
    var answers = OutgoingAnswers()
    /// The node of the open session reaches no majority of its cluster.
    private(set) var isLimited: Bool = false
    var watched = PresenceSubscription()
    private var marks: ReadMarks
    private var renewal = Renewal()
    /// Of the frame with the new token.
    private var renewalID: MessageID?
    private(set) var clock = ClusterClock()
    private var bookmark: Bookmark
    /// It moves only during a session. Before the `welcome`, a newer message of a cluster that has gone back in time
    /// would hide that.
    private(set) var newestSeen: NewestSeen?
    /// Counts how often the cluster was restored or has gone back in time. Seqs hold while this stays the same.
    private(set) var restores: Int
    /// The cluster's time when this session has last noticed that, in microseconds.
    private(set) var restoredAt: Int64?

    package init(
        options: SessionOptions, hasToken: Bool, start: SessionStart = .all,
        random: any RandomNumberGenerator & Sendable
    ) {
        bookmark = Bookmark(start)
        newestSeen = options.newestSeen
        restores = options.restores
        self.options = options
        var random = random
        self.hasToken = hasToken
        inbox = Inbox(options)
        liveness = Liveness(pingInterval: options.pingInterval.map { max(1_000, $0) })
        outbox = Outbox(options)
        known = KnownSeqs(capacity: options.maxConversations)
        marks = ReadMarks(options)
        backoff = Backoff(min: options.minBackoff, max: options.maxBackoff)
        servers = ServerRotation(
            count: options.serverCount, beginsWithFirst: options.beginsWithFirstServer, using: &random)
        self.random = random
    }

    private let hasToken: Bool

    package var isStopped: Bool { phase == .stopped }
    package var isOpen: Bool { if case .open(_, true) = phase { true } else { false } }
    package var pendingSends: Int { outbox.count }
    /// For the address of the next connection.
    package var start: SessionStart { bookmark.start(oldestWaiting: inbox.oldestWaiting) }

    package mutating func receive(_ event: Event, now: UInt64, into actions: inout [Action]) {
        guard phase != .stopped else {
            if case .send(let send) = event {
                actions.append(.answer(send.id, .failure(RoostError(.closed, "the session is closed"))))
            }
            return
        }
        switch event {
        case .start:
            guard phase == .idle else { return }
            if hasToken { dial(now: now, into: &actions) } else { login(into: &actions) }
        case .loggedIn:
            guard phase == .loggingIn else { return }
            dial(now: now, into: &actions)
        case .loginFailed(let error):
            guard phase == .loggingIn else { return }
            if error.code == .unauthorized || !error.retryable {
                stop(error, into: &actions)
            } else {
                wait(error.detail, atLeast: error.retryAfterMilliseconds, now: now, into: &actions)
            }
        case .renewed(let token):
            guard isOpen else { return }
            let id = MessageID(.version7(milliseconds: now, using: &random))
            renewalID = id
            actions.append(.write(ClientToken(id: id, token: token).text))
        case .renewalFailed: renewal.failed(now: now)
        case .cleared(let conversation, let seq): inbox.clear(conversation, to: seq)
        case .missing(let seqs, let conversation): inbox.hide(seqs, in: conversation)
        case .fetched(let message, let followed):
            if isOpen, followed == restores { newestSeen.advance(to: message) }
        case .connected:
            guard phase == .dialing else { return }
            phase = .open(since: now, welcomed: false)
            heard(now: now, into: &actions)
        case .spareConnected: moveToSpare(now: now, into: &actions)
        case .spareFailed: liveness.spareFailed(now: now)
        case .dialFailed(let error): dialFailed(error, now: now, into: &actions)
        case .heard: heard(now: now, into: &actions)
        case .received(let frame):
            heard(now: now, into: &actions)
            received(frame, now: now, into: &actions)
        case .receivedState(let frame):
            guard isOpen, let n = frame.n, inbox.journaled(n, sentAt: .max) == .full else { return }
            hangUp(1000, "the consumer is too far behind", now: now, into: &actions)
        case .closed(let code, let reason): closed(code, reason, now: now, into: &actions)
        case .send(let send):
            if let refusal = outbox.add(send, now: now) {
                actions.append(.answer(send.id, .failure(refusal)))
            } else if isOpen {
                outbox.pump(now: now, into: &actions)
            }
        case .watch(let users):
            watched.set(users)
            if isOpen { watched.write(random: &random, into: &actions) }
        case .sameNode(let server): servers.tryLast(server)
        case .silent(let server):
            if phase == .idle || phase == .loggingIn, servers.current == server { servers.next() }
        case .servers(let count): servers.grow(to: count, using: &random)
        case .read(let conversation, let seq, let line):
            let answer: UInt64? = inbox.openAnswer(in: conversation, line, at: clock.time(now: now))
            marks.read(conversation, line, seq, before: answer, now: now)
        case .withdraw(let id): outbox.withdraw(id, into: &actions)
        case .stored(let count):
            inbox.stored(upTo: count)
            if isOpen { inbox.acknowledge(now: now, into: &actions) }
            if phase == .paused, inbox.mayConnect { dial(now: now, into: &actions) }
        case .hurry:
            if case .waiting = phase { return dial(now: now, into: &actions) }
            if isOpen, liveness.ping(isUrgent: true, now: now) { actions.append(.write(ClientPing().text)) }
        case .wake: wake(now: now, into: &actions)
        case .stop: stop(nil, into: &actions)
        }
    }

    /// The next message for the consumer, who is done with the one before. Nil: wait for `wakeConsumer`.
    package mutating func take(now: UInt64, into actions: inout [Action]) -> Message? {
        let message = inbox.take(at: clock.time(now: now) ?? .min)
        if isOpen { inbox.acknowledge(now: now, into: &actions) }
        if phase == .paused, inbox.mayConnect { dial(now: now, into: &actions) }
        return message
    }

    /// When to feed in `wake`, in the milliseconds of `now`.
    package var deadline: UInt64? {
        var times: [UInt64] = []
        switch phase {
        case .open(let since, let welcomed):
            if !welcomed { times.append(since + options.welcomeTimeout) }
            if let due = inbox.ackDue { times.append(due) }
            if welcomed, let due = outbox.nextRelease { times.append(due) }
            if let due = outbox.nextBlame { times.append(due) }
            if let due = renewal.due { times.append(due) }
            if welcomed, let due = watched.retryAt { times.append(due) }
            if welcomed, let due = marks.due { times.append(due) }
            if welcomed, let due = answers.due { times.append(due) }
        case .waiting(let until): times.append(until)
        case .idle, .loggingIn, .dialing, .paused, .stopped: break
        }
        if let due = livenessDeadline { times.append(due) }
        if let due = outbox.nextTimeout { times.append(due) }
        return times.min()
    }

    // MARK: Connecting

    private mutating func dial(now: UInt64, into actions: inout [Action]) {
        liveness.dialled(afterFailures: Int(backoff.failures), now: now)
        phase = .dialing
        actions.append(.notify(.connecting(server: servers.current)))
        actions.append(.dial(server: servers.current))
    }

    private mutating func login(into actions: inout [Action]) {
        guard options.canLogIn, logins < options.maxLogins else {
            stop(RoostError(.unauthorized, "the token is invalid or has expired", status: 401), into: &actions)
            return
        }
        logins += 1
        phase = .loggingIn
        actions.append(.login)
    }

    private mutating func dialFailed(_ error: DialError, now: UInt64, into actions: inout [Action]) {
        guard phase == .dialing else { return }
        if case .unreachable = error { liveness.gaveUp(now: now) }
        if liveness.reset(now: now) { actions.append(.dropSpare) }
        switch error {
        case .unreachable(let reason): wait(reason, now: now, into: &actions)
        case .refused(401, _, _): login(into: &actions)
        case .refused(429, _, let after):
            waitLonger("too many connections (429)", atLeast: after.map { $0 * 1_000 }, now: now, into: &actions)
        case .refused(let status, let body, let after):
            if status >= 500 {
                wait("HTTP status \(status)", atLeast: after.map { $0 * 1_000 }, now: now, into: &actions)
            } else {
                let answer = APIResponse(status: status, body: Array(body.utf8), retryAfterMilliseconds: nil)
                let refusal = APICoding.error(of: answer)
                guard refusal.code == .signOnRequired else { return stop(refusal, into: &actions) }
                actions.append(.notify(.serverError(refusal)))
                wait(refusal.description, atLeast: after.map { $0 * 1_000 }, now: now, into: &actions)
            }
        }
    }

    /// Handles a close code: reconnect elsewhere, later, or never.
    private mutating func closed(_ code: UInt16?, _ reason: String, now: UInt64, into actions: inout [Action]) {
        guard case .open(let since, let welcomed) = phase else { return }
        if welcomed, now >= since + options.stableMilliseconds {
            backoff.succeeded()
            logins = 0
        }
        let text = reason.isEmpty ? code.map { "closed with \($0)" } ?? "the connection broke" : reason
        var answers: [Action] = []
        let refusal = RoostError(code == 1009 ? .tooLarge : .invalidJSON, "the server could not take it: \(text)")
        let isExplained = (code == 1007 || code == 1009) && outbox.suspectOfClosing(refusal, into: &answers)
        defer { actions += answers }
        let isByItself: Bool = code == 4409 && liveness.mayHaveReplacedItself
        if liveness.reset(now: now) { actions.append(.dropSpare) }
        leave()
        switch isExplained || isByItself ? nil : code {
        case 4401: login(into: &actions)
        case 4409: stop(RoostError(.replaced, "a newer session of this device took over"), into: &actions)
        case 1007, 1009, 4429: waitLonger(text, atLeast: nil, now: now, into: &actions)
        case 1002, 1003:
            stop(RoostError(.protocol, "the server closed the session: \(text)"), into: &actions)
        default: wait(text, now: now, into: &actions)
        }
    }

    mutating func leave() {
        inbox.disconnected()
        outbox.disconnected()
        watched.disconnected()
        renewal = Renewal()
        isLimited = false
    }

    /// Another node, after a delay that grows and is drawn at random, so that a herd spreads.
    private mutating func wait(
        _ reason: String, atLeast: Int? = nil, now: UInt64, into actions: inout [Action]
    ) {
        wait(reason, delay: backoff.next(atLeast: atLeast, using: &random), now: now, into: &actions)
    }

    private mutating func waitLonger(_ reason: String, atLeast: Int?, now: UInt64, into actions: inout [Action]) {
        let delay = UInt64.random(in: options.laterMilliseconds...options.laterMilliseconds * 4, using: &random)
        backoff.failed()
        wait(reason, delay: max(delay, Backoff.spread(atLeast, using: &random)), now: now, into: &actions)
    }

    private mutating func wait(_ reason: String, delay: UInt64, now: UInt64, into actions: inout [Action]) {
        servers.next()
        actions.append(.notify(.disconnected(reason: reason, retryInMilliseconds: Int(delay))))
        phase = inbox.mayConnect ? .waiting(until: now + delay) : .paused
    }

    private mutating func stop(_ error: RoostError?, into actions: inout [Action]) {
        let wasOpen = if case .open = phase { true } else { phase == .dialing }
        if case .open(_, true) = phase {
            inbox.flushAcknowledgement(into: &actions)
            marks.flush(into: &actions)
        }
        phase = .stopped
        if liveness.hasSpare { actions.append(.dropSpare) }
        if wasOpen { actions.append(.hangUp(code: 1000, reason: "")) }
        answers.haltAll(.closed, into: &actions)
        outbox.failAll(error ?? RoostError(.closed, "the session was closed"), into: &actions)
        actions.append(.wakeConsumer)
        actions.append(.finish(error))
    }

    mutating func hangUp(_ code: UInt16, _ reason: String, now: UInt64, into actions: inout [Action]) {
        leave()
        actions.append(.hangUp(code: code, reason: reason))
        liveness.gaveUp(now: now)
        if liveness.reset(now: now) { actions.append(.dropSpare) }
        wait(reason, now: now, into: &actions)
    }

    // MARK: Frames

    private mutating func received(_ frame: ServerFrame, now: UInt64, into actions: inout [Action]) {
        guard case .open(let since, let welcomed) = phase else { return }
        switch frame {
        case .welcome(let welcome):
            guard welcome.features.contains("notices") else { return stop(.nodeTooOld(), into: &actions) }
            phase = .open(since: since, welcomed: true)
            liveness.welcomed(heartbeat: UInt64(max(1, min(welcome.heartbeat, 3_600))) * 1_000)
            isLimited = welcome.isLimited
            if welcome.rewound || (inbox.clusterID != nil && inbox.clusterID != welcome.clusterID) {
                restores += 1
                restoredAt = welcome.time
                newestSeen = nil
                outbox.restored(into: &actions)
                answers.haltAll(.restored, into: &actions)
                marks = ReadMarks(options)
                known = KnownSeqs(capacity: options.maxConversations)
            }
            inbox.connected(welcome)
            outbox.connected(maxFrame: welcome.maxFrame, into: &actions)
            watched.maxFrame = welcome.maxFrame
            bookmark.welcomed(at: welcome.time)
            if let time = welcome.time { clock.set(time, now: now) }
            outbox.clock = clock
            actions.append(.notify(.connected(node: welcome.node, user: welcome.user)))
            outbox.pump(now: now, into: &actions)
            answers.connected(maxFrame: welcome.maxFrame)
            answers.pump(now: now, into: &actions)
            marks.flush(into: &actions)
            if !watched.isEmpty { watched.write(random: &random, into: &actions) }
        case .caughtUp(let incomplete):
            if !incomplete { bookmark.caughtUp() }
            actions.append(.notify(.caughtUp(incomplete: incomplete)))
        case .message(let n, let message):
            guard welcomed else { return hangUp(1002, "a message before the welcome", now: now, into: &actions) }
            newestSeen.advance(
                to: NewestSeen(conversation: message.conversation, seq: message.seq, sentAt: message.sentAt))
            switch options.hasJournal ? inbox.journaled(n, sentAt: message.sentAt) : inbox.received(n, message) {
            case .new: actions.append(.wakeConsumer)
            case .duplicate: inbox.acknowledge(now: now, into: &actions)
            case .full: return hangUp(1000, "the consumer is too far behind", now: now, into: &actions)
            }
            clock.passed(message.sentAt, now: now)
            known.note(message.seq, in: message.conversation)
            bookmark.arrived(sentAt: message.sentAt)
            outbox.follow(message, now: now, into: &actions)
            if let change = message.change, change.kind == .delete {
                answers.halt(MessagePlace(message.conversation, change.target), .deleted, into: &actions)
            }
        case .accepted(let accepted):
            liveness.answered()
            if let send = outbox.accepted(accepted, into: &actions) {
                inbox.accepted(send, as: accepted)
                known.note(accepted.seq, in: accepted.conversation, alias: send.target)
            }
            clock.passed(accepted.sentAt, now: now)
            newestSeen.advance(
                to: NewestSeen(conversation: accepted.conversation, seq: accepted.seq, sentAt: accepted.sentAt))
            outbox.pump(now: now, into: &actions)
        case .error(let error):
            if error.id == nil, let conversation = error.conversation, let seq = error.seq {
                return answers.refused(MessagePlace(conversation, seq), error, now: now, into: &actions)
            }
            if error.id != nil, watched.refused(error, now: now, random: &random) { return }
            if error.id != nil, error.id == renewalID { renewal.failed(now: now) }
            if let notice = outbox.refused(error, now: now, random: &random, into: &actions) {
                actions.append(.notify(.serverError(notice)))
            }
            outbox.pump(now: now, into: &actions)
        case .skipped(let skipped):
            inbox.clear(skipped.conversation, to: skipped.to)
            actions.append(.notify(.skipped(skipped.conversation, from: skipped.from, to: skipped.to)))
        case .subscribed(let frame):
            guard let refused = watched.subscribed(frame), !refused.isEmpty else { break }
            actions.append(.notify(.presenceRefused(refused)))
        case .presence(let frame): if watched.received(frame) { actions.append(.tell(frame)) }
        case .signal(.resend(let frame)):
            answers.resend(MessagePlace(frame.conversation, frame.seq), from: Int(clamping: frame.offset))
            answers.pump(now: now, into: &actions)
        // Pieces would crowd all else out of the notices.
        case .signal(.append): break
        case .signal(let signal):
            if case .stop(let frame) = signal {
                answers.halt(MessagePlace(frame.conversation, frame.seq), .stopped, into: &actions)
            }
            actions.append(.notify(.signal(signal)))
        case .tokenExpiring(let warning):
            guard options.canLogIn else { break }
            renewal = Renewal(end: now + min(warning.expiresIn, 3_600_000))
            actions.append(.renew)
        case .conversation(let id, nil): actions.append(.notify(.left(id)))
        case .conversation(_, let json?):
            guard let conversation = try? APICoding.value(Conversation.self, of: json) else { break }
            inbox.clear(conversation.id, to: conversation.clearedTo)
            actions.append(.notify(.conversation(conversation)))
        case .unknown(op: "pong"): liveness.ponged()
        case .tokenAccepted, .unknown: break
        }
    }

    private mutating func wake(now: UInt64, into actions: inout [Action]) {
        outbox.expire(now: now, into: &actions)
        checkLiveness(now: now, into: &actions)
        switch phase {
        case .waiting(let until) where now >= until: dial(now: now, into: &actions)
        case .open(let since, false) where now >= since + options.welcomeTimeout:
            hangUp(1000, "no welcome in time", now: now, into: &actions)
        case .open(_, true):
            if let due = inbox.ackDue, now >= due { inbox.flushAcknowledgement(into: &actions) }
            if let due = watched.retryAt, now >= due { watched.write(random: &random, into: &actions) }
            if renewal.take(now: now) { actions.append(.renew) }
            if let due = marks.due, now >= due { marks.flush(into: &actions) }
            answers.pump(now: now, into: &actions)
            outbox.pump(now: now, into: &actions)
        default: break
        }
    }
}
