public import RoostCore
package import RoostModel

/// Stores the votes of a poll as a `Tally`: a row with each user's latest choice, and the totals of all users.
extension PollChange: Tally {
    package static let table: CheckedTable = CheckedTable(
        49, "votes", key: ["conversation", "target", "user"], values: ["options"])
    package static var repeatsOwnChoice: Bool { true }

    package var kind: MessageChange.Kind { .extended(ExtensionChange(poll: self)) }
    package var withoutTotals: Self { Self(users: users, isClosed: isClosed) }

    package var choices: [Choice] {
        get { users.map { Choice(of: $0.user, $0.options.map(String.init)) } }
        set { users = newValue.map(UserVotes.init) }
    }

    package mutating func count(_ all: [Choice], for message: Message) {
        counts = Array(repeating: 0, count: message.details?.poll?.options.count ?? 0)
        for option in all.flatMap({ UserVotes($0).options }) where counts.indices.contains(option) {
            counts[option] += 1
        }
    }

    package func show(in message: inout Message, own: () throws -> [String]) rethrows {
        guard var poll = message.details?.poll else { return }
        poll.counts = counts
        poll.isClosed = isClosed
        poll.ownVotes = try own().compactMap { Int($0) }
        message.details?.poll = poll
    }
}

extension UserVotes {
    package init(_ choice: Choice) { self.init(user: choice.user, options: choice.values.compactMap { Int($0) }) }
}

extension PollChange: WireRecord {
    package static var fields: some WireFields<Self> { FieldList({ ($0.users, $0.counts, $0.isClosed) }, Self.init) }
}

extension UserVotes: WireRecord {
    package static var fields: some WireFields<Self> {
        FieldList({ ($0.user, $0.options.map { UInt32(clamping: $0) }) }) { Self(user: $0, options: $1.map(Int.init)) }
    }
}

extension Poll: WireRecord {
    package static var fields: some WireFields<Self> {
        FieldList({ ($0.options, $0.isMultiple, $0.isClosed, $0.totals, $0.ownVotes.map { UInt32(clamping: $0) }) }) {
            var poll = Poll(options: $0, isMultiple: $1)
            poll.isClosed = $2
            poll.totals = $3
            poll.ownVotes = $4.map(Int.init)
            return poll
        }
    }
}
