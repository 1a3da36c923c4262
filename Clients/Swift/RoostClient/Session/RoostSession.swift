package import NIOCore
internal import NIOPosix
public import RoostModel
internal import RoostProtocol

/// A device's live session. It connects, fails over to other nodes, resumes, drops duplicates, and acknowledges
/// messages once the consumer of `messages` is done with them.
public actor RoostSession {
    let eventLoop: any EventLoop
    let client: RoostClient
    let device: DeviceID
    let dialTimeout: TimeAmount
    private let tokenSource: Identity.Source?
    private(set) var token: AccessToken?
    let frameObserver: (@Sendable (ByteBuffer) -> Void)?

    private let began = ContinuousClock.now
    var machine: ConnectionMachine
    /// The conversations whose waiting messages a node is to be asked about.
    var doubted: Set<ConversationID> = []
    private var askingWhatIsGone: Task<Void, Never>?
    var connection: SessionConnection?
    /// It is being dialled beside a connection that has fallen silent.
    var spare: SessionConnection?
    var promises: [MessageID: EventLoopPromise<Accepted>] = [:]
    var journal: SessionJournal?
    var halts: [MessagePlace: AsyncStream<Void>.Continuation] = [:]
    private var wakeTask: Scheduled<Void>?
    private var wakeAt: UInt64?
    var consumer: CheckedContinuation<Void, Never>?
    private(set) var end: Result<Void, RoostError>?
    private var noticeQueue: NoticeQueue

    /// What happens to the session. A slow reader gets the newest 64, with `noticesDropped` among them.
    public nonisolated let notices: AsyncStream<SessionNotice>
    private let presenceSink: AsyncStream<UserPresence>.Continuation

    /// The state of each watched user when `watch` is called, and every change after that. A slow reader gets the
    /// newest 1,024; `presence(of:)` has each user's latest.
    public nonisolated let presence: AsyncStream<UserPresence>

    /// Runs on its connection's event loop, so that frames arrive without a thread hop.
    public nonisolated var unownedExecutor: UnownedSerialExecutor { eventLoop.executor.asUnownedSerialExecutor() }

    init(
        client: RoostClient, identity: Identity, device: DeviceID, start: SessionStart, options: SessionOptions,
        frameObserver: (@Sendable (ByteBuffer) -> Void)?
    ) {
        self.client = client
        self.device = device
        dialTimeout = .milliseconds(Int64(clamping: options.welcomeTimeout))
        self.frameObserver = frameObserver
        var source = identity.source
        if let credentials = identity.credentials {
            source = { former throws(RoostError) in
                let token = try await client.login(credentials, device: device, former: former)
                try token.requireFull()
                return token
            }
        }
        tokenSource = source
        journal = options.hasJournal ? SessionJournal() : nil
        token = identity.token
        eventLoop = MultiThreadedEventLoopGroup.singleton.next()
        let queue = NoticeQueue()
        noticeQueue = queue
        notices = queue.stream
        (presence, presenceSink) = AsyncStream.makeStream(bufferingPolicy: .bufferingNewest(1_024))
        var options = options
        options.serverCount = client.givenCount
        options.canLogIn = source != nil
        machine = ConnectionMachine(
            options: options, hasToken: identity.token != nil, start: start, random: SystemRandomNumberGenerator())
    }

    func begin() {
        learn([], own: nil)
        avoidSilentServer()
        feed(.start)
    }

    private func avoidSilentServer() {
        guard let silent = client.transport.takeSilent(), let index = client.servers.firstIndex(of: silent) else {
            return
        }
        feed(.silent(server: index))
    }

    func learn(_ nodes: [String], own: String?) {
        guard machine.options.learnsNodes else { return }
        client.learn(nodes)
        feed(.servers(client.servers.count))
        if let own, let address = ServerAddress(own), let index = client.servers.firstIndex(of: address) {
            feed(.sameNode(server: index))
        }
    }

    // MARK: For the caller

    /// The user has read everything up to this message, which is then read on all of their devices. The mark stays
    /// before an answer that `messages` has not given yet, and catches up at the first call after that.
    /// - Parameter line: the main line and each thread have a mark of their own.
    public func markRead(_ conversation: ConversationID, upTo seq: UInt64, in line: MessageLine = .main) {
        feed(.read(conversation, seq, line))
    }

    /// Tells the other members that the user is typing. To be repeated every 4 s; a message ends it.
    public func signalTyping(in conversation: ConversationID, _ isTyping: Bool = true) {
        signal(ClientSignal(.typing(isTyping), in: conversation))
    }

    func signal(_ signal: ClientSignal) {
        if machine.isOpen { connection?.write([signal.text]) }
    }

    /// Connects at once if it is waiting to, and otherwise finds out within 5 s whether the connection still works. For
    /// when the network has changed.
    public func hurry() { feed(.hurry) }

    /// Sets the conversation that is on screen. Large groups send read counts only to sessions that show them. Call it
    /// again after a reconnect.
    public func focus(on conversation: ConversationID?) {
        guard machine.isOpen else { return }
        connection?.write([ClientFocus(conversation).text])
    }

    /// Watches these users instead of the former: `presence` tells whether each is online, now and when that changes.
    /// Those with whom one shares no conversation are named in a notice (`presenceRefused`), and not watched.
    public func watch(_ users: [UserID]) { feed(.watch(users)) }

    /// What is known of a watched user; nil until the server has told, or while the connection was lost before it had.
    public func presence(of user: UserID) -> PresenceStatus? { machine.watched.known[user] }

    /// The cluster's time in microseconds since 1970, to compare with `Message.expiresAt`: the device's clock may be hours
    /// off. Nil until a node has told it.
    public var clusterTime: Int64? { machine.clock.time(now: now) }

    /// Whether the session's node reaches no majority of its cluster, and no better node was found. Messages may wait
    /// meanwhile. It changes only with a `connected` or `disconnected` notice.
    public var isLimited: Bool { machine.isLimited }

    /// How long slow mode still holds back the messages to this conversation, if it does. A `serverError` notice with
    /// `rate_limited` tells when that begins.
    public func slowModeWait(in conversation: ConversationID) -> Duration? {
        machine.outbox.slowed[conversation.description].map { .milliseconds($0 - min($0, now)) }
    }

    /// Up to when the consumer has handled everything. Store it with the messages, and pass it as `start` to the next
    /// `connect`: then nothing is missed even if the cluster has forgotten this device by then.
    public var resumePoint: SessionStart { machine.start }

    /// True if no send is pending and the consumer has handled every received message.
    package var isIdle: Bool { machine.pendingSends == 0 && machine.inbox.isDrained }

    package var pendingSends: Int { machine.pendingSends }
    package var isOver: Bool { end != nil }

    /// Ends the session; sends without an answer fail with `closed`.
    public func close() { feed(.stop) }

    // MARK: Around the machine

    /// It counts on while the device sleeps, as the cluster's time does.
    var now: UInt64 { UInt64((ContinuousClock.now - began) / .milliseconds(1)) }

    func feed(_ event: ConnectionMachine.Event) {
        var actions: [ConnectionMachine.Action] = []
        machine.receive(event, now: now, into: &actions)
        perform(actions)
    }

    func perform(_ actions: [ConnectionMachine.Action]) {
        var writes: [ByteBuffer] = []
        for action in actions {
            if case .write(let frame) = action {
                writes.append(frame)
                continue
            }
            flush(&writes)
            switch action {
            case .write: break
            case .dial(let server): dial(client.servers[server])
            case .dialSpare(let server): spare = open(client.servers[server])
            case .dropSpare: spare.take()?.abandon(code: 1000, reason: "")
            case .useSpare:
                exchange(&connection, with: spare.take())?.abandon(code: 1000, reason: "")
                doubted = Set(machine.inbox.waitingConversations)
            case .login: login()
            case .renew: renew()
            case .hangUp(let code, let reason):
                connection?.abandon(code: code, reason: reason)
                connection = nil
            case .wakeConsumer: wakeConsumer()
            case .answer(let id, let result):
                guard let promise = promises.removeValue(forKey: id) else { continue }
                // What fails with the session stays in the consumer's outbox.
                if let frame = journal?.operations.removeValue(forKey: id), !machine.isStopped {
                    journal?.items.append(.answer(id, frame, result.map(Accepted.init)))
                }
                switch result {
                case .success(let frame): promise.succeed(Accepted(frame))
                case .failure(let error): promise.fail(error)
                }
            case .notify(let notice):
                if case .connected = notice { client.transport.prefer(client.servers[machine.servers.current]) }
                if journal == nil { askWhatIsGone(after: notice) }
                journal?.items.append(.notice(notice))
                noticeQueue.add(notice)
            case .tell(let frame):
                presenceSink.yield(UserPresence(user: frame.user, status: frame.status, isQuiet: frame.isQuiet))
            case .halt(let conversation, let seq): halts[MessagePlace(conversation, seq)]?.finish()
            case .finish(let error):
                end = error.map { .failure($0) } ?? .success(())
                askingWhatIsGone?.cancel()
                noticeQueue.finish()
                presenceSink.finish()
                wakeConsumer()
            }
        }
        flush(&writes)
        if journal?.items.isEmpty == false { wakeConsumer() }
        schedule()
    }

    private func flush(_ writes: inout [ByteBuffer]) {
        guard !writes.isEmpty else { return }
        connection?.write(writes)
        writes.removeAll()
    }

    func wakeConsumer() {
        consumer?.resume()
        consumer = nil
    }

    func schedule() {
        let deadline = machine.deadline
        guard deadline != wakeAt else { return }
        wakeTask?.cancel()
        wakeAt = deadline
        guard let deadline else { return }
        let delay = TimeAmount.milliseconds(Int64(deadline > now ? deadline - now : 0))
        wakeTask = eventLoop.scheduleTask(in: delay) { [weak self] in
            self?.assumeIsolated { session in
                session.wakeAt = nil
                session.feed(.wake)
            }
        }
    }

    private func login() {
        guard let tokenSource else { return }
        Task {
            do throws(RoostError) {
                token = try await tokenSource(token)
                avoidSilentServer()
                feed(.loggedIn)
            } catch {
                feed(.loginFailed(error))
            }
        }
    }

    private func renew() {
        guard let tokenSource else { return }
        Task {
            do throws(RoostError) {
                let fresh = try await tokenSource(token)
                token = fresh
                feed(.renewed(token: fresh.token))
            } catch {
                noticeQueue.add(.serverError(error))
                if error.retryable { feed(.renewalFailed) }
            }
        }
    }

    /// No frame tells what the user has cleared while there was no connection, or deleted where they block somebody.
    private func askWhatIsGone(after notice: SessionNotice) {
        switch notice {
        case .connected: break
        case .conversation(let conversation) where conversation.type == "direct": doubted.insert(conversation.id)
        default: return
        }
        guard askingWhatIsGone == nil, !doubted.isEmpty else { return }
        askingWhatIsGone = Task {
            while machine.isOpen, let id = doubted.min() {
                doubted.remove(id)
                await askWhatIsGone(in: id)
            }
            askingWhatIsGone = nil
        }
    }

    private func askWhatIsGone(in id: ConversationID) async {
        let restores = machine.restores
        var rest = machine.inbox.waitingSeqs(in: id)[...]
        while !rest.isEmpty, let token = token?.token {
            let asked = Array(rest.prefix(50))
            rest = rest.dropFirst(asked.count)
            // A restored cluster gives these seqs to other messages.
            guard let there = try? await client.messages(asked, in: id, token: token),
                restores == machine.restores
            else { return }
            feed(.missing(asked.filter { seq in !there.contains { $0.seq == seq } }, in: id))
        }
    }

}

extension RoostClient {
    /// Opens a session for a device, and keeps it open until it is closed.
    /// - Parameter start: matters only if the cluster does not know the device. If you store messages, pass the
    ///   `resumePoint` of the session before.
    public func connect(
        _ identity: Identity, device: DeviceID, start: SessionStart = .all, options: SessionOptions = .init()
    ) async -> RoostSession {
        await connect(identity, device: device, start: start, options: options, frameObserver: nil)
    }

    /// - Parameter frameObserver: sees every text frame from the server, on the session's event loop.
    package func connect(
        _ identity: Identity, device: DeviceID, start: SessionStart, options: SessionOptions,
        frameObserver: (@Sendable (ByteBuffer) -> Void)?
    ) async -> RoostSession {
        let session = RoostSession(
            client: self, identity: identity, device: device, start: start, options: options,
            frameObserver: frameObserver)
        await session.begin()
        return session
    }
}
