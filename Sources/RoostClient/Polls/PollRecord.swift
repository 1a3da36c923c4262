internal import RoostModel

/// A message's `poll` as nodes spell it. In a `send` it has neither `closed` nor `counts`.
struct PollRecord: Codable, Equatable, Sendable {
    var options: [String]
    var multiple: Bool?
    var closed: Bool?
    var counts: [UInt32]?

    init(asking poll: Poll) { (options, multiple) = (poll.options, poll.isMultiple) }

    /// - Parameters:
    ///   - mine: the user's newest choice, which the result counts.
    ///   - counted: the user's choice as `counts` includes it.
    func shown(mine: [Int], counted: [Int]) -> Poll {
        var poll: Poll = Poll(options: options, isMultiple: multiple == true)
        poll.counts = counts ?? []
        poll.counts = poll.counts.enumerated().map { index, count in
            let others: UInt32 = counted.contains(index) && count > 0 ? count - 1 : count
            return others &+ (mine.contains(index) ? 1 : 0)
        }
        (poll.isClosed, poll.ownVotes) = (closed == true, mine)
        return poll
    }
}

extension MessageRecord {
    var shownPoll: Poll? { poll?.shown(mine: myVotes ?? [], counted: countedVotes ?? myVotes ?? []) }

    /// Applies a node's `poll` change, or the user's own `vote` or `close_poll`. The user's choice may be newer than the
    /// counts, or not accepted yet, so `countedVotes` keeps the choice that they include.
    func after(pollChange change: ChangeRecord, me: UserID) -> Self {
        guard let poll else { return self }
        var next: Self = self
        next.countedVotes = countedVotes ?? myVotes ?? []
        guard change.kind != "close_poll" else {
            next.poll?.closed = true
            return next
        }
        guard let seq = change.seq else {
            // The node will refuse a vote in a closed poll.
            if poll.closed != true { next.myVotes = change.options }
            return next
        }
        var (votedAt, countedAt): (UInt64, UInt64) = (changes?["vote"] ?? 0, changes?["poll"] ?? 0)
        let told: [Int]? = change.kind == "vote" ? change.options : change.users?.first { $0.user == me }?.options
        // Votes that a node has stored together share a seq. The last one stands, and the node's frame names that one.
        let stands: Bool = seq > votedAt || (seq == votedAt && (change.kind == "poll" || seq > countedAt))
        if let told, stands { (next.myVotes, votedAt) = (told, seq) }
        if change.kind == "poll", seq > countedAt {
            next.poll?.counts = change.counts?.ofOptions
            next.poll?.closed = poll.closed == true || change.closed == true
            (next.countedVotes, countedAt) = (told ?? next.countedVotes, seq)
        }
        if votedAt > 0, votedAt <= countedAt { next.countedVotes = next.myVotes }
        next.changes = (changes ?? [:]).merging(["vote": votedAt, "poll": countedAt]) { $1 }
        return next
    }
}
