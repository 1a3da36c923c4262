import DequeModule
import RoostChat
import RoostCore

/// Admits new sessions. It limits the rate at which they open, and asks the leader of the user's partition whether each
/// device may have a session.
final class Entrance: NodePart {
    /// The range of sessions that may open per second, unless the configuration sets a fixed rate. The rate falls as
    /// the node gets busier, and one core can sustain the lowest rate beside its other work.
    private static let opensPerSecond = 250...1_500
    /// How long a session waits for the check of its device's newest message, in nanoseconds. An election takes less.
    private static let patienceWithSeen: UInt64 = 2_000_000_000

    let life: NodeLife
    private let users: Users
    private let gossip: Gossip
    private let clock: ClusterClock
    private var admission: SessionAdmission
    /// The sessions that wait to be admitted, by an id from `count`. Each waits for a few seconds at most.
    private var waiting: [UInt64: CheckedContinuation<Void, Never>] = [:]
    /// The ids of the waiting sessions that the rate limit has already given a turn, in the order of their turns.
    private var line: Deque<UInt64> = []
    private var count: UInt64 = 0

    init(_ life: NodeLife, _ users: Users, _ gossip: Gossip, _ clock: ClusterClock) {
        self.life = life
        self.users = users
        self.gossip = gossip
        self.clock = clock
        let configuration = life.context.configuration
        let fixed = configuration.limits.maxSessionOpensPerSecond
        // Letting a client wait briefly costs less than refusing it and handling its second attempt.
        let hold = min(configuration.timing.httpTimeoutMilliseconds / 2, fixed > 0 ? 1_000 : 2_500)
        admission = SessionAdmission(
            perSecond: fixed > 0 ? fixed...fixed : Self.opensPerSecond, devices: configuration.limits.maxDevicesPerUser,
            maxHold: UInt64(hold) * 1_000_000)
    }

    static func of(_ node: isolated Node) -> Entrance { node.entrance }

    /// Decides whether a session may open, before the client gets the response to its WebSocket upgrade. The leader of
    /// the user's partition gives the session a generation, which tells the newer of a device's sessions from the
    /// older. A new device is first registered in the log.
    func admit(_ request: SessionRequest, to node: isolated Node) async -> Result<any PendingSession, SessionRefusal> {
        if let refusal = refusalNow { return .failure(refusal) }
        if node.isolation.refuses(request) { return .failure(.isolated) }
        let delay = admission.delay(of: request.user, now: now)
        if delay > 0, let refusal = await wait(at: node, { id in schedule(after: delay) { $0.wake(id) } }) {
            return .failure(refusal)
        }
        switch admission.admit(request.user, now: now) {
        case .admitted(let hold):
            if hold > 0, let refusal = await wait(at: node, joinLine) { return .failure(refusal) }
        case .later(let milliseconds):
            context.counters.sessionsPutOff.increment()
            return .failure(.tooMany(afterMilliseconds: milliseconds))
        }
        if let former = node.isolation.formerSession(for: request) {
            return .success(session(for: request, former.grant, in: former.partitions, at: node))
        }
        var isRewound = false
        for attempt in 0..<5 {
            let (home, lacksSeen) = await check(request, seen: attempt == 0 ? request.seen : nil, at: node)
            isRewound = isRewound || lacksSeen
            switch home.map({ ($0.value, $0.footprint) }) {
            case .success((let grant?, var partitions)):
                partitions[context.partition(of: request.user)] = true
                guard life.phase == .serving else { return .failure(.draining) }
                var admitted = session(for: request, grant, in: partitions, at: node)
                admitted.isRewound = isRewound
                return .success(admitted)
            case .success((nil, _)):
                let command = RegisterDeviceCommand(
                    user: request.user, device: request.device, startAt: startAt(request.start), token: request.token)
                switch await node.propose(Command(command)) {
                case .rejected(.limitExceeded):
                    guard await makeRoom(for: request, at: node) else { return .failure(.unavailable) }
                case .rejected(.unknownUser): return .failure(.noAccount)
                case .rejected(.accountDisabled): return .failure(.disabled)
                case .rejected(.tokenRevoked): return .failure(.revoked)
                case .rejected: return .failure(.unavailable)
                default: continue
                }
            case .failure(.unknownUser): return .failure(.noAccount)
            case .failure(.accountDisabled): return .failure(.disabled)
            case .failure(.tokenRevoked): return .failure(.revoked)
            case .failure: return .failure(.unavailable)
            }
        }
        return .failure(.unavailable)
    }

    /// Asks in one round whether the device may have a session, and whether the cluster lacks the message that the
    /// device has `seen`. If the message's partition has no leader, it does not count as lacking, because the user's
    /// other conversations must keep working.
    private func check(_ request: SessionRequest, seen: SeenMessage?, at node: isolated Node) async
        -> (home: Result<HomeAnswer<SessionGrant?>, Rejection>, lacksSeen: Bool)
    {
        let read = WithFootprint(SessionRead(user: request.user, device: request.device, token: request.token))
        var calls = [LeaderCalls.Call(read, of: context.partition(of: request.user), deadline: CallDeadline.current)]
        if let seen {
            let partition = context.partition(of: seen.conversation)
            calls.append(.init(seen, of: partition, .skipsLeaderless, deadline: now + Self.patienceWithSeen))
        }
        let outcomes: [CallOutcome] = await withCheckedContinuation { continuation in
            node.leaders.callEach(calls) { continuation.resume(returning: $0) }
        }
        return (read.result(outcomes[0].answer), seen?.result(outcomes[1].answer) == .success(false))
    }

    private func session(
        for request: SessionRequest, _ grant: SessionGrant, in partitions: PartitionSet, at node: isolated Node
    ) -> AdmittedSession {
        AdmittedSession(
            node: node, request: request, grant: grant, partitions: partitions, slot: users.takeSlot(),
            session: SessionID(life.generator.next()), isLimited: node.isolation.isIsolated)
    }

    /// Makes room for a new device of a user who has too many. `Command.evicting` chooses the device that must go.
    private func makeRoom(for request: SessionRequest, at node: isolated Node) async -> Bool {
        let user = request.user
        guard case .success(let devices?) = await node.read(DevicesRead(of: user)),
            case .success(let pushed) = await node.read(
                PushRecipientsRead(among: [user]), of: context.partition(of: user))
        else { return false }
        let eviction = Command.evicting(oneOf: devices, sparing: pushed.first, keeping: request.token?.id) { record in
            guard !gossip.isOnline(user, record.device) else { return nil }
            return max(record.seenAt, gossip.presence.lastOnline(user: user, device: record.device) ?? 0)
        }
        guard let eviction else { return false }
        return await node.propose(eviction) == .done
    }

    /// Suspends the caller until `wake` is called with the id that `arrange` receives. Returns a refusal if the node
    /// can no longer take the session by then.
    private func wait(at node: isolated Node, _ arrange: (_ id: UInt64) -> Void) async -> SessionRefusal? {
        // Other sessions may run before the closure does, so the id is taken from `count` inside the closure.
        await withCheckedContinuation { continuation in
            count += 1
            waiting[count] = continuation
            arrange(count)
        }
        return refusalNow
    }

    private func wake(_ id: UInt64) { waiting.removeValue(forKey: id)?.resume() }

    private func joinLine(_ id: UInt64) {
        line.append(id)
        setTimer()
    }

    private func setTimer() {
        guard !line.isEmpty, let delay = admission.setTimer(now: now) else { return }
        schedule(after: delay) { entrance in
            let held = entrance.admission.timerRang(now: entrance.now)
            while entrance.line.count > held { entrance.wake(entrance.line.removeFirst()) }
            entrance.setTimer()
        }
    }

    /// Wakes all waiting sessions when the node stops, so that they are refused at once.
    func endWaiting() {
        for (_, continuation) in exchange(&waiting, with: [:]).sorted(by: { $0.key < $1.key }) { continuation.resume() }
    }

    private var refusalNow: SessionRefusal? {
        guard life.phase == .serving, !life.isStopped else { return life.phase == .draining ? .draining : .unavailable }
        return users.deviceCount < configuration.limits.maxConnections ? nil : .unavailable
    }

    /// Returns the time from which a new device receives messages, in microseconds since 1970. For `now`, it goes back
    /// ten seconds plus possible clock skew, because delivering too much is safer than too little. An explicit time is
    /// compared exactly with each message's `sent_at`. A time in the future means `now`.
    private func startAt(_ start: SessionRequest.Start) -> Int64 {
        let now = clock.time
        switch start {
        case .all: return 0
        case .now: return now - 12_000_000
        case .at(let seconds):
            let wanted = Int64((max(0, min(seconds, 9e9)) * 1e6).rounded())
            return wanted <= now ? wanted : now - 12_000_000
        }
    }
}

/// A session that has been admitted, but whose WebSocket upgrade has not had its response yet.
struct AdmittedSession: PendingSession {
    let node: Node
    let request: SessionRequest
    let grant: SessionGrant
    /// The partitions that the session subscribes to: those in which the user is or was a member of something, and the
    /// partition of the user's account, which reports any further partitions.
    let partitions: PartitionSet
    let slot: UInt32
    let session: SessionID
    /// Whether the node was cut off from the majority of the cluster when it admitted the session.
    let isLimited: Bool
    /// Whether the cluster lacks the newest message that the device has.
    var isRewound: Bool = false

    func attach(_ socket: any SessionSocket) -> any SessionEvents {
        node.onCore { $0.attach(self, socket) }
    }

    /// Does nothing, because the session has not been announced to the cluster yet.
    func abandon() {}
}
