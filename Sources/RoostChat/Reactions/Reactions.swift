public import RoostCore
package import RoostModel

// A reaction is an event: a `SendCommand` whose change is `.reactions`. The leader gathers those to one message into one
// entry (`ChangeDesk`), and storage keeps each user's latest in a row.

extension ReactionChange {
    /// Merges each user's latest reactions with the stored ones.
    package init(gathering changes: [MessageChange], with stored: [UserReactions]) {
        var latest: [UserID: UserReactions] = [:]
        for change in changes {
            guard case .reactions(let change) = change.kind, let set = change.users.first else { continue }
            latest[set.user] = set
        }
        let users = latest.values.sorted { $0.user < $1.user }
        self.init(users: users, counts: ReactionCount.of(stored.filter { latest[$0.user] == nil } + users))
    }
}

extension SendCommand {
    /// The remnant of reactions, which says only whose they are. Readers take the emoji from the tables, so those that are
    /// replaced or taken back stay nowhere. Nil for any other send.
    var withoutEmoji: SendCommand? {
        guard case .reactions(let reactions)? = change?.kind else { return nil }
        var send = self
        send.change?.kind = .reactions(
            ReactionChange(users: reactions.users.map { UserReactions(user: $0.user, emoji: []) }))
        return send
    }
}

extension ReactionChange: WireRecord {
    package static var fields: some WireFields<Self> { FieldList({ ($0.users, $0.counts) }, Self.init) }
}

extension UserReactions: WireRecord {
    package static var fields: some WireFields<Self> { FieldList({ ($0.user, $0.emoji) }, Self.init) }
}

extension ReactionCount: WireRecord {
    package static var fields: some WireFields<Self> { FieldList({ ($0.emoji, $0.count) }, Self.init) }
}

extension CheckedTable {
    package static let reactions = CheckedTable(
        14, "reactions", key: ["conversation", "target", "user"], values: ["emoji"])
}
