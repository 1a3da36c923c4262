public import RoostModel
public import RoostProtocol

/// One user's choice in a poll.
public struct Voter: Sendable, Equatable, Decodable {
    public let user: User
    /// The options that the user has chosen, as indexes into the poll's options.
    public let options: [Int]

    private enum Keys: CodingKey { case options }
    public init(from decoder: any Decoder) throws {
        user = try User(from: decoder)
        options = try decoder.container(keyedBy: Keys.self).decode([Int].self, forKey: .options)
    }
}

/// A page of a poll's voters. `nextCursor` fetches the next page, and is nil on the last page.
public struct VoterPage: Sendable, Equatable, Decodable {
    public let voters: [Voter]
    public let nextCursor: String?

    private enum CodingKeys: String, CodingKey { case voters = "votes", nextCursor = "next_cursor" }
}

extension RoostClient {
    /// Returns the users who have voted in a poll, 1,000 per page.
    public func votes(in seq: UInt64, of id: ConversationID, cursor: String? = nil, token: String)
        async throws(RoostError) -> VoterPage
    {
        try await get("/api/conversations/\(id)/messages/\(seq)/votes", [("cursor", cursor)], token)
    }
}

/// The changes of a poll, to pass to `RoostSession.submit`. The new counts then arrive in the session's `messages`, as
/// a change of the kind `extended`.
extension ClientChange.Kind {
    /// Replaces the user's whole choice with these indexes. An empty list takes the vote back.
    public static func vote(for options: [Int]) -> Self {
        .extended(ExtensionChange(poll: .vote(for: Set(options).sorted())))
    }

    /// Closes a poll. The poll's sender, the conversation's owner and its admins may do this.
    public static var closePoll: Self { .extended(ExtensionChange(poll: .close)) }
}

extension RoostSession {
    /// Queues a vote that the node refuses with `notAllowed` if the poll no longer asks this question.
    public func vote(
        for options: [Int], on question: String, in seq: UInt64, of conversation: ConversationID,
        id: MessageID = ClientIDs.message()
    ) -> SendTicket {
        var change = ClientChange(id: id, conversation: conversation, target: seq, kind: .vote(for: options))
        change.question = question
        return submit(change)
    }
}

extension LiveChat {
    /// Replaces the user's whole choice with these indexes. An empty list takes the vote back. The vote is undone if
    /// the question is edited before the vote reaches a node.
    public func vote(in message: ChatMessage, for options: [Int]) throws(RoostError) {
        let poll = try Self.poll(of: message)
        let chosen = Set(options).sorted()
        guard chosen.allSatisfy(poll.options.indices.contains), poll.isMultiple || chosen.count < 2 else {
            let allowed = poll.isMultiple ? "indexes" : "one index"
            throw RoostError(.invalidField, "options must be \(allowed) from 0 to \(poll.options.count - 1), or none")
        }
        try change(message, "vote") {
            $0.options = chosen
            $0.question = message.text
        }
    }

    /// Closes a poll. The poll's sender, the conversation's owner and its admins may do this.
    public func closePoll(_ message: ChatMessage) throws(RoostError) {
        _ = try Self.poll(of: message)
        try change(message, "close_poll") { _ in }
    }

    /// Asks a node who has voted. Pass the last page's `nextCursor` for more.
    public func votes(in message: ChatMessage, cursor: String? = nil) async throws(RoostError) -> VoterPage {
        guard let seq = seq(of: message) else { return VoterPage(voters: [], nextCursor: nil) }
        return try await messenger.call { client, token throws(RoostError) in
            try await client.votes(in: seq, of: message.conversation, cursor: cursor, token: token)
        }
    }

    private static func poll(of message: ChatMessage) throws(RoostError) -> Poll {
        guard let poll = message.poll else { throw RoostError(.invalidField, "the message is not a poll") }
        return poll
    }
}
