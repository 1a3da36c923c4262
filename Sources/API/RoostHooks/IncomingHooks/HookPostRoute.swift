internal import NIOCore
internal import NIOHTTP1
internal import RoostAPI
internal import RoostChat
internal import RoostCore
internal import RoostHTTPServer
internal import RoostImport
internal import RoostModel
internal import RoostNode
internal import RoostProtocol
internal import RoostSystem

/// Serves `POST /hooks/{code}`, through which a program posts a message to a conversation. The route accepts the
/// payloads of Slack's incoming webhooks, and responds in plain text as Slack does.
struct HookPostRoute: FeaturePart {
    private static let noService = Problem(.notFound, "no_service", "")
    private static let maxUsername: Int = 80
    /// The most messages into which a long text is split.
    private static let maxParts: Int = 16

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
                return try await gate.run(
                    request, of: code.id.uuid, verify: { try await hook(with: code) }, owner: \.creator
                ) {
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
        if TextEncoding.isUTF16(body.readableBytesView) { throw Problem(.badRequest, "utf16_not_supported", "") }
        guard let payload = SlackPayload(Array(body.readableBytesView)) else {
            throw Problem(.badRequest, "invalid_payload", "")
        }
        guard !payload.text.isEmpty else { throw Problem(.badRequest, "no_text", "") }
        let limit = node.configuration.limits.maxContent
        guard let parts = MarkdownSplitter.split(payload.text, maxBytes: limit, maxParts: Self.maxParts) else {
            throw Problem(.payloadTooLarge, "too_large", "")
        }
        let mentioned = try await mentions(in: payload, of: hook.conversation)
        let key: String? = (headers["idempotency-key"] + headers["x-gitea-delivery"]).first { !$0.isEmpty }
        let firstID: UUID128 =
            if let key { .version5(namespace: hook.id.uuid, name: key.utf8) } else { await node.makeUUID() }
        for (number, part) in parts.enumerated() {
            // Only the first part has the mentions, so that nobody is alerted twice.
            var details = MessageDetails(mentions: number == 0 ? mentioned : [])
            details.meta = meta(of: payload)
            let message = ClientSend(
                id: nil, conversation: hook.conversation, type: MarkdownWords.type,
                content: JSONText { $0.value(part) }.bytes, details: details.isEmpty ? nil : details)
            let id: UUID128 = number == 0 ? firstID : .version5(namespace: firstID, name: String(number).utf8)
            _ = try await node.send(message, MessageID(id), from: Viewer(hook.user))
        }
    }

    private func meta(of payload: SlackPayload) -> ByteBuffer? {
        let username: String? = payload.username.flatMap(DisplayName.cleaned(_:)).map {
            $0.unicodeScalars.count <= Self.maxUsername ? $0 : $0.cut(to: Self.maxUsername - 1) + "…"
        }
        guard payload.color != nil || username != nil else { return nil }
        return JSONText.object {
            $0.field("color", ifPresent: payload.color)
            $0.field("username", ifPresent: username)
        }.bytes
    }

    private func mentions(in payload: SlackPayload, of conversation: ConversationID) async throws -> [UserID] {
        if payload.mentionsAll { return [.everybody] }
        let names: [String] = Set(payload.mentioned).sorted()
        let text: String = names.map { "@\($0)\n\n" }.joined() + (payload.textWithNames ?? "")
        let found = try await node.mentions(in: text, of: conversation, by: nil)
        return found.everybody && payload.textWithNames != nil ? [.everybody] : found.people.map(\.user).sorted()
    }
}
