internal import NIOCore
internal import NIOHTTP1
internal import RoostChat
internal import RoostCore
internal import RoostImport
internal import RoostModel
internal import RoostNode
internal import RoostProtocol
internal import RoostServer

/// Serves `POST /hooks/{code}`, through which a program posts a message to a conversation. The route accepts the
/// payloads of Slack's incoming webhooks, and responds in plain text as Slack does.
struct HookPostRoute: FeaturePart {
    private static let noService = Problem(.notFound, "no_service", "")
    private static let maxUsername: Int = 80

    let services: Services
    private let gate: ProgramGate

    init(services: Services) {
        self.services = services
        gate = ProgramGate(services)
    }

    func add(to table: RouteTable) {
        table.post("/hooks/:code", .anybody, .streaming) { request in
            do {
                guard let code = request.parameters["code"].flatMap({ InviteCode($0) }) else { throw Self.noService }
                return try await gate.run(request, of: code.id.uuid, verify: { try await hook(with: code) }) {
                    try await post($1, by: $0, headers: request.head.headers)
                    return .bytes(ByteBuffer(string: "ok"), type: "text/plain")
                }
            } catch let problem as Problem {
                return Self.response(to: problem)
            }
        }
    }

    private static func response(to given: Problem) -> Response {
        let problem = given.code == "not_member" || given.status == .notFound ? noService : given
        var response: Response = .bytes(ByteBuffer(string: problem.code), type: "text/plain")
        // Prometheus's Alertmanager tries again after 503, but not after 429.
        response.status = problem.status == .tooManyRequests ? .serviceUnavailable : problem.status
        if let seconds = problem.retryAfterSeconds { response.headers.add(name: "retry-after", value: String(seconds)) }
        return response
    }

    private func hook(with code: InviteCode) async throws -> IncomingHook {
        guard let conversation = code.conversation, !conversation.isDerived,
            let hook = try await node.ask(IncomingHooksRead(of: conversation, for: .everybody)).first(where: {
                $0.id == code.id
            }),
            try await services.gate.account(hook.user, onlyReading: false)?.disabled == false,
            try await services.gate.account(hook.creator, onlyReading: false)?.isDeleted != true
        else { throw Self.noService }
        if await node.isRehearsal() { throw Problem.rehearsal(refusing: "incoming webhooks") }
        return hook
    }

    private func post(_ body: ByteBuffer, by hook: IncomingHook, headers: HTTPHeaders) async throws {
        guard let payload = SlackPayload(Array(body.readableBytesView)) else {
            throw Problem(.badRequest, "invalid_payload", "")
        }
        guard !payload.text.isEmpty else { throw Problem(.badRequest, "no_text", "") }
        var details = MessageDetails(mentions: try await mentions(in: payload, of: hook.conversation))
        let username: String? = payload.username.flatMap { DisplayName.cleaned($0.cut(to: Self.maxUsername)) }
        if payload.color != nil || username != nil {
            details.meta =
                JSONText.object {
                    $0.field("color", ifPresent: payload.color)
                    $0.field("username", ifPresent: username)
                }.bytes
        }
        let key: String? = (headers["idempotency-key"] + headers["x-gitea-delivery"]).first { !$0.isEmpty }
        let id: UUID128 =
            if let key { .version5(namespace: hook.id.uuid, name: key.utf8) } else { await node.makeUUID() }
        let message = ClientSend(
            id: nil, conversation: hook.conversation, type: MarkdownWords.type, content: content(payload.text),
            details: details.isEmpty ? nil : details)
        _ = try await node.send(message, MessageID(id), from: Viewer(hook.user))
    }

    private func mentions(in payload: SlackPayload, of conversation: ConversationID) async throws -> [UserID] {
        if payload.mentionsAll { return [.everybody] }
        let text: String = payload.mentioned.map { "@\($0)\n\n" }.joined() + (payload.textWithNames ?? "")
        let found = try await node.mentions(in: text, of: conversation, by: nil)
        return found.everybody && payload.textWithNames != nil ? [.everybody] : found.people.map(\.user).sorted()
    }

    /// Encodes the text as a JSON string, and shortens it if it is too long for a message.
    private func content(_ text: String) -> ByteBuffer {
        let limit = node.configuration.limits.maxContent
        var json = JSONText { $0.value(text) }.bytes
        var length = text.unicodeScalars.count
        while json.readableBytes > limit, length > 0 {
            length = length * limit / json.readableBytes * 49 / 50
            json = JSONText { $0.value(text.cut(to: length) + "…") }.bytes
        }
        return json
    }
}
