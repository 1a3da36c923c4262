package import RoostModel

/// What the log keeps of an applied entry when it is compacted.
package enum Remains {
    case nothing
    case everything
    /// A reduced command that stands for the same event as the original. It holds only ids and times, and is never
    /// applied.
    case remnant(Command)
}

/// What is known about a log entry besides its command.
package struct AppliedEntry {
    package var index: UInt64
    package var stamp: Int64
    /// Whether a row of the table `messages` points to the entry. If so, the log must keep at least a command that
    /// names the conversation.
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
            // The chosen values of a reaction or vote are dropped, because readers take them from the tables. So a
            // choice that is replaced or taken back stays nowhere.
            if entry.hasSeq, var remnant = send.withChoices({ $0.map { Choice(of: $0.user, []) } }) {
                remnant.terms = nil
                return .remnant(.send(remnant))
            }
            // A message that was refused or removed has had its content replaced by a hash. Any other message is kept
            // even if no row points to it, so that damage to a table cannot cost it its text.
            if entry.hasSeq || send.removedHash == nil && send.change == nil { return .everything }
            return try send.opening?.remains(of: entry, in: tables) ?? .nothing
        }
    }
}
