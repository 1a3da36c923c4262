internal import RoostChat
import RoostModel
import RoostProtocol

/// A session's token. The client is warned before it expires, and may replace it.
struct SessionTokenState {
    /// The token expires at this time, in seconds since 1970.
    private(set) var expires: Double
    private(set) var stamp: TokenStamp?
    private(set) var backing: TokenBacking
    /// A replacement is being verified or registered.
    private(set) var isChecking = false
    /// A replacement that is being registered. A revocation in the meantime must apply to it too.
    private var pending: TokenStamp?
    /// The client is warned this many seconds before the expiry. It is nil once that is done.
    private var warningSeconds: Double?
    var timer: (any ScheduledTimer)?

    init(_ request: SessionRequest) {
        expires = request.tokenExpires
        stamp = request.token
        backing = request.backing
        warningSeconds = Self.warningSeconds(lifetime: expires - (request.tokenIssued ?? expires - 600))
    }

    /// That is a minute, or a tenth of a short lifetime.
    private static func warningSeconds(lifetime: Double) -> Double { max(1, min(60, lifetime / 10)) }

    /// The stamps whose revocation ends the session.
    var heldStamps: [TokenStamp] { [stamp, pending].compactMap { $0 } }

    /// Returns the seconds until the warning or, after that, until the expiry.
    func secondsUntilDue(left: Double) -> Double { max(0, left - (warningSeconds ?? 0)) }

    /// Returns true once for each token, when it is time to warn the client.
    mutating func takeWarning(left: Double) -> Bool {
        guard let seconds = warningSeconds, left <= seconds else { return false }
        warningSeconds = nil
        return true
    }

    mutating func beginCheck() { isChecking = true }
    mutating func beginRegistering(_ fresh: TokenVerdict.Token) { pending = fresh.stamp }

    mutating func endCheck() {
        isChecking = false
        pending = nil
    }

    mutating func replace(with fresh: TokenVerdict.Token) {
        expires = fresh.expires
        stamp = fresh.stamp
        backing = fresh.backing
        warningSeconds = Self.warningSeconds(lifetime: fresh.expires - fresh.issued)
    }
}

extension Device {
    /// The session's user as somebody who contacts others. Whether they are a guest is read from their account then.
    var viewer: Viewer { Viewer(request.user, hasBackEndToken: token.stamp?.origin.isFromBackEnd == true) }

    private var secondsOfToken: Double { token.expires - Double(context.clusterTime) / 1e6 }

    private var secondsOfSignOn: Double {
        token.backing.signOn.map { Double($0.expires) - Double(context.clusterTime) / 1e6 } ?? .infinity
    }

    /// Sets a timer if the token needs attention before the next heartbeat, which may be a little late.
    func scheduleTokenTimer() {
        token.timer.take()?.cancel()
        let due = min(token.secondsUntilDue(left: secondsOfToken), max(0, secondsOfSignOn))
        guard socket != nil, due < Double(context.configuration.timing.heartbeatSeconds + 1) else { return }
        token.timer = schedule(afterMilliseconds: Int(due * 1_000) + 1) {
            if $0.judgeToken() { $0.scheduleTokenTimer() }
        }
    }

    /// Returns false if the token or its sign-on has expired, which closes the session.
    func judgeToken() -> Bool {
        let left = secondsOfToken
        guard left > 0 else {
            close(code: 4401, reason: "the token has expired")
            return false
        }
        guard secondsOfSignOn > 0 else {
            endWithSignOn()
            return false
        }
        if token.takeWarning(left: left) {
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
        token.beginCheck()
        check(frame.token) { [weak self] verdict in self?.onCore { $0.checked(verdict, frame.id) } }
    }

    private func checked(_ verdict: TokenVerdict, _ id: MessageID?) {
        guard socket != nil else { return }
        switch verdict {
        case .holds(let fresh): register(fresh, id)
        case .refused(let reason):
            token.endCheck()
            refuse(.invalidField, "token: \(reason)", id: id)
        case .unknown:
            token.endCheck()
            refuse(.unavailable, "the token cannot be checked right now", id: id, retryAfter: 1_000)
        }
    }

    /// The user's partition says whether it is revoked, and remembers that this device has it.
    private func register(_ fresh: TokenVerdict.Token, _ id: MessageID?) {
        token.beginRegistering(fresh)
        let command = RegisterDeviceCommand(user: user.id, device: self.id, startAt: startAt, token: fresh.stamp)
        node.onCore {
            _ = $0.leaders.call(.propose(Command(command))) { [weak self] outcome in
                self?.onCore { $0.registered(outcome.result, fresh, id) }
            }
        }
    }

    private func registered(_ result: CommandResult, _ fresh: TokenVerdict.Token, _ id: MessageID?) {
        token.endCheck()
        guard socket != nil else { return }
        switch result {
        case .done:
            token.replace(with: fresh)
            node.onCore { $0.features.keys.watch(fresh.stamp) }
            write(TokenAcceptedFrame(expiresAt: Int64(fresh.expires), id: id))
            scheduleTokenTimer()
        case .rejected(.tokenRevoked), .rejected(.accountDisabled), .rejected(.unknownUser):
            refuse(.invalidField, "token: it is revoked", id: id)
        default: refuse(.unavailable, "the token cannot be checked right now", id: id, retryAfter: 500)
        }
    }

    /// Closes the session if its token is revoked.
    func judge(_ revocations: TokenRevocations) {
        let reasons = token.heldStamps.compactMap { revocations.reason(against: $0, on: request.device) }
        guard let reason = reasons.first else {
            if let signOn = token.backing.signOn, !revocations.permits(signOn, on: nil) { endWithSignOn() }
            return
        }
        if revocations.devices.contains(where: { $0.device == request.device }) {
            // A new device with the same name must not inherit pending acknowledgements.
            node.onCore { $0.acks.drop(self.request.user, self.request.device) }
        }
        endAsRevoked(reason)
    }

    /// Closes the session, and tells the client to remove what it has stored.
    func endAsRevoked(_ reason: SignOutReason) {
        context.counters.sessionsRevoked.increment()
        if wantsState { write(SignedOutFrame(reason)) }
        close(code: 4401, reason: "the token was revoked")
    }

    /// Closes the session of a linked device. Its next session opens if the user has another valid sign-on.
    private func endWithSignOn() { close(code: 1013, reason: "the user's sign-on has ended: connect again") }
}
