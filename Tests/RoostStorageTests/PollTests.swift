import RoostModel
import Testing

@testable import RoostChat

@Suite struct PollTests {
    private var group: LedGroup
    private let ada = user(1)
    private let bob = user(2)

    init() throws {
        group = try LedGroup()
        for isMultiple in [false, true] {
            var details = MessageDetails()
            details.poll = Poll(options: ["湖", "Hills", "بحر"], isMultiple: isMultiple)
            group.send(by: ada, details)
        }
        group.send(by: ada)
    }

    @discardableResult
    private mutating func vote(_ options: [Int], in seq: UInt64, by user: UserID) throws -> Rejection? {
        let change = PollChange(users: [UserVotes(user: user, options: options)])
        return try group.change(change.kind, seq, by: user)
    }

    private mutating func poll(_ seq: UInt64, for user: UserID) throws -> Poll? {
        try group.read(HistoryRead(of: group.id, for: user, before: seq + 1, after: nil, limit: 1)).first?.details?.poll
    }

    @Test mutating func theLastVoteCountsThroughAnEditAndAReplay() throws {
        #expect(try group.change(.edit, 2, by: ada) == nil)
        try vote([0, 1], in: 2, by: ada)
        try vote([0], in: 2, by: bob)
        #expect(try group.change(.edit, 2, by: ada) == .ended)
        try vote([1, 2], in: 2, by: bob)
        for _ in 1...2 {
            #expect(try poll(2, for: bob).map { [$0.counts.map(Int.init), $0.ownVotes] } == [[1, 2, 1], [1, 2]])
            try group.replay()
        }
        try vote([], in: 2, by: ada)
        #expect(try group.read(VotesRead(of: 2, in: group.id, for: ada)) == [UserVotes(user: bob, options: [1, 2])])
        #expect(try group.read(VotesRead(of: 2, in: group.id, for: ada, after: bob)).isEmpty)
        try group.change(.delete, 2, by: ada)
        #expect(try poll(2, for: bob) == nil && group.replica.count("votes") == 0)
    }

    @Test mutating func whatAPollDoesNotAllowIsRefused() throws {
        #expect(try vote([0, 1], in: 1, by: bob) == .conflict)
        #expect(try group.change(.edit, 1, by: ada, content: "\" \"") == .conflict)
        #expect(try vote([3], in: 1, by: bob) == .limitExceeded)
        #expect(try vote([0], in: 3, by: bob) == .invalid)
        #expect(try group.change(PollChange.close.kind, 1, by: bob) == .notAllowed)
        try vote([2], in: 1, by: bob)
        #expect(try group.change(PollChange.close.kind, 1, by: ada) == nil)
        #expect(try vote([], in: 1, by: bob) == .ended)
        #expect(try poll(1, for: ada).map { $0.isClosed && $0.counts == [0, 0, 1] } == true)
    }

    @Test mutating func aDeviceThatWasAwayLearnsItsUsersVote() throws {
        try vote([1], in: 1, by: bob)
        try vote([0], in: 1, by: ada)
        let events = try group.read(BacklogRead(of: group.id, for: bob, after: 3, since: 0, limit: 9)).messages
        let users = [UserVotes(user: ada, options: [0]), UserVotes(user: bob, options: [1])]
        #expect(events.map(\.change?.kind) == [PollChange(users: users, counts: [1, 1, 0]).kind])
    }
}
