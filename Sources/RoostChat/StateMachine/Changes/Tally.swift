package import RoostCore
package import RoostModel

/// What one user has chosen for a message. No values means that they have taken their choice back.
package struct Choice: Sendable, Equatable, WireRecord {
    package var user: UserID
    /// None of them has a space in it.
    package var values: [String]

    package init(of user: UserID, _ values: [String]) {
        self.user = user
        self.values = values
    }

    package static var fields: some WireFields<Self> { FieldList({ ($0.user, $0.values) }) { Self(of: $0, $1) } }
}

/// A change that holds some users' new choices for a message, and the totals of all users.
///
/// The leader gathers the choices that reach a message within a second into one entry (`ChangeDesk`). Storage keeps each
/// user's latest choice in a row, and the latest totals. Once an entry is applied, it loses its values.
package protocol Tally: Sendable {
    /// Its key is `conversation, target, user`, and its one further column is a text.
    static var table: CheckedTable { get }
    /// Whether a device that catches up is told its user's choice, even if the change was somebody else's.
    static var repeatsOwnChoice: Bool { get }
    var kind: MessageChange.Kind { get }
    var choices: [Choice] { get set }
    /// The change as it was asked for, without totals.
    var withoutTotals: Self { get }

    /// Sets the totals from the choices of all users.
    mutating func count(_ all: [Choice], for message: Message)
    /// The stored totals with these stored choices, as a reader of the log gets them.
    func shown(with choices: [Choice]) -> Self
    /// Adds the stored totals, and the values that the reader has chosen, to a message that is read.
    func show(in message: inout Message, own: () throws -> [String]) rethrows
}

extension Tally {
    package var table: CheckedTable { Self.table }

    package func shown(with choices: [Choice]) -> Self { replacing(choices) }

    package func replacing(_ choices: [Choice]) -> Self {
        var tally: Self = self
        tally.choices = choices
        return tally
    }

    /// The change that holds the last choice of each user among `asked`, and the totals that follow from them.
    package func gathering(_ asked: [Choice], with stored: [Choice], for message: Message) -> Self {
        let latest: [UserID: Choice] = Dictionary(asked.map { ($0.user, $0) }) { _, later in later }
        var tally: Self = replacing(latest.values.sorted { $0.user < $1.user })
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
    /// Replaces the choices of a tally, and drops its totals. Nil for any other send.
    func withChoices(_ replace: ([Choice]) -> [Choice]) -> SendCommand? {
        guard let tally = change?.kind.tally else { return nil }
        var send: SendCommand = self
        send.change?.kind = tally.withoutTotals.replacing(replace(tally.choices)).kind
        return send
    }
}

package protocol TallyStore {
    /// The messages for which each of these users has a choice, newest first and up to `limit` in all.
    func targets(
        in table: CheckedTable, partition: PartitionID, conversation: ConversationID, of users: Set<UserID>, limit: Int
    ) throws(StoreError) -> [UserID: [UInt64]]
    /// Up to `limit` choices for a message, of the users above `after`, sorted by user.
    func choices(
        in table: CheckedTable, partition: PartitionID, conversation: ConversationID, target: UInt64, after: UserID?,
        limit: Int
    ) throws(StoreError) -> [Choice]
}

extension TallyStore {
    /// All choices for a message, sorted by user.
    package func choices(
        in table: CheckedTable, partition: PartitionID, conversation: ConversationID, target: UInt64
    ) throws(StoreError) -> [Choice] {
        try choices(
            in: table, partition: partition, conversation: conversation, target: target, after: nil, limit: .max)
    }
}
