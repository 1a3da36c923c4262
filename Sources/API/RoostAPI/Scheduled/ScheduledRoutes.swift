internal import NIOCore
internal import NIOHTTP1
internal import RoostChat
internal import RoostHTTPServer
internal import RoostModel
internal import RoostNode
internal import RoostProtocol

extension ServerFeature {
    package static let scheduled: ServerFeature = ServerFeature(
        parts: [ScheduledRoutes.self], imports: { $0.as(ScheduleCommand.self) != nil })
}

/// Routes with which users schedule messages, and list, change or delete them until they are sent.
struct ScheduledRoutes: FeaturePart {
    /// The allowed distance in seconds from now to a request's sending time `at`. A time that has just passed means
    /// "now".
    private static let delays: ClosedRange<Double> = -60...366 * 86_400

    let services: Services

    func add(to table: RouteTable) {
        let path = "/api/conversations/:id/scheduled/:message_id"
        table.put(path, .userOrGuest) { try await schedule($0, Self.key(of: $0)) }
        table.delete(path, .userOrGuest) { try await unschedule(Self.key(of: $0)) }
        table.get("/api/scheduled", .userOrGuest) { try await list(of: $0.caller(calls: node.callsOfAll).user) }
    }

    private static func key(of request: Request) throws -> ScheduledMessage.Key {
        try .init(sender: request.caller().user, conversation: request.id("id"), id: request.id("message_id"))
    }

    private func schedule(_ request: Request, _ key: ScheduledMessage.Key) async throws -> Response {
        let body = try request.json()
        let at: Double = try body.required("at")
        let now = node.wall() / 1_000_000
        let send = try await send(in: body, key)
        guard Self.delays.contains(at - Double(now)), let time = Timestamps.microseconds(at) else {
            // A late retry has a time in the past. If its message has been sent meanwhile, the client must learn that,
            // and not that the message was refused.
            if (try? await node.refusal(ofID: key)) == .idReused { throw problem(.idReused) }
            throw Problem.invalid("at must be UNIX seconds within the next 366 days; the server's time is \(now)")
        }
        do throws(Rejection) {
            let message = try await node.schedule(send, at: time)
            return .object { message.writeFields(to: &$0) }
        } catch {
            throw problem(error)
        }
    }

    private func send(in body: JSONBody, _ key: ScheduledMessage.Key) async throws -> SendCommand {
        _ = try body.required("message") as JSONBody
        let given = try await node.parseSend(body.required("message"))
        var direct: ConversationID?
        if let name = given.toUser, let peer = try await node.userID(named: name) {
            direct = ConversationID(direct: key.sender, peer)
        }
        guard given.id ?? key.id == key.id, given.conversation ?? key.conversation == key.conversation,
            given.toUser == nil || direct == key.conversation
        else { throw Problem.invalid("message: id, conversation_id and to_user must match the URL, or be left out") }
        return SendCommand(given, key)
    }

    private func unschedule(_ key: ScheduledMessage.Key) async throws -> Response {
        do throws(Rejection) { try await node.unschedule(key) } catch { throw problem(error) }
        return .object { $0.field("status", "deleted") }
    }

    private func list(of user: UserID) async -> Response {
        let found = await node.scheduledMessages(of: user)
        return .object {
            $0.field("scheduled", found.value)
            if found.failure != nil { $0.field("incomplete", true) }
        }
    }

    private func problem(_ rejection: Rejection) -> Problem {
        switch rejection {
        case .idReused:
            Problem(.conflict, "already_sent", "the message has been sent: edit or delete it in the conversation")
        case .limitExceeded:
            .limitExceeded(
                "there is no room for this scheduled message: you can have \(ScheduledMessage.maxOfUser), "
                    + "or fewer if they are long. Delete some, or wait until they are sent")
        default: Problem(rejection)
        }
    }
}
