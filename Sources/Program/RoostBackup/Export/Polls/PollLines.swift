internal import NIOCore
internal import RoostChat
internal import RoostModel
internal import RoostProtocol

/// Exports and imports polls. The line of a message with a poll lists each user's votes, and an import counts them
/// again.
struct PollLines: LineExtension {
    private struct Given: LineFields {
        struct Outcome: Decodable {
            var closed: Bool?
            var counts: [UInt32]?
        }

        struct Vote: Decodable {
            var userId: String
            var options: [Int]
        }

        var poll: Outcome?
        var votesByUser: [Vote]?
    }

    let messageFields: [String] = ["poll", "my_votes", "votes_by_user"]

    func fields(of message: Message, for reader: UserID?, from client: DataClient) async throws -> JSONText? {
        guard message.details?.poll?.totals.isEmpty == false else { return nil }
        var votes: [UserVotes] = []
        var page: [UserVotes] = []
        repeat {
            page = try await client.ask(
                ArchivedVotesRead(of: message.seq, in: message.conversation, for: reader, after: page.last?.user))
            votes += page
        } while page.count == VotesRead.pageSize
        return votes.isEmpty ? nil : .object { $0.field("votes_by_user", votes) }
    }

    func read(message line: ByteBuffer, into item: inout ImportedMessage) throws {
        let given = try Given(line)
        try item.read(Poll.self, in: line)
        guard let poll = item.details.poll else {
            return try given.require(given.votesByUser == nil, "votes_by_user needs a poll in the same message")
        }
        let votes: [UserVotes] = try votes(in: given, for: poll)
        let isClosed = given.poll?.closed == true
        var counts = poll.counts
        for option in votes.flatMap(\.options) { counts[option] += 1 }
        if let stated = given.poll?.counts, stated != counts {
            try given.require(
                stated.count == counts.count, "poll.counts must have \(counts.count) numbers, one for each option")
            // Any vote makes the cluster count again, so only a closed poll can have counts without voters.
            if isClosed, votes.isEmpty {
                counts = stated
            } else {
                item.notes.append((.votes, "poll.counts becomes \(counts), since only votes_by_user is counted"))
            }
        }
        for (number, users) in (votes.isEmpty && isClosed ? [[]] : votes.chunks(of: 250)).enumerated() {
            let change = PollChange(users: users, counts: counts, isClosed: isClosed)
            item.markings.append(("votes \(number)", .extended(ExtensionChange(poll: change))))
        }
    }

    private func votes(in given: Given, for poll: Poll) throws -> [UserVotes] {
        var voters: Set<UserID> = []
        return try (given.votesByUser ?? []).compactMap { vote in
            let user = try given.userID(vote.userId, "votes_by_user.user_id")
            try given.require(
                voters.insert(user).inserted, "votes_by_user has the user \(ImportReport.quoted(vote.userId)) twice")
            try given.require(
                vote.options.allSatisfy(poll.options.indices.contains) && Set(vote.options).count == vote.options.count,
                "votes_by_user.options must be different indexes from 0 to \(poll.options.count - 1)")
            try given.require(
                poll.isMultiple || vote.options.count <= 1,
                "votes_by_user.options must have at most 1 index, unless poll.multiple is true")
            return vote.options.isEmpty ? nil : UserVotes(user: user, options: vote.options.sorted())
        }
    }
}
