package import RoostCore
package import RoostModel

/// What one user has chosen for a message: the emoji of their reactions, or the options of their vote. If there are no
/// values, they have taken their choice back.
package struct Choice: Sendable, Equatable, WireRecord {
    package var user: UserID
    /// The chosen values, none of which contains a space.
    package var values: [String]

    package init(of user: UserID, _ values: [String]) {
        self.user = user
        self.values = values
    }

    package static var fields: some WireFields<Self> { FieldList({ ($0.user, $0.values) }) { Self(of: $0, $1) } }
}

/// A change of a message that holds some users' new choices, and the totals of all users. Reactions and votes are
/// tallies.
///
/// The leader gathers the choices that reach a message within a second into one log entry (`ChangeDesk`). Storage keeps
/// each user's latest choice in a row, and the latest totals. Once the entry is applied, the chosen values are removed
/// from it.
package protocol Tally: Sendable {
    /// The table of the choices. Its key is `conversation, target, user`, and its only other column holds text.
    static var table: CheckedTable { get }
    /// Whether a device that catches up on missed changes is told its own user's choice, even if somebody else made the
    /// change.
    static var repeatsOwnChoice: Bool { get }
    var kind: MessageChange.Kind { get }
    var choices: [Choice] { get set }
    /// The change as the user sent it, without totals.
    var withoutTotals: Self { get }

    /// Sets the totals from the choices of all users.
    mutating func count(_ all: [Choice], for message: Message)
    /// Returns the stored totals together with these stored choices, in the form that a reader of the log gets.
    func shown(with choices: [Choice]) -> Self
    /// Adds the stored totals, and the values that the reader has chosen, to a message that is read.
    func show(in message: inout Message, own: () throws -> [String]) rethrows
}

extension Tally {
    package var table: CheckedTable { Self.table }

    package func shown(with choices: [Choice]) -> Self { replacing(choices) }

    package func replacing(_ choices: [Choice]) -> Self {
        var tally = self
        tally.choices = choices
        return tally
    }

    /// Returns the change that holds each user's last choice in `asked`, and the totals of those and the other users'
    /// `stored` choices.
    package func gathering(_ asked: [Choice], with stored: [Choice], for message: Message) -> Self {
        let latest: [UserID: Choice] = Dictionary(asked.map { ($0.user, $0) }) { _, later in later }
        var tally = replacing(latest.values.sorted { $0.user < $1.user })
        tally.count(stored.filter { latest[$0.user] == nil } + tally.choices, for: message)
        return tally
    }
}

extension MessageChange.Kind {
    package var tally: (any Tally)? {
        switch self {
        case .reactions(let change): change
        case .extended(let change): change.value as? any Tally
        default: nil
        }
    }
}

extension SendCommand {
    /// Returns this send with other choices and without totals, or nil if its change is not a tally.
    func withChoices(_ replace: ([Choice]) -> [Choice]) -> SendCommand? {
        guard let tally = change?.kind.tally else { return nil }
        var send = self
        send.change?.kind = tally.withoutTotals.replacing(replace(tally.choices)).kind
        return send
    }
}

package protocol TallyStore {
    /// Returns the seqs of the messages for which each of these users has a choice, newest first and at most `limit` in
    /// all.
    func targets(
        in table: CheckedTable, partition: PartitionID, conversation: ConversationID, of users: Set<UserID>, limit: Int
    ) throws(StoreError) -> [UserID: [UInt64]]
    /// Returns up to `limit` choices for a message, sorted by user and beginning above the user `after`.
    func choices(
        in table: CheckedTable, partition: PartitionID, conversation: ConversationID, target: UInt64, after: UserID?,
        limit: Int
    ) throws(StoreError) -> [Choice]
}

extension TallyStore {
    /// Returns all choices for a message, sorted by user.
    package func choices(
        in table: CheckedTable, partition: PartitionID, conversation: ConversationID, target: UInt64
    ) throws(StoreError) -> [Choice] {
        try choices(
            in: table, partition: partition, conversation: conversation, target: target, after: nil, limit: .max)
    }
}
