import GRDB
package import RoostChat
package import RoostCore
package import RoostModel

extension TableStore {
    /// The most Unicode scalars of a group's name that decide its position in the list. The limit keeps the cursors for
    /// paging short.
    private static var sortKeyLength: Int { 64 }

    /// An SQL condition that excludes direct conversations, whose ids are UUIDs of version 5. SQLite can test it in the
    /// index.
    private static var isGroup: String { "substr(id, 7, 1) NOT BETWEEN x'50' AND x'5f'" }

    /// Returns a page of the partition's groups whose names match `text`, in the order of their names. Each call reads
    /// the name of every group in the partition.
    package func groups(partition: PartitionID, named text: String, after: GroupPlace?, limit: Int)
        throws(StoreError) -> [GroupPlace]
    {
        let sql = CheckedTable.conversationKeys.select("partition = ? AND \(Self.isGroup)")
        let search = NameSearch(text)
        return try readState(of: partition) { reader in
            var first: Lowest<GroupPlace> = Lowest(limit)
            let keys = try reader.db.rows(sql, partition)
            while let key = try keys.next() {
                try key.check(.conversationKeys, of: partition)
                let rows = try reader.db.rows(CheckedTable.conversations.lookup, key.integer(0))
                for name in try reader.all(.conversations, rows, { try $0.optionalText(2) ?? "" }) {
                    guard search.matches(name) else { continue }
                    // Deleted groups are skipped. Such a group has no name, and a ban on the user `everybody`.
                    let ban = "SELECT 1 FROM restraints WHERE conversation = ? AND user = ?"
                    if name.isEmpty, try reader.db.firstInteger(ban, key.integer(0), UserID.everybody) != nil {
                        continue
                    }
                    let place = GroupPlace(sortKey: Self.sortKey(name), id: ConversationID(try key.uuid(2)))
                    if after.map({ $0 < place }) ?? true { first.insert(place) }
                }
            }
            return first.take()
        }
    }

    /// Returns a page of the partition's groups that have no owner. To find them, SQLite reads each group's members
    /// until it meets an owner.
    package func ownerlessGroups(partition: PartitionID, after: ConversationID?, limit: Int) throws(StoreError)
        -> [ConversationID]
    {
        let sql = CheckedTable.conversationKeys.select(
            """
            partition = ? AND id > ? AND \(Self.isGroup) AND NOT EXISTS (
                SELECT 1 FROM members WHERE conversation = t.key AND role = \(MemberRole.owner.rawValue))
            ORDER BY id LIMIT \(limit)
            """)
        return try readState(of: partition) { reader in
            var found: [ConversationID] = []
            let keys = try reader.db.rows(sql, partition, after ?? ConversationID(.zero))
            while let key = try keys.next() {
                try key.check(.conversationKeys, of: partition)
                found.append(ConversationID(try key.uuid(2)))
            }
            return found
        }
    }

    private static func sortKey(_ name: String) -> String {
        String(SearchWords.of(name).map(\.folded).joined(separator: " ").unicodeScalars.prefix(sortKeyLength))
    }
}
