internal import RoostModel

/// A message's `poll` in the JSON form that nodes use. In a `send` frame, a poll has neither `closed` nor `counts`.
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
        poll.counts = counts ?? []
        poll.isClosed = closed == true
        poll.ownVotes = mine
        return poll
    }
}
