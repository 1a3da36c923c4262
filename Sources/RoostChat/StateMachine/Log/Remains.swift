package import RoostModel

/// What stays of an applied entry once the log's base has passed it.
package enum Remains {
    case nothing
    case everything
    /// A command that is the same event as the original. It holds only ids and times, and is never applied.
    case remnant(Command)
}

/// What is known of an entry besides its command.
package struct AppliedEntry {
    package var index: UInt64
    package var stamp: Int64
    /// Whether a row of `messages` points to it. Then something must stay that names the conversation.
    package var hasSeq: Bool
    package init(index: UInt64, stamp: Int64, hasSeq: Bool) {
        self.index = index
        self.stamp = stamp
        self.hasSeq = hasSeq
    }
}

/// Finds rows in the tables of one partition.
package protocol RowLookup {
    func row<Row: PartitionRow>(_ kind: Row.Type, key: [Cell]) throws -> Row?
    func account(_ user: UserID) throws -> AccountRecord?
    func creationTime(of conversation: ConversationID) throws -> Int64?
}

extension Command {
    package func remains(of entry: AppliedEntry, in tables: some RowLookup) throws -> Remains {
        switch self {
        case .other(let command): return try command.remains(of: entry, in: tables)
        case .send(let send):
            // Readers take choices from the tables, so those that are replaced or taken back stay nowhere.
            if entry.hasSeq, var remnant = send.withChoices({ $0.map { Choice(of: $0.user, []) } }) {
                remnant.terms = nil
                return .remnant(.send(remnant))
            }
            // A message that was refused or removed is stripped. No damage to a table may cost any other its text.
            if entry.hasSeq || send.removedHash == nil && send.change == nil { return .everything }
            return try send.opening?.remains(of: entry, in: tables) ?? .nothing
        }
    }
}
