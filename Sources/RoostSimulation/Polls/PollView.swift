import RoostChat
import RoostCore
import RoostModel
import RoostNode

/// All that one member is told about one poll.
struct PollView: Sendable, Equatable {
    var lastSeq: UInt64
    /// Nil if the message is deleted, or retention has removed it.
    var poll: Poll?
    /// Nil if the node knows no such poll.
    var votes: [UserVotes]?

    func options(of user: UserID) -> [Int] { votes?.first { $0.user == user }?.options ?? [] }

    /// How the message and the list of votes contradict each other, if they do.
    func contradiction(for reader: UserID) -> String? {
        guard let poll, let votes else { return poll == nil && votes == nil ? nil : "only a part is gone: \(self)" }
        let counts: [UInt32] = poll.options.indices.map { index in UInt32(votes.count { $0.options.contains(index) }) }
        return poll.counts == counts && poll.ownVotes == options(of: reader) ? nil : "\(poll) has the votes \(votes)"
    }
}

/// The reads behind a `PollView`. They are those of the HTTP routes.
struct PollViewReads: SteadyReads {
    var place: ChangeWatch.Place
    var user: UserID

    func readOnce(at node: Node) async -> PollView? {
        let id: ConversationID = place.conversation
        let seq: UInt64 = place.seq
        guard let snapshot = try? await node.read(ConversationRead(id, for: nil)).get(),
            let page = try? await node.read(HistoryRead(of: id, for: user, before: seq + 1, after: seq - 1, limit: 1))
                .get()
        else { return nil }
        let votes: Result<[UserVotes], Rejection> = await node.read(VotesRead(of: seq, in: id, for: user))
        if case .failure(let rejection) = votes, rejection != .unknownMessage { return nil }
        return PollView(lastSeq: snapshot.lastSeq, poll: page.first?.details?.poll, votes: try? votes.get())
    }
}

extension SimulationDevice {
    /// The poll as a client shows it after all its frames. Nil if it has been deleted.
    /// - Parameter sent: the poll as its sender wrote it.
    func shown(_ sent: Poll, at place: ChangeWatch.Place) -> Poll? {
        var poll: Poll? = sent
        for event in sessions.lazy.flatMap(\.messages) where event.conversation == place.conversation {
            guard event.change?.target ?? event.seq == place.seq else { continue }
            switch event.change?.kind {
            case nil: poll = event.details?.poll
            case .delete: poll = nil
            case .extended(let extended):
                guard let change = extended.poll else { break }
                poll?.counts = change.counts
                poll?.isClosed = change.isClosed
                if let own = change.users.first(where: { $0.user == user }) { poll?.ownVotes = own.options }
            default: break
            }
        }
        return poll
    }
}
