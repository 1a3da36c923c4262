package import RoostCore
package import RoostModel

/// The ways in which a conversation has changed for one user.
package struct ListChangeKinds: OptionSet, Sendable {
    /// All members can see the change.
    package static let shared = Self(rawValue: 1)
    /// Only this user can see the change.
    package static let own = Self(rawValue: 2)
    /// A member has a new profile.
    package static let profile = Self(rawValue: 4)

    package let rawValue: UInt8

    package init(rawValue: UInt8) { self.rawValue = rawValue }
}

/// A row of `list_changes`, the table that records which log entry last changed a conversation in users' lists. A
/// replica looks there for changes that its `ChangeJournal` in memory has forgotten.
///
/// An event needs no such row, because its row in `messages` has its log index. The table belongs to one replica, and
/// is not part of snapshots.
package struct JournalRow: Sendable, Equatable {
    package struct Key: Sendable, Equatable {
        /// The key of a special row, which has the log index above which the table has every change. Without that row,
        /// the table must not be used.
        package static let start = Key(subject: 0, viewer: 0)

        /// A hash of the conversation.
        package let subject: UInt64
        /// A hash of the conversation and the user who can see the change, or 0 for all members.
        package let viewer: UInt64
    }

    package let key: Key
    /// The index of the log entry that made the last change.
    package let index: UInt64
}

extension JournalRow.Key {
    /// The key of the changes that all members can see.
    package init(_ conversation: ConversationID) { self.init(subject: ChangeJournal.key(conversation), viewer: 0) }

    /// The key of the changes that only this user can see. `UserID.everybody` stands for the members' profiles.
    package init(_ conversation: ConversationID, for user: UserID) {
        self.init(subject: ChangeJournal.key(conversation), viewer: ChangeJournal.key(conversation, user))
    }
}

package protocol JournalStore {
    /// Returns how each of the conversations has changed for the user after the entry `index`.
    /// - Returns: nil unless the tables have all changes from there up to the entry `end`.
    func listChanges(
        in conversations: [ConversationID], for user: UserID, partition: PartitionID, after index: UInt64,
        through end: UInt64
    ) throws(StoreError) -> [ListChangeKinds]?
}

extension PartitionState {
    /// Makes the journal collect rows for the tables. From now on, every write that stores `appliedIndex` must include
    /// the result of `takeJournalRows`.
    /// - Parameter terms: the Raft terms of the log, in ascending order and without gaps.
    package func storeJournal(terms: [RaftTermRun]) { journal.beginStoring(terms: terms) }

    /// Returns the rows that the journal has collected since the last call, or nil if there are none.
    package func takeJournalRows() -> StateChange? {
        var rows = journal.takeRows()
        if limits.planted.contains(.journalNotStored) { rows.removeAll { $0.key != .start } }
        return rows.isEmpty ? nil : .journal(rows)
    }
}

extension CheckedTable {
    package static let listChanges = CheckedTable(
        82, "list_changes", key: ["partition", "subject", "viewer"], values: ["idx"])
}
