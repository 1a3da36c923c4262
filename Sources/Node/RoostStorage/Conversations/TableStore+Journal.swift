import GRDB
package import RoostChat
package import RoostCore
package import RoostModel

/// Reads the table `list_changes`, which records the log index at which a conversation last changed in users' lists.
/// With it, a client that updates its list is sent only what has changed.
extension TableStore {
    package func listChanges(
        in conversations: [ConversationID], for user: UserID, partition: PartitionID, after index: UInt64,
        through end: UInt64
    ) throws(StoreError) -> [ListChangeKinds]? {
        try readState(of: partition) { reader -> [ListChangeKinds]? in
            guard let start = try reader.journalStart(), start <= index, try reader.applied().index >= end else {
                return nil
            }
            return try conversations.map { try reader.listChanges(in: $0, for: user, after: index) }
        }
    }
}

extension StateReader {
    private static let selectChanges = CheckedTable.listChanges.select(
        "partition = ? AND subject = ? AND viewer IN (0, ?, ?)")
    private static let selectNewestEvent = CheckedTable.messages.select(
        "conversation = (SELECT key FROM conversation_keys WHERE partition = ? AND id = ?) ORDER BY seq DESC LIMIT 1")

    fileprivate func journalStart() throws -> UInt64? {
        let key = JournalRow.Key.start
        return try db.row(.listChanges, of: partition, key: partition, key.subject, key.viewer)?.bits(3)
    }

    fileprivate func listChanges(in id: ConversationID, for user: UserID, after index: UInt64) throws
        -> ListChangeKinds
    {
        let own = JournalRow.Key(id, for: user)
        let profiles = JournalRow.Key(id, for: .everybody)
        let rows = try db.rows(Self.selectChanges, partition, own.subject, own.viewer, profiles.viewer)
        var kinds: ListChangeKinds = []
        while let row = try rows.next() {
            try row.check(.listChanges, of: partition)
            guard try row.bits(3) > index else { continue }
            let viewer = try row.bits(2)
            kinds.insert(viewer == 0 ? .shared : viewer == own.viewer ? .own : .profile)
        }
        guard !kinds.contains(.shared) else { return kinds }
        let newest = try all(.messages, db.rows(Self.selectNewestEvent, partition, id)) { try $0.bits(2) }
        return newest.contains { $0 > index } ? kinds.union(.shared) : kinds
    }
}

extension StateRowWriter {
    func write(journal rows: [JournalRow], _ partition: PartitionID) throws {
        for row in rows {
            let key = row.key
            // The row `start` holds the index above which the table has every change. A replica that restarts continues
            // the table that it wrote before, so an existing `start` is kept.
            if key == .start, try StateReader(db, partition).journalStart() != nil { continue }
            try db.insert(.listChanges, partition, key.subject, key.viewer, row.index)
        }
    }
}
