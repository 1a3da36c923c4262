internal import RoostChat
internal import RoostHTTPServer
internal import RoostModel
internal import RoostNode
internal import RoostProtocol

extension ServerFeature {
    package static let reactions = ServerFeature(parts: [ReactionRoutes.self])
}

/// Lists who has reacted to a message. The reactions themselves are sent over the WebSocket.
struct ReactionRoutes: FeaturePart {
    let services: Services

    func add(to table: RouteTable) {
        table.get("/api/conversations/:id/messages/:seq/reactions", .userOrGuest) {
            try await reactions($0.seq("seq"), $0.id("id"), $0.caller())
        }
    }

    private func reactions(_ seq: UInt64, _ id: ConversationID, _ caller: Caller) async throws -> Response {
        let reactions = try await node.ask(ReactionsRead(to: seq, in: id, for: caller.user).with(caller.viewer.rights))
        let people = try await node.people(reactions.lazy.map(\.user))
        return .object {
            $0.objects("reactions", reactions) { json, set in
                people.known(set.user).writeFields(to: &json)
                json.field("emoji", set.emoji)
            }
        }
    }
}
