internal import RoostChat
import RoostModel
import RoostProtocol

/// A session's token. The client is warned before it expires, and may replace it.
struct SessionTokenState {
    var expires: Double
    var stamp: TokenStamp?
    /// A replacement that is being registered. A revocation in the meantime must apply to it too.
    var pending: TokenStamp?
    var isChecking = false
    var isTold = false
    /// How many seconds before expiry to warn: a minute, or a tenth of a short lifetime.
    var notice: Double
    var timer: (any ScheduledTimer)?

    init(_ request: SessionRequest) {
        expires = request.tokenExpires
        stamp = request.token
        notice = Self.notice(lifetime: request.tokenExpires - (request.tokenIssued ?? request.tokenExpires - 600))
    }

    static func notice(lifetime: Double) -> Double { max(1, min(60, lifetime / 10)) }
}

extension Device {
    private var secondsOfToken: Double { token.expires - Double(context.clusterTime) / 1e6 }

    /// Sets a timer if the token needs attention before the next heartbeat, which may be a little late.
    func scheduleTokenTimer() {
        token.timer.take()?.cancel()
        let due = max(0, secondsOfToken - (token.isTold ? 0 : token.notice))
        guard socket != nil, due < Double(context.configuration.timing.heartbeatSeconds + 1) else { return }
        token.timer = schedule(afterMilliseconds: Int(due * 1_000) + 1) {
            if $0.judgeToken() { $0.scheduleTokenTimer() }
        }
    }

    /// Returns false if the token has expired, which closes the session.
    func judgeToken() -> Bool {
        let left = secondsOfToken
        guard left > 0 else {
            close(code: 4401, reason: "the token has expired")
            return false
        }
        if !token.isTold, left <= token.notice {
            token.isTold = true
            write(TokenExpiringFrame(expiresAt: Int64(token.expires), expiresIn: UInt64(left * 1_000)))
        }
        return true
    }

    /// Replaces the token. The new one must be for the same user and, if it names one, the same device.
    func renew(_ frame: ClientToken) {
        guard let check = request.checkToken else {
            return refuse(.unknownOp, "this session accepts no tokens", id: frame.id)
        }
        guard !token.isChecking else {
            return refuse(.rateLimited, "another token is being checked", id: frame.id, retryAfter: 500)
        }
        token.isChecking = true
        check(frame.token) { [weak self] verdict in self?.onCore { $0.checked(verdict, frame.id) } }
    }

    private func checked(_ verdict: TokenVerdict, _ id: MessageID?) {
        guard socket != nil else { return }
        switch verdict {
        case .holds(let fresh): register(fresh, id)
        case .refused(let reason):
            token.isChecking = false
            refuse(.invalidField, "token: \(reason)", id: id)
        case .unknown:
            token.isChecking = false
            refuse(.unavailable, "the token cannot be checked right now", id: id, retryAfter: 1_000)
        }
    }

    /// The user's partition says whether it is revoked, and remembers that this device has it.
    private func register(_ fresh: TokenVerdict.Token, _ id: MessageID?) {
        token.pending = fresh.stamp
        let command = RegisterDeviceCommand(user: user.id, device: self.id, startAt: startAt, token: fresh.stamp)
        node.onCore {
            _ = $0.leaders.call(.propose(Command(command))) { [weak self] outcome in
                self?.onCore { $0.registered(outcome.result, fresh, id) }
            }
        }
    }

    private func registered(_ result: CommandResult, _ fresh: TokenVerdict.Token, _ id: MessageID?) {
        token.isChecking = false
        token.pending = nil
        guard socket != nil else { return }
        switch result {
        case .done:
            token.expires = fresh.expires
            token.stamp = fresh.stamp
            token.notice = SessionTokenState.notice(lifetime: fresh.expires - fresh.issued)
            token.isTold = false
            write(TokenAcceptedFrame(expiresAt: Int64(fresh.expires), id: id))
            scheduleTokenTimer()
        case .rejected(.tokenRevoked), .rejected(.accountDisabled), .rejected(.unknownUser):
            refuse(.invalidField, "token: it is revoked", id: id)
        default: refuse(.unavailable, "the token cannot be checked right now", id: id, retryAfter: 500)
        }
    }

    /// Ends the session because its account was disabled. A replica that catches up also reports what has long been undone,
    /// so the client is told to remove its data only once the account's leader has confirmed it.
    func signOut() {
        let reason = "the account was disabled or the token revoked"
        guard wantsState, let socket else { return close(code: 4401, reason: reason) }
        flush()
        end()
        closingSocket = socket
        node.onCore { node in
            _ = node.leaders.ask(AccountRead(self.user.id), deadline: node.now() + 900_000_000) { account in
                self.onCore { device in
                    let socket = device.closingSocket.take()
                    if (try? account.get())?.disabled == true { socket?.write([OutgoingFrame(SignedOutFrame().text)]) }
                    socket?.close(code: 4401, reason: reason)
                }
            }
        }
    }

    /// Closes the session if its token is revoked.
    func judge(_ revocations: TokenRevocations) {
        let held = [token.stamp, token.pending].compactMap { $0 }
        guard held.contains(where: { !revocations.permits($0, on: request.device) }) else { return }
        if revocations.devices.contains(where: { $0.device == request.device }) {
            // A new device with the same name must not inherit pending acknowledgements.
            node.onCore { $0.acks.drop(self.request.user, self.request.device) }
        }
        context.counters.sessionsRevoked.increment()
        close(code: 4401, reason: "the token was revoked")
    }
}
