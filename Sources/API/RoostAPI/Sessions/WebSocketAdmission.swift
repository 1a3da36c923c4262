internal import Logging
internal import NIOCore
internal import NIOHTTP1
internal import RoostChat
internal import RoostCore
internal import RoostHTTPClient
internal import RoostHTTPServer
internal import RoostModel
internal import RoostNode
internal import RoostProtocol
internal import RoostSystem

/// `GET /api/ws/{user}`: everything that is decided before there is a session.
final class WebSocketAdmission: HTTPService {
    static let path = "/api/ws/"

    private let services: Services
    private let node: any NodeService
    private let authenticator: Authenticator
    private let gate: AccountGate
    private let core: any EventLoop
    private let pace: FramePace
    /// Upgrades beyond this rate count as anonymous, so that one account cannot vouch for a flood of connections.
    private let upgrades = UserBuckets(RateLimit(perSecond: 2, atOnce: 32))
    private let logger: Logger

    init(_ services: Services) {
        (node, authenticator, core, logger) = (services.node, services.authenticator, services.core, services.logger)
        self.services = services
        gate = services.gate
        pace = FramePace(
            messages: node.configuration.limits.messagesPerSecondUser,
            bytes: node.configuration.limits.bytesPerSecondUser)
    }

    func answer(_ call: HTTPCall) async -> HTTPAnswer {
        let offer = WebSocketHandshake.Offer(call.head)
        let headers: HTTPHeaders
        do {
            headers = try WebSocketHandshake.accept(call.head, offer)
        } catch {
            return .reply(error.reply)
        }
        do {
            return .upgrade(try await admit(call, offer, headers))
        } catch {
            // Browsers do not show scripts an HTTP refusal of a WebSocket, not even its status.
            return .reply(offer.speaksRoostV1 ? WebSocketRefusal.reply(error, headers) : error.reply)
        }
    }

    private func admit(
        _ call: HTTPCall, _ offer: WebSocketHandshake.Offer, _ headers: HTTPHeaders
    ) async throws(Problem) -> HTTPUpgrade {
        let authorization = call.head.headers.first(name: "authorization").flatMap { bearerToken(in: $0) }
        guard let token = offer.token ?? authorization else { throw .unauthorized("a token is needed") }
        var caller = try await authenticator.caller(token, as: call.head.actingAs, needing: .write)
        if upgrades.take(caller.user) == nil { call.credential.set(true) }
        let name: String = String(Substring(call.path.utf8.dropFirst(Self.path.utf8.count)))
        guard let user = name == "me" ? caller.user : UserID(name) else {
            throw .invalid("the path must end with a user id or with \"me\"")
        }
        guard user == caller.user else { throw .forbidden("the token belongs to another user") }
        var request = try request(call, caller, offer)
        guard caller.device == nil || caller.device == request.device else {
            throw .forbidden("the token belongs to another device")
        }
        caller.device = request.device
        request.backing = try await backing(of: caller)

        let pending: any PendingSession
        switch await node.openSession(request) {
        case .success(let admitted): pending = admitted
        case .failure(let refusal):
            // The account says whether the device was removed, or only its token revoked.
            if case .revoked = refusal { try await gate.confirm(caller) }
            throw Problem(refusal)
        }
        if case .apiKey(let key) = caller.credential {
            AuditLog.record(Request(call, logger), by: key.auditName, .switchingProtocols, level: AuditLog.apiKeyLevel)
        }
        let (core, pace) = (core, pace)
        let maxFrame = node.configuration.limits.maxFrame
        return HTTPUpgrade(headers: headers) { channel in
            let handler = WebSocketSessionHandler(pending: pending, core: core, maxFrame: maxFrame) {
                pace.rest(of: user, frames: $0, bytes: $1)
            }
            try channel.pipeline.syncOperations.addHandler(handler)
        } abandon: {
            core.run { pending.abandon() }
        }
    }

    /// - Throws: 403 for the token of a linked device whose user has no valid single sign-on.
    private func backing(of caller: Caller) async throws(Problem) -> TokenBacking {
        guard caller.token.origin == .signOn else { return TokenBacking(signingKey: caller.signingKey) }
        let account = try await gate.confirm(caller)
        let signOn = try account.signOn.require(for: caller.token.origin, by: account.revocations, at: node.wall())
        return TokenBacking(signingKey: caller.signingKey, signOn: signOn)
    }

    private func request(
        _ call: HTTPCall, _ caller: Caller, _ offer: WebSocketHandshake.Offer
    ) throws(Problem) -> SessionRequest {
        let query = QueryItems(call.head.uri)
        guard let name = query["device_id"] else { throw .missing("device_id") }
        guard let device = DeviceID(ofClient: name) else { throw .wrongDevice }
        let start: SessionRequest.Start
        switch query["start"] {
        case nil, "all": start = .all
        case "now": start = .now
        case .some(let text):
            guard let seconds = Double(text), seconds >= 0, Timestamps.microseconds(seconds) != nil else {
                throw .invalid("start must be all, now or UNIX seconds")
            }
            start = .at(seconds)
        }
        let clientAcks: Bool
        switch query["ack"] {
        case nil: clientAcks = offer.speaksRoostV1
        case "client": clientAcks = true
        case "auto": clientAcks = false
        default: throw .invalid("ack must be auto or client")
        }
        let features = SessionFeatures(names: (query["features"] ?? "")[...].parts(between: ",").map { String($0) })
        var session = SessionRequest(
            user: caller.user, device: device, start: start, speaksRoostV1: offer.speaksRoostV1, clientAcks: clientAcks,
            features: features, tokenExpires: caller.expires, tokenIssued: caller.issued, token: caller.token,
            checkToken: check(for: caller.user, device))
        session.describe = describe(for: caller.user)
        session.overview = overview(for: caller.viewer)
        if caller.mayActForTeam {
            session.retryAsTeamAdmin = { [self, address = call.address] change, answer in
                onLoop({ [services] in await services.retryAsTeamAdmin(change, from: address) }, then: answer)
            }
        }
        if let text = query["backlog"] {
            guard let count = UInt64(text), features.contains(.state) else {
                throw .invalid("backlog must be a number of events, and needs features=state")
            }
            session.backlog = count
        }
        if let text = query["seen"] { session.seen = try Self.seenMessage(text, of: caller.user) }
        return session
    }

    private static func seenMessage(_ text: String, of user: UserID) throws(Problem) -> SeenMessage {
        let parts: [String] = text[...].parts(between: ",").map { String($0) }
        guard parts.count == 3, let conversation = ConversationID(parts[0]), let seq = UInt64(parts[1]), seq > 0,
            let sentAt = Double(parts[2]).flatMap(Timestamps.microseconds)
        else { throw .invalid("seen must be the conversation_id, seq and sent_at of a message, with commas between") }
        return SeenMessage(by: user, in: conversation, seq: seq, sentAt: sentAt)
    }

    /// Conversations as their user gets them over HTTP.
    private func describe(for user: UserID) -> ConversationDescriber {
        { [self] conversation, isLean, answer in
            onLoop({ [node] in await node.describe(conversation, for: user, isLean: isLean) }, then: answer)
        }
    }

    private func overview(for viewer: Viewer) -> Overview.Writer {
        Overview.Writer(state: ListState.init(base64URL:)) { [self] reads, answer in
            onLoop({ [node] in await OverviewFrame(from: reads, for: viewer, at: node).text }, then: answer)
        }
    }

    /// Runs a session's lookup on the node's event loop, because changing threads would cost more than the lookup.
    private func onLoop<Value: Sendable>(
        _ lookUp: @escaping @Sendable () async -> Value, then answer: @escaping @Sendable (Value) -> Void
    ) {
        Task(executorPreference: LoopExecutor(core)) { [node, core] in
            let value = await node.withinHTTPTimeout { await lookUp() }
            core.run { answer(value) }
        }
    }

    /// For tokens that a session is given later.
    private func check(for user: UserID, _ device: DeviceID) -> TokenCheck {
        { [self] token, answer in
            Task {
                let verdict = await verdict(on: token, of: user, device)
                core.execute { answer(verdict) }
            }
        }
    }

    private func verdict(on token: String, of user: UserID, _ device: DeviceID) async -> TokenVerdict {
        do throws(Problem) {
            let name = token.hasPrefix(APIKey.prefix) ? user.description : nil
            let caller = try await authenticator.caller(token, as: name, needing: .write)
            guard caller.user == user else { return .refused("it belongs to another user") }
            guard caller.device == nil || caller.device == device else {
                return .refused("it belongs to another device")
            }
            let backing = try await backing(of: caller)
            return .holds(.init(stamp: caller.token, issued: caller.issued, expires: caller.expires, backing: backing))
        } catch {
            return error.status == .serviceUnavailable ? .unknown : .refused(error.detail)
        }
    }
}

extension Problem {
    init(_ refusal: SessionRefusal) {
        switch refusal {
        case .disabled: self = .signedOut(.disabled)
        case .noAccount: self.init(.accountDisabled)
        case .revoked: self = .signedOut(.revoked)
        case .unavailable: self = .unavailable("the user's partition has no leader at the moment")
        // It names no delay, because the client should try another node at once.
        case .isolated: self.init(.serviceUnavailable, "unavailable", SessionRefusal.isolation)
        case .tooMany(let milliseconds):
            self.init(
                .serviceUnavailable, "busy", "too many sessions are being opened at this node",
                retryAfterSeconds: Int(clamping: (milliseconds + 999) / 1_000))
        case .draining:
            self.init(
                .serviceUnavailable, "draining", "this node is shutting down: connect to another one",
                retryAfterSeconds: 1)
        }
    }
}
