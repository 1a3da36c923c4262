package import NIOCore
package import RoostChat
package import RoostModel
package import RoostNode
package import RoostProtocol

/// A device as a client library runs it: reconnects, resends unanswered messages in order under the same ids, and drops
/// duplicates.
package final class SimulationDevice: @unchecked Sendable {
    // Unchecked: touched by the simulation's one thread only.
    package struct Sent {
        package var send: ClientSend
        package var id: MessageID
        /// Virtual nanoseconds.
        package var at: UInt64
    }

    /// The final answer to a send or a change.
    enum Outcome {
        case accepted(AcceptedFrame)
        /// Unless it is certain, an earlier attempt may have succeeded.
        case refused(ErrorCode?, isCertain: Bool)
    }

    package let user: UserID
    package let device: DeviceID
    private let cluster: SimulationCluster
    private var ids: SeededGenerator

    package var start = SessionRequest.Start.all
    package var wantsSignals = false
    package var wantsStreams = false
    /// The features of message extensions whose changes its next sessions ask for.
    package var features: [String] = []
    /// The most events that it wants replayed. The checkers of delivery know nothing of that.
    package var backlog: UInt64?
    /// Without it, its sessions get no `conversation` frames.
    package var describe: ConversationDescriber?
    /// Returns what responds to `overview` frames in a session at the given node.
    package var overview: (@Sendable (NodeID) -> Overview.Writer?)?
    /// UNIX seconds.
    package var tokenExpires = 1e11
    package var token: TokenStamp?
    package var backing: TokenBacking = TokenBacking()
    /// Judges the tokens that its sessions are given later.
    package var checkToken: (@Sendable (String) -> TokenVerdict)?
    /// Nanoseconds from a message to its acknowledgement; nil: never.
    package var acknowledgeAfter: ClosedRange<UInt64>? = 100_000...3_000_000
    /// Connects again by itself, anywhere, when a session ends.
    package var reconnects = true
    /// Like the SDKs, it tells what it had read and when it chose, and leaves a node that is silent or sends it away.
    package var followsSDKRules: Bool = false
    private var isWatchingSession: Bool = false
    /// The newest message that it has had from the cluster with the id `clusterID`.
    private var seen: SeenMessage?
    private var clusterID: String?
    package private(set) var session: SimulationSession?
    package private(set) var sessions: [SimulationSession] = []
    package private(set) var home: NodeID?
    /// The attempt to connect that is under way, if one is.
    private var attempt: UInt64?
    private var attempts: UInt64 = 0
    private var wanted: NodeID?

    /// Not answered yet, in the order of sending.
    package private(set) var outbox: [Sent] = []
    /// In the order of sending.
    package private(set) var sent: [Sent] = []
    package private(set) var accepted: [MessageID: AcceptedFrame] = [:]
    package private(set) var refused: [MessageID: ErrorCode] = [:]
    /// When a send was last answered that its outcome is unknown, in virtual nanoseconds.
    package private(set) var unknownAt: [MessageID: UInt64] = [:]
    /// How often each was sent.
    package private(set) var attempted: [MessageID: Int] = [:]
    private var changes = ChangeOutbox()
    package var isChanging: Bool { !changes.waiting.isEmpty }
    private var flushing = false
    /// By conversation, in the order of arrival, once each, as they are by now.
    package private(set) var received: [ConversationID: [Message]] = [:]
    /// Places in `received`, by seq.
    private var places: [ConversationID: [UInt64: Int]] = [:]
    /// What it was told that it lost to the retention.
    package private(set) var skipped: [SkippedFrame] = []
    /// Close codes of its sessions.
    package private(set) var closes: [UInt16] = []
    package private(set) var refusals = 0
    private var broken: [Breach] = []
    /// Messages that were accepted before and are sent once more.
    private var repeated: [MessageID: AcceptedFrame] = [:]
    /// Ids deliberately reused for different content.
    private var reused: [MessageID: Int] = [:]
    package var onAccepted: ((SimulationDevice, Sent, AcceptedFrame) -> Void)?
    package var onChanged: ((SimulationDevice, ClientChange) -> Void)?
    /// Refused permanently, after any number of attempts.
    package var onChangeRefused: ((SimulationDevice, ClientChange) -> Void)?
    /// Refused permanently, after any number of attempts.
    package var onRefused: ((SimulationDevice, Sent, ErrorCode) -> Void)?
    /// Whom it watches, in all its sessions.
    package private(set) var watched: [UserID] = []
    private var watchID: MessageID?
    package var onPresence: ((SimulationDevice, PresenceFrame) -> Void)?
    package var onMessage: ((SimulationDevice, Message) -> Void)?
    package var onReceipts: ((ReceiptsFrame) -> Void)?
    /// Of any other kind.
    var onSignal: ((ServerSignal) -> Void)?
    var onUnknownFrame: ((ByteBuffer) -> Void)?
    /// Gets the text of every frame of its next sessions.
    package var onText: ((ByteBuffer) -> Void)?
    package var onCaughtUp: ((SimulationDevice) -> Void)?
    /// Each checker that sends through this device adds one.
    var onAnswered: [(SimulationDevice, MessageID, Outcome) -> Void] = []

    package init(user: UserID, device: DeviceID, cluster: SimulationCluster) {
        self.user = user
        self.device = device
        self.cluster = cluster
        ids = SeededGenerator(seed: cluster.executor.generator.next())
    }

    package var isConnected: Bool { session != nil }
    package var isCaughtUp: Bool { session?.isCaughtUp ?? false }
    /// The message as the device shows it now; nil if it never received it.
    package func message(_ seq: UInt64, in conversation: ConversationID) -> Message? {
        places[conversation]?[seq].flatMap { received[conversation]?[$0] }
    }
    /// Since when its oldest send has waited for its acceptance, in virtual nanoseconds.
    package var waitingSince: UInt64? { outbox.first?.at }

    /// A hash of everything it has received.
    package var digest: UInt64 {
        var digest = UInt64(accepted.count)
        for item in sent { digest = StableHash.mix(digest ^ (accepted[item.id]?.seq ?? 0)) }
        for conversation in received.keys.sorted() {
            for message in received[conversation] ?? [] {
                digest = StableHash.mix(digest ^ StableHash.of(message.id.uuid))
            }
        }
        return digest
    }

    /// What its sessions and its answers broke.
    package var breaches: [Breach] {
        (sessions.flatMap(\.breaches) + broken).map { Breach($0.promise, "\(user) \(device): \($0.text)") }
    }

    // MARK: Connecting

    /// To this node, or to any that is there.
    package func connect(to node: NodeID? = nil) {
        wanted = node
        guard attempt == nil else { return }
        let up = cluster.nodeIDs.filter { cluster.running[$0] != nil }
        let any = up.isEmpty ? nil : up[Int(cluster.executor.random(0...UInt64(up.count - 1)))]
        guard let target = wanted.flatMap({ up.contains($0) ? $0 : nil }) ?? any, let life = cluster.running[target]
        else {
            again()
            return
        }
        attempts += 1
        let number = attempts
        let askedAt = cluster.executor.now
        attempt = number
        watch(number, life.node, at: target)
        let executor = cluster.executor
        var check: TokenCheck?
        if let verdict = checkToken {
            check = { text, answer in
                executor.schedule(after: 1_000_000) { answer(verdict(text)) }
            }
        }
        var asked = SessionFeatures(names: features).union(.changes)
        if wantsSignals { asked.insert(.signals) }
        if wantsStreams { asked.insert(.streams) }
        var request = SessionRequest(
            user: user, device: device, start: start, speaksRoostV1: true, clientAcks: true, features: asked,
            tokenExpires: tokenExpires, token: token, checkToken: check)
        request.describe = describe ?? (asked.contains(.state) ? describer(target) : nil)
        request.overview = overview?(target)
        request.backlog = backlog
        request.backing = backing
        request.seen = followsSDKRules ? seen : nil
        cluster.ask(target) { [request] node in
            await node.openSession(request)
        } then: { [self] result in
            guard attempt == number else { return }
            attempt = nil
            guard case .success(let pending) = result else {
                refusals += 1
                if followsSDKRules { wanted = nil }
                again()
                return
            }
            attach(pending, at: target, life.gate, askedAt: askedAt)
        }
    }

    /// Describes conversations as the server does.
    private func describer(_ node: NodeID) -> ConversationDescriber {
        { [cluster, user] conversation, isLean, done in
            cluster.ask(node, { await $0.describe(conversation, for: user, isLean: isLean) }, then: done)
        }
    }

    /// Fails a connection attempt if the node dies, and abandons it if the node is paused.
    private func watch(_ number: UInt64, _ node: Node, at target: NodeID, tries: Int = 0) {
        cluster.executor.schedule(after: 500_000_000) { [weak self] in
            guard let self, self.attempt == number else { return }
            let lives = self.cluster.running[target]?.node === node
            if lives, tries < 10 || !self.cluster.isPaused(target) {
                return self.watch(number, node, at: target, tries: tries + 1)
            }
            self.attempt = nil
            self.again()
        }
    }

    private func attach(
        _ pending: any PendingSession, at node: NodeID, _ gate: SimulationGate, askedAt: UInt64
    ) {
        let session = SimulationSession(
            executor: cluster.executor, window: cluster.configuration.limits.window, gate: gate)
        session.askedAt = askedAt
        if let acknowledgeAfter {
            session.acknowledgeAfter = acknowledgeAfter
        } else {
            session.acknowledges = false
        }
        let former = self.session
        self.session = session
        home = node
        sessions.append(session)
        former?.disconnect()
        session.onFrame = { [weak self, weak session] frame in
            guard let self, let session, self.session === session else { return }
            self.take(frame)
        }
        (session.onUnknownFrame, session.onText) = (onUnknownFrame, onText)
        session.onClose = { [weak self, weak session] code in
            guard let self, let session, self.session === session else { return }
            self.session = nil
            self.closes.append(code)
            if self.followsSDKRules, code == 1013 { self.wanted = self.nodeAfterHome }
            if self.reconnects { self.again() }
        }
        cluster.register(session, at: node)
        session.attach(pending)
        if !watched.isEmpty { subscribe() }
        flushing = false
        flush()
    }

    private func again() {
        guard reconnects else { return }
        cluster.executor.schedule(after: cluster.executor.random(50_000_000...400_000_000)) { [weak self] in
            guard let self, self.session == nil, self.reconnects else { return }
            self.connect(to: self.wanted)
        }
    }

    private var nodeAfterHome: NodeID? {
        let others: [NodeID] = cluster.nodeIDs.filter { cluster.running[$0] != nil && $0 != home }
        return others.first { $0 > home ?? $0 } ?? others.first
    }

    /// Pings a session that leaves a send unanswered for 1.5 s, and dials another node if it stays silent as long again.
    private func watchSession(hasPinged: Bool = false) {
        guard followsSDKRules, reconnects, !outbox.isEmpty, !isWatchingSession, let watched = session else { return }
        isWatchingSession = true
        cluster.executor.schedule(after: 1_500_000_000) { [weak self, heard = watched.frames.count] in
            guard let self else { return }
            isWatchingSession = false
            let isSilent: Bool = session === watched && watched.frames.count == heard
            if isSilent { hasPinged ? connect(to: nodeAfterHome) : watched.sendPing() }
            watchSession(hasPinged: isSilent)
        }
    }

    /// Stops acknowledging slowly, including in the current session.
    package func hurry() {
        acknowledgeAfter = 100_000...3_000_000
        session?.acknowledgeAfter = 100_000...3_000_000
    }

    /// It is out of the network's reach, and comes back by another.
    package func vanish() { session?.vanish() }

    /// The connection breaks.
    package func disconnect() { session?.disconnect() }

    /// For a failure's report.
    package var summary: String {
        let state = home.flatMap { home in
            session?.welcome.flatMap { welcome in cluster.onNode(home) { $0.describe(session: welcome.session) } }
        }
        return """
            \(user) \(device): \(session == nil ? "not connected" : "at \(home?.name ?? "?")"), \(outbox.count) waiting, \
            \(sessions.count) sessions, \(refusals) refusals, closes \(closes.suffix(8)), \(state ?? "")
            """
    }

    // MARK: Watching

    package func watch(_ users: [UserID]) {
        watched = users.sorted()
        subscribe()
    }

    private func subscribe() {
        guard let session, session.closeCode == nil else { return }
        let id = MessageID(.version4(using: &ids))
        watchID = id
        session.watch(watched, id: id)
    }

    /// True if the error is about what it watches.
    private func refusedWatch(_ error: ServerError) -> Bool {
        guard error.id != nil, error.id == watchID else { return false }
        guard error.retryable else { return true }
        let id = watchID
        cluster.executor.schedule(after: UInt64(error.retryAfterMilliseconds ?? 500) * 1_000_000) { [weak self] in
            if let self, self.watchID == id { self.subscribe() }
        }
        return true
    }

    // MARK: Sending

    @discardableResult
    package func send(to conversation: ConversationID, _ text: String) -> MessageID {
        send(ClientSend(id: nil, conversation: conversation, content: ByteBuffer(string: "\"\(text)\"")))
    }

    @discardableResult
    package func send(toUser name: String, _ text: String) -> MessageID {
        send(ClientSend(id: nil, conversation: nil, toUser: name, content: ByteBuffer(string: "\"\(text)\"")))
    }

    package func send(_ send: ClientSend) -> MessageID {
        let id = MessageID(.version4(using: &ids))
        var send = send
        send.id = id
        if followsSDKRules, send.details?.thread == nil, let conversation = send.conversation {
            send.readSeq = send.readSeq ?? received[conversation]?.last?.seq ?? 0
        }
        let item = Sent(send: send, id: id, at: cluster.executor.now)
        outbox.append(item)
        sent.append(item)
        // What failed goes first, when its time has come.
        if !flushing { attempt([item]) }
        return id
    }

    /// Resends an accepted message, perhaps another device's. The answer must be the same.
    package func repeatSend(_ send: ClientSend, answered: AcceptedFrame) {
        repeated[answered.id] = answered
        session?.send([send])
    }

    /// Another message under an id that is taken: it is to be refused.
    package func reuse(_ send: ClientSend) {
        guard let id = send.id else { return }
        reused[id, default: 0] += 1
        session?.send([send])
    }

    @discardableResult
    package func change(
        _ conversation: ConversationID, _ target: UInt64, _ kind: ClientChange.Kind, mentions: [UserID]? = nil,
        question: String? = nil
    ) -> MessageID {
        let id: MessageID = MessageID(.version4(using: &ids))
        var change = ClientChange(id: id, conversation: conversation, target: target, kind: kind, mentions: mentions)
        change.question = question
        changes.add(change, at: cluster.executor.now)
        attempt(change)
        return id
    }

    /// The changes that were accepted, in the order of their answers.
    package var acceptedChanges: [ClientChange] { changes.accepted }

    /// Sends an accepted change once more, as a client does that has lost the answer. It must have no effect.
    package func repeatChange(_ change: ClientChange) { session?.change(change) }

    private func attempt(_ change: ClientChange) {
        guard let session, let id = change.id else { return }
        attempted[id, default: 0] += 1
        session.change(followsSDKRules ? changes.aged(change, now: cluster.executor.now) : change)
    }

    /// Everything not answered again, in order.
    private func flush() {
        attempt(outbox)
        for change in changes.waiting { attempt(change) }
    }

    private func attempt(_ list: [Sent]) {
        guard let session, !list.isEmpty else { return }
        for item in list {
            attempted[item.id, default: 0] += 1
            guard let conversation = item.send.conversation else { continue }
            cluster.note("\(user) \(device) sends \(item.id) to partition \(cluster.partition(of: conversation))")
        }
        session.send(list.map(\.send))
        watchSession()
    }

    private func take(_ frame: ServerFrame) {
        switch frame {
        case .welcome(let welcome):
            let isSameCluster: Bool = welcome.clusterID == clusterID
            if welcome.rewound, isSameCluster, let seen {
                broken.append(Breach(.durable, "is told that \(seen.conversation) has lost seq \(seen.seq)"))
            }
            if welcome.rewound || !isSameCluster { seen = nil }
            clusterID = welcome.clusterID
        case .message(_, let message):
            see(message.seq, in: message.conversation, sentAt: message.sentAt)
            if let change = message.change {
                guard let place = places[message.conversation]?[change.target] else { break }
                received[message.conversation]?[place].apply(message)
                break
            }
            if let known = self.message(message.seq, in: message.conversation),
                let place = places[message.conversation]?[message.seq]
            {
                if !message.isOlder(than: known) { received[message.conversation]?[place] = message }
            } else {
                places[message.conversation, default: [:]][message.seq] = received[message.conversation]?.count ?? 0
                received[message.conversation, default: []].append(message)
            }
            onMessage?(self, message)
        case .skipped(let frame): skipped.append(frame)
        case .accepted(let answer): takeAccepted(answer)
        case .presence(let told): onPresence?(self, told)
        case .signal(.receipts(let told)): onReceipts?(told)
        case .signal(let signal): onSignal?(signal)
        case .caughtUp(let incomplete): if !incomplete { onCaughtUp?(self) }
        case .error(let error):
            if refusedWatch(error) { return }
            guard let id = error.id else { return }
            if let change = changes.refused(error) {
                guard !error.retryable else { return sendAgain(after: error) }
                onChangeRefused?(self, change)
                return tellRefusal(of: id, error.code)
            }
            // The message of a repeated change may be gone by now.
            if changes.accepted.contains(where: { $0.id == id }) { return }
            cluster.note("\(user) \(device): \(id) is refused: \(error.codeText)")
            if error.retryable {
                unknownAt[id] = cluster.executor.now
                sendAgain(after: error)
            } else if let times = reused[id] {
                reused[id] = times > 1 ? times - 1 : nil
                if error.code != .idReused { broke("another content under \(id) is refused as \(error.codeText)") }
            } else if repeated[id] != nil {
                broke("\(id), accepted before, is refused as \(error.codeText)")
            } else {
                if let code = error.code, let item = outbox.first(where: { $0.id == id }) {
                    onRefused?(self, item, code)
                    tellRefusal(of: id, code)
                }
                outbox.removeAll { $0.id == id }
                refused[id] = error.code
            }
        default: break
        }
    }

    private func see(_ seq: UInt64, in conversation: ConversationID, sentAt: Int64) {
        guard sentAt > seen?.sentAt ?? .min else { return }
        seen = SeenMessage(by: user, in: conversation, seq: seq, sentAt: sentAt)
    }

    private func takeAccepted(_ answer: AcceptedFrame) {
        if let change = changes.take(answer) {
            onChanged?(self, change)
            return tell(answer.id, .accepted(answer))
        }
        // Unless the message itself was sent once more meanwhile.
        if reused[answer.id] != nil, repeated[answer.id] != answer {
            broke("another content is accepted under \(answer.id)")
        }
        if let first = accepted[answer.id] ?? repeated[answer.id], first != answer {
            broke("\(answer.id) is \(answer.seq) at \(answer.sentAt), and was \(first.seq) at \(first.sentAt)")
        }
        guard let place = outbox.firstIndex(where: { $0.id == answer.id }) else { return }
        let sent = outbox.remove(at: place)
        accepted[answer.id] = answer
        see(answer.seq, in: answer.conversation, sentAt: answer.sentAt)
        onAccepted?(self, sent, answer)
        tell(answer.id, .accepted(answer))
    }

    private func tellRefusal(of id: MessageID, _ code: ErrorCode?) {
        tell(id, .refused(code, isCertain: attempted[id] ?? 0 < 2))
    }

    private func tell(_ id: MessageID, _ outcome: Outcome) {
        for listener in onAnswered { listener(self, id, outcome) }
    }

    private func broke(_ text: String) { broken.append(Breach(.idempotentSend, text)) }

    private func sendAgain(after error: ServerError) {
        guard !flushing else { return }
        flushing = true
        let wait = UInt64(min(error.retryAfterMilliseconds ?? 500, 500))
        cluster.executor.schedule(after: cluster.executor.random(300_000_000...700_000_000) * wait / 500) {
            [weak self] in
            guard let self, self.flushing else { return }
            self.flushing = false
            self.flush()
        }
    }
}
