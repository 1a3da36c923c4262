internal import RoostChat
internal import RoostHTTPServer
internal import RoostModel
internal import RoostNode
internal import RoostSystem

extension NodeService {
    /// Withdraws the users' votes from the conversation's open polls. The results of closed polls stay as they are.
    func withdrawVotes(of users: [UserID], in conversation: ConversationID) async throws {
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
