internal import NIOHTTP1
internal import RoostChat
internal import RoostHTTPServer
internal import RoostModel
internal import RoostNode
internal import RoostProtocol
internal import RoostSystem

/// Sending without a session: a back end posts a message in a user's name, to one conversation or to many.
struct ServerMessageRoutes: FeaturePart {
    private static let maxTargets = 100

    let services: Services
    /// Limits the requests of one API key that run at once, and those that wait. Further ones get 429.
    let turns = CallGate(atOnce: 64, share: 1_024)

    func add(to table: RouteTable) {
        table.post("/api/server/messages", .apiKey) { request in
            let key = try request.apiKey(.write)
            return try await turns.run(for: UserID(key.id)) { try await post(request, key) }
        }
    }

    private func post(_ request: Request, _ key: APIKey) async throws -> Response {
        let body = try request.json()
        let users: [String]? = try body.optional("to_users")
        let conversations: [String]? = try body.optional("conversation_ids")
        guard let name = try body.optional("as") ?? request.head.actingAs else { throw Problem.missing("as") }
        let message = try await node.parseSend(request.body)
        let sender = try await services.authenticator.caller(key, as: name, needing: .write).viewer
        request.audit.set("sender=\(sender.user)")
        var generator = SystemRandomNumberGenerator()
        let id =
            message.id ?? MessageID(.version7(milliseconds: UInt64(max(0, node.wall() / 1_000)), using: &generator))
        guard users == nil, conversations == nil else {
            return try await send(copies(of: message, users ?? [], conversations ?? []), id, from: sender)
        }
        let accepted = try await node.send(message, id, from: sender)
        return .object {
            $0.field("id", id.description)
            accepted.write(to: &$0)
        }
    }

    private func copies(of message: ClientSend, _ users: [String], _ listed: [String]) throws -> [ClientSend] {
        guard message.conversation == nil, message.toUser == nil else {
            throw Problem.invalid("to_users and conversation_ids cannot be combined with to_user or conversation_id")
        }
        let conversations: [ConversationID] = try ids(listed, "conversation_ids", atMost: Self.maxTargets)
        guard (1...Self.maxTargets).contains(users.count + conversations.count) else {
            throw Problem.invalid("to_users and conversation_ids must have 1 to \(Self.maxTargets) entries together")
        }
        var copies = Array(repeating: message, count: users.count + conversations.count)
        for (index, user) in users.enumerated() { copies[index].toUser = user }
        for (index, conversation) in conversations.enumerated() {
            copies[users.count + index].conversation = conversation
        }
        return copies
    }

    /// Each copy succeeds or fails by itself. An id counts per conversation, so all share one, and a retry is safe.
    private func send(_ copies: [ClientSend], _ id: MessageID, from sender: Viewer) async throws -> Response {
        let outcomes = try await concurrently(copies) { copy -> Result<AcceptedSend, Problem> in
            do { return .success(try await node.send(copy, id, from: sender)) } catch let problem as Problem {
                return .failure(problem)
            }
        }
        return .object {
            $0.field("id", id.description)
            $0.objects("results", copies.indices) { json, index in
                json.field("to", copies[index].toUser ?? copies[index].conversation?.description)
                switch outcomes[index] {
                case .success(let accepted):
                    json.field("status", 200)
                    accepted.write(to: &json)
                case .failure(let problem):
                    json.field("status", Int(problem.status.code))
                    json.field("code", problem.code)
                    json.field("detail", problem.detail)
                }
            }
        }
    }
}
