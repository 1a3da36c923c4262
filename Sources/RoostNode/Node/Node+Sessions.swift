import DequeModule
import Logging
internal import RoostChat
internal import RoostCore
import RoostModel

/// Admission of new sessions.
struct Entrance {
    var admission: SessionAdmission
    /// Sessions waiting for their turn, each for at most about three seconds.
    var waiting: [UInt64: CheckedContinuation<Void, Never>] = [:]
    var count: UInt64 = 0
}

/// Admitting sessions, and ending them.
extension Node {
    /// Gets a generation from the user's leader, and commits the device if it is new, before the client is answered.
    package func openSession(_ request: SessionRequest) async -> Result<any PendingSession, SessionRefusal> {
        if let refusal = refusalNow { return .failure(refusal) }
        let delay = entrance.admission.delay(of: request.user, now: context.clock.now())
        if delay > 0 {
            await turn(after: delay)
            if let refusal = refusalNow { return .failure(refusal) }
        }
        switch entrance.admission.admit(request.user, now: context.clock.now(), using: &generator) {
        case .admitted(after: 0): break
        case .admitted(let wait):
            await turn(after: wait)
            if let refusal = refusalNow { return .failure(refusal) }
        case .later(let milliseconds):
            context.counters.sessionsPutOff.increment()
            return .failure(.tooMany(afterMilliseconds: milliseconds))
        }
        for _ in 0..<5 {
            switch await read(SessionRead(user: request.user, device: request.device, token: request.token)) {
            case .success(let grant?):
                guard phase == .serving else { return .failure(.draining) }
                let slot = takeSlot()
                let session = SessionID(generator.next())
                return .success(
                    AdmittedSession(node: self, request: request, grant: grant, slot: slot, session: session))
            case .success(nil):
                let command = Command(
                    RegisterDeviceCommand(
                        user: request.user, device: request.device, startAt: startAt(request.start),
                        token: request.token))
                switch await propose(command) {
                case .rejected(.limitExceeded):
                    guard await makeRoom(for: request) else { return .failure(.unavailable) }
                case .rejected(.unknownUser), .rejected(.accountDisabled): return .failure(.disabled)
                case .rejected(.tokenRevoked): return .failure(.revoked)
                case .rejected: return .failure(.unavailable)
                default: continue
                }
            case .failure(.unknownUser), .failure(.accountDisabled): return .failure(.disabled)
            case .failure(.tokenRevoked): return .failure(.revoked)
            case .failure: return .failure(.unavailable)
            }
        }
        return .failure(.unavailable)
    }

    /// Evicts the device that has been away longest. If all are connected, the oldest is signed out.
    private func makeRoom(for request: SessionRequest) async -> Bool {
        let user = request.user
        guard case .success(let devices?) = await read(DevicesRead(of: user)) else { return false }
        func seenAt(_ record: DeviceRecord) -> Int64 {
            max(record.seenAt, presence.lastOnline(user: user, device: record.device) ?? 0)
        }
        let away = devices.filter { !isOnline(user, $0.device) }
        if let oldest = away.min(by: { seenAt($0) < seenAt($1) }) {
            let sighting = DeviceSighting(user: user, device: oldest.device, seenAt: oldest.seenAt)
            return await propose(Command(ForgetDevicesCommand([sighting]))) == .done
        }
        guard let oldest = devices.min(by: { $0.seenAt < $1.seenAt }) else { return false }
        return await propose(
            Command(RevokeTokensCommand(user: user, .device(oldest.device, keeping: request.token?.id))))
            == .done
    }

    private func turn(after nanoseconds: UInt64) async {
        entrance.count += 1
        let number = entrance.count
        await withCheckedContinuation { continuation in
            entrance.waiting[number] = continuation
            schedule(after: nanoseconds) { $0.entrance.waiting.removeValue(forKey: number)?.resume() }
        }
    }

    /// Wakes all waiting sessions, so that they are refused at once.
    func emptyEntrance() {
        let waiting = entrance.waiting.sorted { $0.key < $1.key }
        entrance.waiting.removeAll()
        for (_, continuation) in waiting { continuation.resume() }
    }

    private var refusalNow: SessionRefusal? {
        guard phase == .serving, !isStopped else { return phase == .draining ? .draining : .unavailable }
        return sessions.count < configuration.limits.maxConnections ? nil : .unavailable
    }

    /// `now` goes back ten seconds plus possible clock skew: delivering too much is safer than too little. An explicit
    /// time is compared exactly with `sent_at`. A time in the future means `now`.
    private func startAt(_ start: SessionRequest.Start) -> Int64 {
        let now = clusterTime
        switch start {
        case .all: return 0
        case .now: return now - 12_000_000
        case .at(let seconds):
            let wanted = Int64((max(0, min(seconds, 9e9)) * 1e6).rounded())
            return wanted <= now ? wanted : now - 12_000_000
        }
    }

    private func takeSlot() -> UInt32 {
        repeat { nextSlot &+= 1 } while sessions[nextSlot] != nil || nextSlot == 0
        return nextSlot
    }

    func attach(_ admitted: AdmittedSession, _ socket: any SessionSocket) -> any SessionEvents {
        let request = admitted.request
        let session = Session(
            slot: admitted.slot, id: admitted.session, generation: admitted.grant.generation,
            startAt: admitted.grant.startAt, request: request, socket: socket, node: self, context: context)
        sessions[admitted.slot] = SessionEntry(
            session: session, unanswered: PartitionSet(count: partitionCount))
        sessionDigests.toggle(session.subscription.digest, now: context.clock.now())
        context.counters.sessionsOpened.increment()
        let newer = presence.newerSession(
            user: request.user, device: request.device, than: admitted.grant.generation)
        guard phase == .serving else {
            session.onCore { $0.close(code: 1012, reason: "this node is draining: connect to another") }
            return session
        }
        let older = newer == nil ? users[request.user, default: UserSessions()].admit(session) : session
        if let older { replaced(older) }
        guard older !== session else { return session }
        presence.announce(
            PresenceEntry(
                user: request.user, device: request.device, session: admitted.session,
                generation: admitted.grant.generation, since: context.clock.wall()), now: context.clock.now())
        schedulePresenceFlush()
        presenceChanged(request.user)
        openings.sessions.append(admitted.slot)
        session.onCore { $0.start() }
        mark(session)
        scheduleHeartbeat(of: session.slot)
        schedule(afterMilliseconds: 5_000) { node in
            guard let entry = node.sessions[session.slot], entry.session === session, !entry.unanswered.isEmpty
            else { return }
            session.onCore { $0.openIncomplete() }
        }
        return session
    }

    private func scheduleHeartbeat(of slot: UInt32) {
        heartbeats.append((context.clock.now() + UInt64(configuration.timing.heartbeatSeconds) * 1_000_000_000, slot))
    }

    func sendHeartbeats() {
        let now = context.clock.now()
        while let (due, slot) = heartbeats.first, due <= now {
            heartbeats.removeFirst()
            guard let session = sessions[slot]?.session else { continue }
            scheduleHeartbeat(of: slot)
            session.onCore { $0.heartbeat() }
        }
    }

    /// The socket of a session is gone, or it was closed from here.
    func sessionEnded(_ session: Session) {
        guard let entry = sessions[session.slot], entry.session === session else { return }
        sessions[session.slot] = nil
        sessionDigests.toggle(session.subscription.digest, now: context.clock.now())
        openings.sessions.removeAll { $0 == session.slot }
        users[session.request.user]?.remove(session)
        if users[session.request.user]?.sessions.isEmpty == true { users[session.request.user] = nil }
        if !configuration.planted.contains(.presenceNotWithdrawn) {
            presence.withdraw(
                user: session.request.user, device: session.request.device, session: session.id,
                at: context.clock.wall(), now: context.clock.now())
        }
        schedulePresenceFlush()
        presenceChanged(session.request.user, isGone: true)
        watch.end(session.slot)
        // The device may reconnect elsewhere at once, so its leaders need its acknowledgements now.
        if !acks.isEmpty { sendAcks() }
        let end = SubscriptionEnd(slot: session.slot, session: session.id)
        for leader in Set(receivers.compactMap { $0.phase != .closed ? $0.leader : nil }).sorted() {
            send(stream: .unsubscribe([end]), to: leader)
        }
        if sessions.isEmpty { drained() }
    }

    /// A newer session of its device is known, here or elsewhere.
    func endOlder(than entry: PresenceEntry) {
        if let older = users[entry.user]?.older(of: entry.device, than: entry.generation) { replaced(older) }
    }

    private func replaced(_ session: Session) {
        context.counters.sessionsReplaced.increment()
        session.onCore { $0.close(code: 4409, reason: "replaced by a newer session of this device") }
    }

    // MARK: Revoking

    /// Called when an applied entry disables an account.
    func revokedHere(_ user: UserID, announce: Bool) {
        endSessions(of: user)
        guard announce else { return }
        for peer in peers.keys.sorted() where peer != me { send(stream: .revoked(RevokedUsers([user])), to: peer) }
    }

    /// Called when an applied entry revokes some of a user's tokens.
    func tokensRevokedHere(_ revoked: UserRevocations, announce: Bool) {
        judgeSessions(by: revoked)
        guard announce else { return }
        for peer in peers.keys.sorted() where peer != me { send(stream: .tokensRevoked([revoked]), to: peer) }
    }

    func judgeSessions(by revoked: UserRevocations) {
        for session in users[revoked.user]?.sessions ?? [] { session.onCore { $0.judge(revoked.revocations) } }
    }

    func endSessions(of user: UserID) {
        for session in users[user]?.sessions ?? [] {
            session.onCore { $0.close(code: 4401, reason: "the account was disabled or the token revoked") }
        }
    }
}

/// A session whose upgrade is not answered yet.
struct AdmittedSession: PendingSession {
    let node: Node
    let request: SessionRequest
    let grant: SessionGrant
    let slot: UInt32
    let session: SessionID

    func attach(_ socket: any SessionSocket) -> any SessionEvents {
        node.onCore { $0.attach(self, socket) }
    }

    /// Nothing was announced yet.
    func abandon() {}
}
