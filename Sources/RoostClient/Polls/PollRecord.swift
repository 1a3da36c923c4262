internal import RoostModel

/// A message's `poll` as nodes spell it. In a `send` it has neither `closed` nor `counts`.
struct PollRecord: Codable, Equatable, Sendable {
    var options: [String]
    var multiple: Bool?
    var closed: Bool?
    var counts: [UInt32]?

    init(asking poll: Poll) {
        options = poll.options
        multiple = poll.isMultiple
    }

    func shown(mine: [Int]) -> Poll {
        var poll = Poll(options: options, isMultiple: multiple == true)
        (poll.counts, poll.isClosed, poll.ownVotes) = (counts ?? [], closed == true, mine)
        return poll
    }
}
