import GRDB
package import RoostChat
package import RoostCore
internal import RoostModel

extension TableStore {
    package func listings(
        partition: PartitionID, named text: String, isClosed: Bool, after: DirectoryPlace?, limit: Int
    )
        throws(StoreError) -> [Listing]
    {
        let sql = Listing.table.select(
            "partition = ? AND (members, id) < (?, coalesce(?, x'')) ORDER BY members DESC, id DESC")
        let search = NameSearch(text)
        return try readState(of: partition) { reader in
            let members = after.map { Int64($0.memberCount) } ?? .max
            let rows = try reader.db.rows(sql, partition, members, after?.id)
            var found: [Listing] = []
            while found.count < limit, let row = try rows.next() {
                try row.check(Listing.table, of: partition)
                var listing = try Listing(columns: row)
                guard search.matches(listing.name ?? "") else { continue }
                listing.isClosed = try reader.row(RulesRow.self, of: listing.id)?.rules.isClosed == true
                guard listing.isClosed == isClosed else { continue }
                listing.description = try reader.row(DescriptionRow.self, of: listing.id)?.text
                found.append(listing)
            }
            return found
        }
    }
}

extension StateReader {
    fileprivate func row<Kind: GroupRow>(_ kind: Kind.Type, of id: ConversationID) throws -> Kind? {
        guard let key = try ConversationKeys.select(ConversationKey(partition: partition, id: id), db) else {
            return nil
        }
        let rows = try db.rows(Kind.table.lookup, key)
        return try all(Kind.table, rows) { try Kind(columns: $0, in: id) }.first
    }
}
