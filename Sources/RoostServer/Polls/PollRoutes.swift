internal import RoostChat
internal import RoostModel
internal import RoostNode
internal import RoostProtocol

extension ServerFeature {
    static let polls: ServerFeature = ServerFeature(parts: [PollRoutes.self])
}

/// Lists who has voted in a poll. The votes themselves are sent over the WebSocket.
struct PollRoutes: FeaturePart {
    let services: Services

    func add(to table: RouteTable) {
        table.get("/api/conversations/:id/messages/:seq/votes", .user) { try await votes($0) }
    }

    private func votes(_ request: Request) async throws -> Response {
        let read: VotesRead = try VotesRead(
            of: request.seq("seq"), in: request.id("id"), for: request.caller().user,
            after: request.query("cursor", as: UserID.self))
        let votes: [UserVotes] = try await node.ask(
            read, explaining: [.invalid: .invalid("seq: this message is not a poll")])
        let people: [UserID: Person] = try await node.people(votes.lazy.map(\.user))
        return .object {
            $0.objects("votes", votes) { json, vote in
                people.known(vote.user).writeFields(to: &json)
                json.field("options", vote.options)
            }
            $0.field("next_cursor", votes.count == VotesRead.pageSize ? votes.last?.user : nil)
        }
    }
}

extension NodeService {
    /// The results of closed polls stay as they are.
    func withdrawVotes(of users: [UserID], in conversation: ConversationID) async throws {
        guard await speaks(OpenVotesRead.since) else { return }
        let polls: [[UInt64]] = try await ask(OpenVotesRead(of: users, in: conversation))
        _ = try await concurrently(zip(users, polls).flatMap { user, seqs in seqs.map { (user, $0) } }) { user, seq in
            let change = SendCommand(
                withdrawingVoteOf: user, from: seq, in: conversation, id: MessageID(await makeUUID()))
            if case .rejected(let why) = await propose(.send(change)), why != .ended, why != .unknownMessage {
                throw Problem(why)
            }
        }
    }
}
