import RoostChat
import RoostCore
import RoostModel
import RoostNode

/// Everything that the server tells one member about one poll: the poll in its message, and the list of votes.
struct PollView: Sendable, Equatable {
    var lastSeq: UInt64
    /// The poll in the message, or nil if the message is deleted or retention has removed it.
    var poll: Poll?
    /// Each user's votes, or nil if the node knows no such poll.
    var votes: [UserVotes]?

    func options(of user: UserID) -> [Int] { votes?.first { $0.user == user }?.options ?? [] }

    /// Describes how the poll in the message and the list of votes contradict each other, or returns nil if they agree.
    func contradiction(for reader: UserID) -> String? {
        guard let poll, let votes else { return poll == nil && votes == nil ? nil : "only a part is gone: \(self)" }
        let counts: [UInt32] = poll.options.indices.map { index in UInt32(votes.count { $0.options.contains(index) }) }
        return poll.counts == counts && poll.ownVotes == options(of: reader) ? nil : "\(poll) has the votes \(votes)"
    }
}

/// The reads that make up a `PollView`. They are the same reads that the HTTP routes use.
struct PollViewReads: SteadyReads {
    var place: ChangeWatch.Place
    var user: UserID

    func readOnce(at node: Node) async -> PollView? {
        let id = place.conversation
        let seq = place.seq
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
    /// Returns the poll as a client would show it after all frames that this device has received, or nil if the poll
    /// has been deleted.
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
