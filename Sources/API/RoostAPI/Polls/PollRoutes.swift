internal import RoostChat
internal import RoostHTTPServer
internal import RoostModel
internal import RoostNode
internal import RoostProtocol

extension ServerFeature {
    package static let polls: ServerFeature = ServerFeature(parts: [PollRoutes.self])
}

/// Lists who has voted in a poll. The votes themselves are sent over the WebSocket.
struct PollRoutes: FeaturePart {
    let services: Services

    func add(to table: RouteTable) {
        table.get("/api/conversations/:id/messages/:seq/votes", .userOrGuest) { try await votes($0) }
    }

    private func votes(_ request: Request) async throws -> Response {
        let read = try VotesRead(
            of: request.seq("seq"), in: request.id("id"), for: request.caller().user,
            after: request.query("cursor", as: UserID.self)
        ).with(request.caller().viewer.rights)
        let votes: [UserVotes] = try await node.ask(
            read, explaining: [.invalid: .invalid("seq: this message is not a poll")])
        let people = try await node.people(votes.lazy.map(\.user))
        return .object {
            $0.objects("votes", votes) { json, vote in
                people.known(vote.user).writeFields(to: &json)
                json.field("options", vote.options)
            }
            $0.field("next_cursor", votes.count == VotesRead.pageSize ? votes.last?.user : nil)
        }
    }
}
